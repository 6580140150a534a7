package host

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/clusterlink-go/clusterlink/store/internal/condition"
)

func TestARepeatedCallKeepsItsAgeAmongRunningOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all calls
		began, isAppend := time.Now(), func(c *call) bool { return c.name == "Append" }
		givenUp := []*call{all.begin(callKey{name: "Append"}), all.begin(callKey{name: "Trim"})}
		time.Sleep(slowAfter)
		running := []*call{all.begin(callKey{name: "write"})}
		for _, c := range givenUp {
			all.end(c, true)
			running = append(running, all.begin(callKey{name: "write"}))
		}

		running = append(running, all.begin(callKey{name: "Append"}))
		time.Sleep(condition.HangLasts)
		if since := all.oldest(isAppend).Since; !since.Equal(began) {
			t.Errorf("the repeated call counts from %v, want %v", since, began)
		}
		for _, c := range running {
			all.end(c, false)
		}
		if !all.isEmpty() {
			t.Errorf("%+v is left", all.first)
		}
	})
}

// BenchmarkCallAmongProducers shows that a write costs the same beside any number of others.
func BenchmarkCallAmongProducers(b *testing.B) {
	for _, producers := range []int{64, 5000} {
		b.Run(fmt.Sprint(producers), func(b *testing.B) {
			var all calls
			running := make([]*call, producers)
			for i := range running {
				running[i] = all.begin(callKey{name: "write"})
			}
			for i := 0; b.Loop(); i = (i + 1) % producers {
				all.end(running[i], false)
				running[i] = all.begin(callKey{name: "write"})
			}
		})
	}
}
