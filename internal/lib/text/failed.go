package text

// HasFailed begins the reason of a FAILED topic. The confluent command prints a reason without the status of its topic.
const HasFailed = "The mirror topic has failed"
