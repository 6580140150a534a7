package validatetest_test

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Nothing is said of valid requests, nor of valid pairs of any shape but that
// the half which dials comes second.
func TestValidPairsAreClean(t *testing.T) {
	testsize.Checks(t, 30)
	testsize.Soak(t, 3000)
	for _, shape := range linktest.Shapes() {
		t.Run(shape, func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) {
				p := linktest.PairOf(shape).Draw(t, "pair")
				a := &validate.Definition{Request: p.A, Options: validate.Options{Name: p.Name, LocalCluster: p.ClusterA}}
				b := &validate.Definition{Request: p.B, Options: validate.Options{Name: p.Name, LocalCluster: p.ClusterB}}
				if p.B == nil {
					b = nil
				}
				for _, half := range []*validate.Definition{a, b} {
					if half == nil {
						continue
					}
					if problems := half.Check(); problems != nil {
						t.Fatalf("half: %v", problems)
					}
					if problems := validate.Create(link.DecodeCreateRequest(half.Request.AppendJSON(nil)), &half.Options); problems != nil {
						t.Fatalf("half, written and read: %v", problems)
					}
				}
				got, problems := validate.CheckBetween(a, b)
				for _, problem := range problems {
					if problem.Code != "pair-order" {
						t.Fatalf("pair: %v", problems)
					}
				}
				if string(got) != shape {
					t.Fatalf("the shape is %s, want %s", got, shape)
				}
				if p.B == nil {
					return
				}
				got, problems = validate.CheckBetween(b, a)
				if string(got) != shape {
					t.Fatalf("the other way round the shape is %s, want %s", got, shape)
				}
				// Of two halves that both dial, the one that knows the link's id
				// can't be first.
				for _, problem := range problems {
					if problem.Severity != validate.SeverityInfo && problem.Code != "pair-link-id-first" {
						t.Fatalf("the other way round: %v", problems)
					}
				}
			})
		})
	}
}

// What is drawn for one half by itself is clean too.
func TestValidConfigsAreClean(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		mode, conn := linktest.Mode().Draw(t, "mode"), linktest.ConnectionMode().Draw(t, "connection mode")
		if mode == link.ModeSource {
			conn = link.ConnectionOutbound
		}
		req := &link.CreateRequest{Configs: linktest.ConfigFor(mode, conn).Draw(t, "configs")}
		for _, p := range validate.Create(req, nil) {
			if p.Code != "inbound-without-cluster-id" {
				t.Fatal(&p)
			}
		}
	})
}
