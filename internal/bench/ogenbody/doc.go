// Package ogenbody has the code that ogen generates to decode the body of a request to create a link. The benchmarks
// compare it with the decoder of package link.
package ogenbody

//go:generate go run github.com/ogen-go/ogen/cmd/ogen@v1.27.0 -config ogen.yaml -package ogenbody -target . openapi.yaml
