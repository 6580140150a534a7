package host_test

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestTasksRecoverSoonAfterTheOtherHalfIsCreated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		east, west := newCopying(t, nil)
		inError := func() bool { return east.host.Monitor().Status().TasksInError > 0 }
		createLater := func(name string, after, limit time.Duration) {
			t.Helper()
			east.await("the half is missed", 2*time.Minute, inError)
			time.Sleep(after)
			west.createBidirectional(name, "east")
			east.await("the half is found", limit, func() bool { return !inError() })
		}

		time.Sleep(2 * time.Second)
		east.createBidirectional("soon", "west")
		createLater("soon", 2500*time.Millisecond, time.Second)
		east.createBidirectional("late", "west")
		createLater("late", 11*time.Minute, 10*time.Second)
		west.must(west.host.Cluster().DeleteLink(asAdmin(t.Context()), "dr", nil))
		createLater("dr", 2500*time.Millisecond, time.Second)
	})
}
