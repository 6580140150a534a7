package owntable

import (
	"crypto/rand"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func Example() {
	west := &Server{
		Cluster: validate.Cluster{ID: "west"}, Table: &Table{}, Rand: rand.Reader,
		Ask:   func([]link.Config, string) validate.Observation { return validate.Observation{RemoteClusterID: "east"} },
		Audit: func(name string, t fsm.Transition) { fmt.Println(name, t.Event, t.From, "->", t.To) },
		Warn:  func(name string, p validate.Problem) { fmt.Println(name, "warning", p.Code) },
	}
	answer := func(err error) {
		if status, body := link.AnswerTo(err); err != nil {
			fmt.Println(status, body.ErrorCode, body.Message)
		}
	}

	request := link.NewCreateRequest("bootstrap.servers", "east.example.com:9092", "cluster.link.prefix", "east.")
	answer(west.CreateLink(request, link.Query{LinkName: "prod-dr"}))
	answer(west.CreateLink(request, link.Query{LinkName: "audit"}))
	pause := link.NewAlterConfigsRequest(link.SetConfig("cluster.link.paused", "true"), link.SetConfig("acl.sync.enabel", "true"))
	answer(west.AlterConfigs("prod-dr", pause, link.Query{}))
	answer(west.DeleteLink("prod-dr", link.Query{}))
	answer(west.DeleteLink("prod-dr", link.Query{Force: true}))
	// Output:
	// prod-dr create ABSENT -> ACTIVE
	// 400 40002 prefix already exists
	// prod-dr warning unknown-key
	// prod-dr pause ACTIVE -> PAUSED
	// 403 403 A link named prod-* can be deleted only with force=true.
	// prod-dr delete PAUSED -> ABSENT
}

func newWest(t *testing.T) *Server {
	servers := system{}
	if err := servers.Reset(t.Context()); err != nil {
		t.Fatal(err)
	}
	return servers["west"]
}

func TestConcurrentChangesAreAllKept(t *testing.T) {
	const changes = 40
	west := newWest(t)
	if err := west.CreateLink(link.NewCreateRequest("bootstrap.servers", "east.example.com:9092"), link.Query{LinkName: "dr"}); err != nil {
		t.Fatal(err)
	}

	var all sync.WaitGroup
	for i := range changes {
		all.Go(func() {
			if err := west.AlterConfigs("dr", link.NewAlterConfigsRequest(link.SetConfig("team."+strconv.Itoa(i), "x")), link.Query{}); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if got := west.Table.Rows()[0].Configs; len(got) != 1+changes {
		t.Errorf("the link has %d configs, want its address and %d more", len(got), changes)
	}
}

func TestALateReportMissesALinkThatWasCreatedAgain(t *testing.T) {
	west := newWest(t)
	request := link.NewCreateRequest("connection.mode", "INBOUND")
	request.SourceClusterID, request.ClusterLinkID = "east", link.ID{1}.String()
	q := link.Query{LinkName: "dr"}
	if err := west.CreateLink(request, q); err != nil {
		t.Fatal(err)
	}
	probed := west.Table.Row("dr")
	if err := errors.Join(west.DeleteLink("dr", q), west.CreateLink(request, q)); err != nil {
		t.Fatal(err)
	}

	err := west.Report(probed, fsm.LinkEvent{Name: fsm.EventProbeFailed})
	if status, _ := link.AnswerTo(err); status != 404 {
		t.Errorf("the report has the error %v, want that the link is missing", err)
	}
	if got := west.Table.Row("dr"); got.Identity != probed.Identity || got.Half.State.Failures != 0 {
		t.Errorf("the new link is %+v with %d failures, want %+v with none", got.Identity, got.Half.State.Failures, probed.Identity)
	}
}

// With a database, these rows would be of transactions that Draft.Admit could not see.
func TestTheIndexesRejectWhatIsTaken(t *testing.T) {
	first := validate.Identity{Name: "dr", ID: link.ID{1}, Prefix: "east."}
	for want, second := range map[validate.ConflictKind]validate.Identity{
		validate.NameTaken:   {Name: "dr", ID: link.ID{2}},
		validate.PrefixTaken: {Name: "audit", ID: link.ID{2}, Prefix: "east."},
		validate.IDTaken:     {Name: "audit", ID: link.ID{1}},
	} {
		err := new(Table).Transact(func(tx *Tx) error {
			if err := tx.Insert(Row{Identity: first}); err != nil {
				t.Fatal(err)
			}
			return tx.Insert(Row{Identity: second})
		})
		if conflict, ok := errors.AsType[*validate.Conflict](err); !ok || conflict.Kind != want {
			t.Errorf("got %v, want the conflict %s", err, want)
		}
	}
}
