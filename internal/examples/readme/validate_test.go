package readme_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

func Example_validate() {
	request := link.DecodeCreateRequest([]byte(`{"source_cluster_id": "lkc-east", "configs": [
		{"name": "bootstrap.servers", "value": "east.example.com:9092"},
		{"name": "security.protocol", "value": "SASL_SSL"},
		{"name": "sasl.mechanism", "value": "PLAIN"}]}`))
	for _, p := range validate.Create(request, nil) {
		fmt.Println(p.Severity, p.Code, p.Pointer)
	}

	// Both halves wait for a connection, so neither opens it.
	inbound := link.NewCreateRequest("link.mode", "BIDIRECTIONAL", "connection.mode", "INBOUND")
	_, problems := validate.Pair(&validate.Definition{Request: inbound}, &validate.Definition{Request: inbound})
	for _, p := range problems {
		fmt.Println(p.Severity, p.Code, p.Pointer)
	}
	// Output:
	// error sasl-jaas-missing /configs/2/value
	// error pair-nobody-dials /a/configs/1/value
	// error pair-nobody-dials /b/configs/1/value
}
