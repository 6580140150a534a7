package clustertest

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Fold returns a shorter trace, which combines topics that had the same actions at the same times:
// "orders-1 +11" stands for that topic and eleven others.
func (t *Trace) Fold() *Trace {
	lives := map[string]*strings.Builder{}
	var topics []string // as they appear
	for _, a := range t.Actions {
		if a.Topic == "" {
			continue
		}
		if lives[a.Topic] == nil {
			topics, lives[a.Topic] = append(topics, a.Topic), &strings.Builder{}
		}
		topic := a.Topic
		a.Topic, a.Error = "", strings.ReplaceAll(a.Error, topic, "")
		fmt.Fprintln(lives[topic], a.At.Format(time.RFC3339Nano), a.From, a.Actor, a)
	}
	first, count := map[string]string{}, map[string]int{}
	for _, topic := range topics {
		life := lives[topic].String()
		first[life] = cmp.Or(first[life], topic)
		count[first[life]]++
	}
	folded := &Trace{Clusters: t.Clusters}
	for _, a := range t.Actions {
		if n := count[a.Topic]; a.Topic != "" && n == 0 {
			continue
		} else if n > 1 {
			a.Topic = fmt.Sprintf("%s +%d", a.Topic, n-1)
		}
		folded.Actions = append(folded.Actions, a)
	}
	return folded
}
