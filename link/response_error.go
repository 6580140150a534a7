package link

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
)

// ErrorBody is the body of an answer that rejects a request. Servers send only
// error_code and message; the specification has six more members, which are
// omitted if they are empty.
type ErrorBody struct {
	_ struct{}

	// ID, Status, Code, Title and Detail are members of the specification's general error.
	ID     string `json:"id"`
	Status string `json:"status"`
	Code   string `json:"code"`
	Title  string `json:"title"`
	Detail string `json:"detail"`
	// Pointer and Parameter are the part of the request that is wrong; they are the
	// members of source.
	Pointer   Pointer `json:"-"`
	Parameter string  `json:"-"`
	// ErrorCode is the HTTP status, or five digits that begin with it.
	ErrorCode int `json:"error_code"`
	// Message is written as null if it is empty.
	Message string `json:"message"`

	Extra map[string]json.RawMessage `json:",embed"`
}

// errorBody is an ErrorBody without methods.
type errorBody ErrorBody

func readErrorBody(dec *jsontext.Decoder, b *ErrorBody) error {
	wire := struct {
		errorBody
		Source struct {
			Pointer   Pointer `json:"pointer"`
			Parameter string  `json:"parameter"`
		} `json:"source"`
	}{}
	err := jsonv2.UnmarshalDecode(dec, &wire)
	*b = ErrorBody(wire.errorBody)
	b.Pointer, b.Parameter = wire.Source.Pointer, wire.Source.Parameter
	return err
}

// UnmarshalJSON implements [json.Unmarshaler]. It replaces b. The error is a [*ResponseError].
func (b *ErrorBody) UnmarshalJSON(data []byte) error { return readResponse(data, b) }
