package linktest_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
)

// myServer stands for what you test: it takes the body of a request.
func myServer(body []byte) error {
	if findings := link.DecodeCreateRequest(body).Findings(); len(findings) > 0 {
		return fmt.Errorf("refused: %v", findings[0])
	}
	return nil
}

// A server must take each request that is right. In a test of its own, with
// rapid.Check, the generator is drawn from, and a request that fails is made smaller.
func ExampleCreateRequest() {
	for seed := range 100 {
		request := linktest.CreateRequest().Example(seed)
		if err := myServer(request.AppendJSON(nil)); err != nil {
			fmt.Println(seed, err)
		}
	}
	fmt.Println("done")
	// Output: done
}

// A change is drawn for the link that it changes. The bodies also serve as seeds of a fuzz test.
func ExampleChanges() {
	for seed := range 20 {
		created := linktest.CreateRequest().Example(seed)
		body := linktest.Changes(created).Example(seed).AppendJSON(nil)
		if findings := link.DecodeAlterConfigsRequest(body).Findings(); len(findings) > 0 {
			fmt.Println(seed, findings)
		}
	}
	fmt.Println("done")
	// Output: done
}
