package validate_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// A mirror topic can't be renamed: its name is the link's prefix, followed by the name of the source topic.
func ExampleCreateMirror() {
	half := &validate.Current{Configs: []link.Config{link.NewConfig("cluster.link.prefix", "east.")}}

	for _, name := range []string{"east.orders", "orders-copy"} {
		request := &link.CreateMirrorRequest{SourceTopicName: "orders", MirrorTopicName: name}
		problems := validate.CreateMirror(half, request, nil)
		fmt.Println(name, "is accepted:", problems.Err() == nil)
		for _, p := range problems {
			fmt.Println(p.Severity, p.Pointer, p.Code)
		}
	}
	// Output:
	// east.orders is accepted: true
	// orders-copy is accepted: false
	// error /mirror_topic_name mirror-renamed
}

// The topics of a link with a prefix can be promoted, but not reversed.
func ExampleAlterMirrors() {
	half := &validate.Current{Mode: link.ModeBidirectional, Configs: []link.Config{link.NewConfig("cluster.link.prefix", "east.")}}
	request := &link.AlterMirrorsRequest{Names: []string{"east.orders", "east.payments"}}

	for _, verb := range []link.Verb{link.Promote, link.ReverseAndStart} {
		problems := validate.AlterMirrors(half, verb, request)
		fmt.Println(verb, "is accepted:", problems.Err() == nil)
		for _, p := range problems {
			fmt.Println(p.Severity, p.Code)
		}
	}
	// Output:
	// promote is accepted: true
	// reverse-and-start-mirror is accepted: false
	// error reverse-with-prefix
}
