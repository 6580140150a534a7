package clustertest

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"net/url"
)

// encodeSnapshot returns s as JSON. If a text is not UTF-8, it uses the escaped counterpart of the format.
func encodeSnapshot(s snapshot) ([]byte, error) {
	text, err := jsonv2.Marshal(&s, json.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false))
	if err == nil {
		return text, nil
	}

	// An error with another cause occurs again.
	s.Format += escapedFormatOffset
	return jsonv2.Marshal(&s, json.DefaultOptionsV1(), jsonv2.WithMarshalers(jsonv2.MarshalToFunc(writeEscaped)))
}

// decodeSnapshot is the reverse of encodeSnapshot.
func decodeSnapshot(text []byte) (snapshot, error) {
	var s snapshot
	err := json.Unmarshal(text, &s)
	if err != nil || s.Format != escapedPlainFormat && s.Format != escapedKafkaLogsFormat {
		return s, err
	}

	var unescaped snapshot
	err = jsonv2.Unmarshal(text, &unescaped, json.DefaultOptionsV1(), jsonv2.WithUnmarshalers(jsonv2.UnmarshalFunc(readEscaped)))
	unescaped.Format -= escapedFormatOffset
	return unescaped, err
}

func writeEscaped(e *jsontext.Encoder, text string) error {
	return e.WriteToken(jsontext.String(url.PathEscape(text)))
}

func readEscaped(value []byte, text *string) error {
	var escaped string
	err := json.Unmarshal(value, &escaped)
	if err != nil {
		return err
	}

	*text, err = url.PathUnescape(escaped)
	if err != nil { // its message quotes the text, which may be a secret
		return errors.New("a text is malformed: two hexadecimal digits must follow each %")
	}
	return nil
}
