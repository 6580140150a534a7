// Package owntable is a server that keeps cluster links in a table of its own, on the packages link, validate and fsm
// alone. It has no mirror topics. "Keep links in your own table" in validate/README.md explains it.
//
// Replace [Table] with your database, and call the methods of [Server] from your handlers, as kit_test.go does.
// link.AnswerTo returns the API's answer to each of their errors.
package owntable

import (
	"io"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// Server serves the links of one cluster. Set all fields. Its methods may be called concurrently.
type Server struct {
	Cluster validate.Cluster
	Table   *Table
	// Rand is the source of link ids, such as crypto/rand.Reader.
	Rand io.Reader
	// Ask connects to the address in the configs, and returns that cluster's result of [Server.Describe]. If the
	// cluster does not answer, the result is zero.
	Ask func(configs []link.Config, name string) validate.Observation
	// Audit gets each accepted event, in the transaction that stores its result.
	Audit func(name string, t fsm.Transition)
	// Warn gets the warnings of an accepted request, because the API's response has no place for them.
	Warn func(name string, p validate.Problem)
}

// CreateLink answers POST .../links.
func (s *Server) CreateLink(request *link.CreateRequest, q link.Query) error {
	id, err := link.NewID(s.Rand)
	if err != nil {
		return err
	}
	draft, err := s.Cluster.Create(request, q, id)
	if err != nil {
		return err
	}

	var seen validate.Observation
	if draft.AsksRemote { // before the transaction, because the other cluster may be slow
		seen = s.Ask(draft.Configs, q.LinkName)
	}
	return s.Table.Transact(func(tx *Tx) error {
		return s.admit(tx, Row{}, &draft, seen, fsm.EventCreateLink)
	})
}

// AlterConfigs answers the three requests that change configs. A change of cluster.link.paused pauses or resumes the link.
func (s *Server) AlterConfigs(name string, request *link.AlterConfigsRequest, q link.Query) error {
	return s.Table.Transact(func(tx *Tx) error {
		row, err := tx.Get(name)
		if err != nil {
			return err
		}
		draft, err := s.Cluster.Alter(row.Identity, row.Configs, request, q)
		if err != nil {
			return err
		}
		return s.admit(tx, row, &draft, validate.Observation{Unused: true}, fsm.EventConfigChange) // no mirror topics
	})
}

// admit checks a draft against the other links, and puts it into the row.
func (s *Server) admit(tx *Tx, row Row, draft *validate.Draft, seen validate.Observation, event fsm.Event) (err error) {
	if row.Identity, err = draft.Admit(tx.Identities, seen); err != nil {
		return err
	}
	for _, p := range draft.Problems {
		if p.Severity == validate.SeverityWarning {
			s.Warn(row.Identity.Name, p)
		}
	}

	row.Configs = draft.Configs
	row.Half.Name, row.Half.Config = row.Identity.Name, fsm.HalfConfigOf(draft.Configs)
	observed := fsm.LinkObservation{Validated: true, NewAddress: draft.NewAddress}
	return s.fire(tx, row, fsm.LinkEvent{Name: event}, observed, draft.ValidateOnly)
}

// DeleteLink answers DELETE .../links/{name}.
func (s *Server) DeleteLink(name string, q link.Query) error {
	return s.Table.Transact(func(tx *Tx) error {
		row, err := tx.Get(name)
		if err != nil {
			return err
		}
		if strings.HasPrefix(name, "prod-") && !q.Force { // guards against a slip; any caller can force it
			return protectedError{}
		}
		return s.fire(tx, row, fsm.LinkEvent{Name: fsm.EventDeleteLink}, fsm.LinkObservation{Unused: true}, q.ValidateOnly)
	})
}

// protectedError is this server's own veto. It is a [link.Rejection].
type protectedError struct{}

func (protectedError) Error() string {
	return "A link named prod-* can be deleted only with force=true."
}

func (e protectedError) Answer() (int, link.ErrorBody) {
	return 403, link.ErrorBody{ErrorCode: 403, Message: e.Error()}
}

// Report takes the result of a probe, an error of the connection, or a repair. probed is the row as it was read before.
func (s *Server) Report(probed Row, e fsm.LinkEvent) error {
	return s.Table.Transact(func(tx *Tx) error {
		row, err := tx.Get(probed.Identity.Name)
		if err != nil {
			return err
		}
		if row.Serial != probed.Serial { // the probed link was deleted, and this one has only its name
			return validate.LinkMissing.Err(probed.Identity.Name)
		}
		return s.fire(tx, row, e, fsm.LinkObservation{}, false)
	})
}

// fire applies an event to a row, and stores the result.
func (s *Server) fire(tx *Tx, row Row, e fsm.LinkEvent, seen fsm.LinkObservation, isDryRun bool) (err error) {
	before := row.Half.State
	if row.Half, err = row.Half.FireLink(e, seen); err != nil || isDryRun {
		return err
	}

	switch {
	case !before.Exists():
		err = tx.Insert(row)
	case row.Half.State.Exists():
		err = tx.Update(row)
	default:
		tx.Delete(row.Identity.Name)
	}
	if err == nil {
		s.Audit(row.Identity.Name, fsm.LinkTransition(e.Name, before, row.Half.State))
	}
	return err
}

// Describe answers another cluster that creates a half of this name.
func (s *Server) Describe(name string) validate.Observation {
	return validate.Observation{RemoteClusterID: s.Cluster.ID, RemoteHalf: s.Table.Row(name).Identity}
}
