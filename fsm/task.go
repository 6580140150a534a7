package fsm

import (
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/link"
)

// Task returns the machine of one task of a link half. The API's states LINK_PAUSED,
// LINK_UNAVAILABLE and LINK_FAILED are not in it, see [DisplayTask]. The table is
// immutable and shared.
func Task() *Table { return taskTable }

var taskTable = NewTable("task", []State{
	taskOff, taskActive, taskInError,
}, []Event{
	EventTaskStart, EventTaskEnable, EventTaskDisable, EventTaskError, EventTaskRecover,
}, slices.Concat(taskOffRows(), taskActiveRows(), taskInErrorRows()))

// The stored task states.
const (
	taskOff     = State(link.TaskNotConfigured)
	taskActive  = State(link.TaskActive)
	taskInError = State(link.TaskInError)
)

// Sources that several outcomes share.
var (
	startOn  = cited{"K2", obs, "LAB7"}
	enabled  = cited{"K3", inf, "OAS 20618"}
	unset    = cited{"K4", obs, "ISS-cli3072"}
	disabled = cited{"K1", inf, "LAB7; L30"}
	failing  = cited{"K5", doc, "OAS 20628; LAB1"}
	healing  = cited{"K7", inf, "by analogy"}
)

func taskOffRows() []Row {
	s := at(taskOff)
	return []Row{
		s.skip(EventTaskStart, without(Enabled), codes.AlreadySo, cited{"K1", obs, "LAB7"}),
		s.goes(EventTaskStart, without(Filtered), taskInError, unset),
		s.goes(EventTaskStart, always, taskActive, startOn),
		s.goes(EventTaskEnable, without(Filtered), taskInError, unset),
		s.goes(EventTaskEnable, always, taskActive, enabled),
		s.skip(EventTaskDisable, always, codes.AlreadySo, disabled),
		s.no(EventTaskError, always, codes.NotConfigured, citeHostReports),
		s.no(EventTaskRecover, always, codes.NotConfigured, citeHostReports),
	}
}

func taskActiveRows() []Row {
	s := at(taskActive)
	return []Row{
		s.skip(EventTaskStart, always, codes.AlreadySo, citeHostReports),
		s.goes(EventTaskEnable, without(Filtered), taskInError, unset),
		s.skip(EventTaskEnable, always, codes.AlreadySo, enabled),
		s.goes(EventTaskDisable, always, taskOff, disabled),
		s.goes(EventTaskError, need(GroupActive), taskActive, cited{"K8", inf, "OAS 20628; LAB10"}),
		s.goes(EventTaskError, always, taskInError, failing),
		s.goes(EventTaskRecover, always, taskActive, healing),
	}
}

func taskInErrorRows() []Row {
	s := at(taskInError)
	return []Row{
		s.skip(EventTaskStart, always, codes.AlreadySo, citeHostReports),
		s.goes(EventTaskEnable, without(Filtered), taskInError, unset),
		s.goes(EventTaskEnable, always, taskActive, enabled),
		s.goes(EventTaskDisable, always, taskOff, disabled),
		s.goes(EventTaskError, always, taskInError, failing),
		s.goes(EventTaskRecover, always, taskActive, healing),
	}
}

// StepTask applies an event to the status of a task. It returns the verdict and the next
// status, which is s unless the event is accepted. Code and message are for
// [EventTaskError]. Get f from [DeriveTaskFacts]. It is pure and does not allocate.
func StepTask(s TaskStatus, name Event, f Facts, code link.TaskErrorCode, message string) (TaskStatus, Verdict) {
	return stepTaskBy(taskTable, s, name, f, code, message)
}

func stepTaskBy(t *Table, s TaskStatus, name Event, f Facts, code link.TaskErrorCode, message string) (TaskStatus, Verdict) {
	v := t.Next(State(s.State), name, f&toldByHost)
	if v.Verdict != Accept {
		return s, v
	}
	if !slices.Contains(taskTable.events, name) { // an event of an extension
		s.State = link.TaskState(v.To)
		return s, v
	}
	s = TaskStatus{State: link.TaskState(v.To)}
	switch {
	case name == EventTaskError:
		s.Error, s.Message = code, message
		if s.Error == "" {
			s.Error = link.TaskErrorUnknown
		}
	case s.State == link.TaskInError:
		s.Error = link.TaskMisconfigurationError
		s.Message = "the feature is enabled but its filters are not set"
	}
	return s, v
}
