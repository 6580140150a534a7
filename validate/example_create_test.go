package validate_test

import (
	"errors"
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// A server checks a body as it is, so it sets Literal. Err has the errors, and no warning rejects a request.
func ExampleCreate() {
	request := link.DecodeCreateRequest([]byte(`{"source_cluster_id": "east", "configs": [
		{"name": "bootstrap.servers", "value": "east.example.com:9092"},
		{"name": "acl.sync.enabel", "value": "true"},
		{"name": "acl.sync.ms", "value": "${PERIOD}"}]}`))

	problems := validate.Create(request, &validate.Options{Name: "from-east", LocalCluster: "west", Literal: true})
	for _, p := range problems {
		fmt.Println(p.Severity, p.Code, p.Pointer)
	}
	fmt.Println(errors.Is(problems.Err(), validate.ErrInvalid))
	// Output:
	// warning unknown-key /configs/1/name
	// error value-not-number /configs/2/value
	// true
}
