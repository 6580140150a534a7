package store

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"unicode/utf8"
)

// exportText is a text of any bytes. In JSON it is a string if it is UTF-8, and otherwise an exportBytes.
type exportText string

type exportBytes struct {
	Bytes []byte `json:"base64"`
}

// MarshalJSON implements [json.Marshaler].
func (t exportText) MarshalJSON() ([]byte, error) {
	if utf8.ValidString(string(t)) {
		return json.Marshal(string(t))
	}
	return json.Marshal(exportBytes{Bytes: []byte(t)})
}

// UnmarshalJSON implements [json.Unmarshaler].
func (t *exportText) UnmarshalJSON(value []byte) error {
	if !bytes.HasPrefix(value, []byte("{")) {
		return jsonv2.Unmarshal(value, (*string)(t))
	}

	var read exportBytes
	if err := jsonv2.Unmarshal(value, &read, jsonv2.RejectUnknownMembers(true)); err != nil {
		return err
	}
	if read.Bytes == nil {
		return errors.New("the member base64 is missing")
	}
	*t = exportText(read.Bytes)
	return nil
}
