package doctor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkafsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// kafkaPartitions returns the partitions of cluster mirrors. If a partition is listed several times, the last
// state counts, with an error message from an earlier list if the last one has none.
func kafkaPartitions(l *listing.Listing) (list []kafkamirror.Partition) {
	type place struct {
		mirror, topic string
		partition     int
	}
	places := map[place]int{}
	for _, p := range l.ClusterMirrors.Partitions {
		at, known := places[place{p.Mirror, p.Topic, p.Partition}]
		if !known {
			places[place{p.Mirror, p.Topic, p.Partition}] = len(list)
			list = append(list, p)
			continue
		}
		if before := list[at]; p.State == before.State && p.ErrorMessage == "" {
			p.ErrorMessage, p.RetryAttempt = before.ErrorMessage, before.RetryAttempt
		}
		list[at] = p
	}
	return list
}

// kafkaMirrors examines the cluster mirrors of Apache Kafka, which are early access.
func (x *examiner) kafkaMirrors() {
	if len(x.l.ClusterMirrors.Partitions)+len(x.l.ClusterMirrors.Mirrors) > 0 {
		x.add(codeKafkaMirror, validate.SeverityInfo, "", "", "these are cluster mirrors of Apache Kafka, "+kafkamirror.EarlyAccess, "")
	}
	for _, m := range x.l.ClusterMirrors.Mirrors {
		if m.Topics == 0 {
			x.add(codeKafkaMirror, validate.SeverityInfo, m.Name, "", "the mirror has no topics", "Check whether topics.include matches topics of the source.")
		}
	}
	type reason struct{ mirror, topic, state, text string }
	var order []reason
	failed, behind := map[reason][]string{}, map[reason]int64{}
	for _, p := range kafkaPartitions(x.l) {
		r := reason{p.Mirror, p.Topic, p.State, ""}
		switch {
		case p.State == "FAILED":
			r.text = x.quote(p.ErrorMessage)
			if r.text == "" {
				r.text = "the list does not say why"
			} else if p.RetryAttempt < 0 {
				r.text += "; Kafka does not retry"
			}
		case p.Lag > 0:
			behind[r] += p.Lag
		case slices.Contains(kafkafsm.Partition().States(), fsm.State(p.State)):
			continue
		}
		if _, known := failed[r]; !known {
			order = append(order, r)
		}
		failed[r] = append(failed[r], fmt.Sprint(p.Partition))
	}
	for _, r := range order {
		partitions := "partition " + strings.Join(failed[r], ", ")
		switch recover := "kafka-cluster-mirrors.sh --recover" + flag("--mirror", r.mirror) + flag("--topics", r.topic); {
		case r.state == "FAILED" && r.text[0] == 't' && strings.HasSuffix(r.text, "say why"):
			x.add(codeMirrorFailed, validate.SeverityError, r.mirror, r.topic, partitions+" FAILED; "+r.text, "List the reasons with --describe --failed.")
		case r.state == "FAILED":
			x.add(codeMirrorFailed, validate.SeverityError, r.mirror, r.topic, partitions+" FAILED: "+r.text, "Remove the cause, then run "+recover+". Until then, --stop is rejected.")
		case behind[r] > 0:
			x.add(codeMirrorLags, validate.SeverityInfo, r.mirror, r.topic, fmt.Sprintf("%s is %s behind", partitions, recordCount(behind[r])), "Wait until they are copied before you use --stop, which does not check the lag: these records would be missing.")
		default:
			x.add(codeStateUnknown, validate.SeverityWarning, r.mirror, r.topic, partitions+" has the state "+r.state+", which is unknown", "")
		}
	}
}

// kafkaStates adds the cluster mirrors, with the numbers of their partitions by state.
func kafkaStates(l *listing.Listing, of func(name string) *State) {
	for _, m := range l.ClusterMirrors.Mirrors {
		of(m.Name)
	}
	for _, p := range kafkaPartitions(l) {
		of(p.Mirror).Mirrors[link.MirrorStatus(p.State)]++
	}
}
