package validate

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func placedErrors(ps Problems) (list []string) {
	for _, p := range ps {
		if p.Severity == SeverityError {
			list = append(list, string(p.Pointer)+" "+string(p.Code))
		}
	}
	return list
}

// The only cluster id of a half counts in any member, unless it may be that of its own cluster.
func TestPairWithIDInAnotherMember(t *testing.T) {
	crossed := []string{"/a/destination_cluster_id pair-ids-not-crossed"}
	for name, c := range map[string]struct {
		id, local, namedByOther string
		want                    []string
	}{
		"a third cluster":                    {"north", "east", "east", crossed},
		"a third cluster, by the other half": {"north", "", "east", crossed},
		"the other cluster":                  {"west", "east", "east", nil},
		"its own cluster":                    {"east", "east", "east", nil},
		"its own cluster, by the other half": {"east", "", "east", nil},
		"unknown whether it is its own":      {"north", "", "", nil},
		"a placeholder":                      {"<cluster>", "east", "east", nil},
	} {
		t.Run(name, func(t *testing.T) {
			a := &Definition{Request: link.NewCreateRequest("connection.mode", "INBOUND"), Options: Options{Template: true, LocalCluster: c.local}}
			a.Request.DestinationClusterID = c.id
			b := &Definition{Request: link.NewCreateRequest(dest("link.mode", "SOURCE")...), Options: Options{Template: true, LocalCluster: "west"}}
			b.Request.DestinationClusterID = c.namedByOther

			if _, ps := CheckBetween(a, b); !slices.Equal(placedErrors(ps), c.want) {
				t.Errorf("%v, want %q", ps, c.want)
			}
		})
	}
}

// The problem points at the member that has the wrong id, and prefers that of the half's mode.
func TestPairPointsAtTheWrongID(t *testing.T) {
	for half, want := range map[string]string{
		"BO on=A s=C":     "/a/source_cluster_id",
		"DO on=A r=C":     "/a/remote_cluster_id",
		"BO on=A r=C s=C": "/a/remote_cluster_id",
	} {
		a, optionsOfA := shortHalf(t, half)
		b, optionsOfB := shortHalf(t, half[:2]+" on=B")
		_, ps := CheckBetween(&Definition{Request: a, Options: optionsOfA}, &Definition{Request: b, Options: optionsOfB})
		if len(ps) != 1 || string(ps[0].Pointer) != want {
			t.Errorf("%s gets %v, want one problem at %s", half, ps, want)
		}
	}
}

func TestCheckPair(t *testing.T) {
	half := func(configs ...string) *Definition { return &Definition{Request: link.NewCreateRequest(configs...)} }
	malformed := &Definition{Request: link.DecodeCreateRequest([]byte(`{"configs":`))}
	for name, c := range map[string]struct {
		a, b  *Definition
		shape Shape
		want  []string
	}{
		"valid":     {half("connection.mode", "INBOUND"), half(dest("link.mode", "SOURCE")...), SourceInitiated, nil},
		"alone":     {half(dest("acl.sync.ms", "x")...), nil, DestinationInitiated, []string{"/a/configs/1/value value-not-number"}},
		"nothing":   {nil, nil, DestinationInitiated, placedErrors(Create(nil, nil).Prefixed("/a"))},
		"malformed": {half("connection.mode", "INBOUND"), malformed, NoShape, placedErrors(malformed.Check().Prefixed("/b"))},
		"halves and pair": {half("connection.mode", "INBOUND", "acl.sync.ms", "x"), half("connection.mode", "INBOUND", "acl.sync.enable", "x"), NoShape, []string{
			"/a/configs/1/value value-not-number", "/a/configs/0/value pair-nobody-dials",
			"/b/configs/1/value value-not-boolean", "/b/configs/0/value pair-nobody-dials",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			shape, ps := CheckPair(c.a, c.b)
			if shape != c.shape || !slices.Equal(placedErrors(ps), c.want) || ps.Valid() != (name == "valid") {
				t.Errorf("%s, %q, want %s, %q", shape, placedErrors(ps), c.shape, c.want)
			}
		})
	}
}

func TestAnOutboundHalfBeforeItsInboundHalfIsAWarning(t *testing.T) {
	for mode, modeOfInbound := range map[string]string{"SOURCE": "DESTINATION", "BIDIRECTIONAL": "BIDIRECTIONAL"} {
		t.Run(mode, func(t *testing.T) {
			outbound := &Definition{Request: link.NewCreateRequest(
				"link.mode", mode, "bootstrap.servers", "west.example.com:9092", "local.security.protocol", "PLAINTEXT")}
			inbound := &Definition{Request: link.NewCreateRequest("link.mode", modeOfInbound, "connection.mode", "INBOUND")}

			if _, ps := CheckBetween(outbound, inbound); len(ps) != 1 || ps[0].Code != "pair-order" || ps[0].Severity != SeverityWarning {
				t.Errorf("the wrong order has the problems %v, want the warning pair-order", ps)
			}
			if _, ps := CheckBetween(inbound, outbound); len(ps) != 0 {
				t.Errorf("the right order has the problems %v", ps)
			}
		})
	}
}
