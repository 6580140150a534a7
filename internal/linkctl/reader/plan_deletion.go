package reader

// Deletion is a link or a mirror topic that a plan of Terraform deletes, with the names and ids that it has before the
// plan is applied. A name or an id is empty if the plan lacks it.
type Deletion struct {
	// Cluster has the link or the topic. OtherCluster is at the other end of a link, and is empty for a topic.
	Cluster, OtherCluster string
	Link                  string
	// Topic and SourceTopic are empty for a link.
	Topic, SourceTopic string
	// Replaced is set if the resource gets a new link or topic, which may have another name or cluster. It is not set
	// if the new mirror topic copies another source topic.
	Replaced bool
	// Stopped is set for a topic that was promoted or failed over.
	Stopped bool
	// OnSource is set for the SOURCE half of a link.
	OnSource bool
}

// Effect returns a clause that says what the deletion causes.
func (d Deletion) Effect() string {
	switch {
	case d.Stopped:
		return "it was promoted or failed over, so its newer records exist nowhere else"
	case d.Topic != "":
		return "its records are deleted too"
	case d.OnSource:
		return "without this SOURCE half, the mirror topics on the other cluster get no records"
	}
	return "its mirror topics stop"
}
