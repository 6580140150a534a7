package contract

import "github.com/clusterlink-go/clusterlink/link"

// Release is a range of releases of Confluent Platform in which a verb does not work as it should.
type Release struct {
	Verb link.Verb
	Versions
	// Missing is set if these releases lack the verb. Otherwise Harm describes the damage that it can
	// do there, and Fixed is the first release without that.
	Missing bool
	Harm    string
	Fixed   string
}

// Releases lists the known releases in which a verb is missing or harmful (LAB13; LAB1).
func Releases() []Release {
	const harm = "may lose or corrupt data of topics with Tiered Storage, without a message"
	return []Release{
		{Verb: link.ReverseAndStart, Versions: Versions{Last: "7.6"}, Missing: true, Fixed: "7.7"},
		{Verb: link.ReverseAndPause, Versions: Versions{Last: "7.6"}, Missing: true, Fixed: "7.7"},
		{Verb: link.TruncateAndRestore, Versions: Versions{"7.9.0", "7.9.2"}, Harm: harm, Fixed: "7.9.3"},
		{Verb: link.TruncateAndRestore, Versions: Versions{"8.0.0", "8.0.0"}, Harm: harm, Fixed: "8.0.1"},
	}
}
