package validatetest

import "encoding/json"

// GoString returns the case as JSON, as a failure of [Check] shows it. rapid prints each draw with it, and would
// otherwise list the bytes of the document as numbers.
func (c Case) GoString() string {
	text, err := json.Marshal(c)
	if err != nil {
		return "a case that is not valid: " + err.Error()
	}
	return string(text)
}
