package host

import (
	"testing"
	"time"
)

func TestWhichPartitionsAreIdle(t *testing.T) {
	const second, now = moment(time.Second), moment(time.Minute)
	for name, tc := range map[string]struct {
		cursor cursor
		want   bool
	}{
		"never served":             {cursor{next: 7, end: 7}, true},
		"served 5 seconds ago":     {cursor{next: 7, end: 7, servedAt: now - 5*second}, true},
		"served 4 seconds ago":     {cursor{next: 7, end: 7, servedAt: now - 4*second}, false},
		"waits for its first turn": {cursor{next: 7, end: 8}, false},
		"waits for its next turn":  {cursor{next: 7, end: 8, servedAt: now - 20*second}, false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := tc.cursor.isIdle(now); got != tc.want {
				t.Errorf("isIdle is %t, want %t", got, tc.want)
			}
		})
	}
}
