package resttest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/link"
)

// optional are the parameters of controls that have a default.
var optional = []string{"n", "active", "refused", "partition", "key", "tombstone", "transaction", "commit"}

// readParameters fills the form of a request to a control with the parameters in its query and body.
// A control without parameters reads the body itself.
func readParameters(w http.ResponseWriter, req *http.Request, known url.Values) error {
	if len(known) > 0 {
		text, err := io.ReadAll(http.MaxBytesReader(w, req.Body, link.MaxBytes))
		if err != nil {
			return err
		}
		req.Body = io.NopCloser(bytes.NewReader(text))
		if text = bytes.TrimSpace(text); len(text) > 0 && text[0] == '{' { // whatever its type: curl -d says that it is a form
			if req.Form, err = parametersInJSON(text); err != nil {
				return err
			}
			maps.Copy(req.Form, req.URL.Query())
		} else if err := req.ParseForm(); err != nil {
			return err
		}
	} else {
		req.Form = req.URL.Query()
	}
	names := slices.Sorted(maps.Keys(known))
	for _, name := range slices.Sorted(maps.Keys(req.Form)) {
		switch {
		case known.Has(name):
		case len(known) == 0:
			return fmt.Errorf("there is no parameter %q: this control has none", name)
		default:
			return fmt.Errorf("there is no parameter %q; want %s", name, strings.Join(names, ", "))
		}
	}
	for _, name := range names {
		if req.Form.Get(name) == "" && !slices.Contains(optional, name) {
			return fmt.Errorf("the parameter %q is missing", name)
		}
	}
	return nil
}

// parametersInJSON reads an object of texts, numbers and truth values.
func parametersInJSON(text []byte) (url.Values, error) {
	members := map[string]json.RawMessage{}
	if err := json.Unmarshal(text, &members); err != nil {
		return nil, plainJSON(err)
	}
	form := url.Values{}
	for name, value := range members {
		said := string(value)
		if value[0] == '"' {
			_ = json.Unmarshal(value, &said) // can't fail: it is part of valid JSON
		}
		if value[0] == '{' || value[0] == '[' || said == "null" {
			return nil, fmt.Errorf("%s is %s, want a text, a number, true or false", name, said)
		}
		form.Set(name, said)
	}
	return form, nil
}

// maxNumber is the greatest number of records or steps of one control, and maxTime the time of so many steps.
const (
	maxNumber = 1_000_000
	maxTime   = maxNumber * time.Minute
)

// count reads the parameter n, a positive number that is 1 if it is missing.
func count(req *http.Request) (int, error) {
	text := cmp.Or(req.FormValue("n"), "1")
	n, err := strconv.Atoi(text)
	if err != nil || n <= 0 || n > maxNumber {
		return 0, fmt.Errorf("n is %q, not a number from 1 to %d", text, maxNumber)
	}
	return n, nil
}

// offset reads an offset from a parameter.
func offset(req *http.Request, name string) (int64, error) {
	n, err := strconv.ParseInt(req.FormValue(name), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%s is %q, not an offset", name, req.FormValue(name))
	}
	return n, nil
}

// yes reads a parameter that is true if it is missing.
func yes(req *http.Request, name string) (bool, error) {
	switch text := req.FormValue(name); strings.ToLower(text) { // Python writes True
	case "", "true":
		return true, nil
	case "false":
		return false, nil
	default:
		return false, fmt.Errorf("%s is %q, want true or false", name, text)
	}
}

// plainJSON words an error of encoding/json for people who write no Go.
func plainJSON(err error) error {
	wrong, syntax := (*json.UnmarshalTypeError)(nil), (*json.SyntaxError)(nil)
	switch {
	case errors.As(err, &wrong) && wrong.Field == "":
		return fmt.Errorf("the body is JSON of type %s, want an object", wrong.Value)
	case errors.As(err, &wrong):
		want := map[string]string{"int": "a whole number", "float64": "a number", "bool": "true or false", "string": "a text in quotation marks"}[wrong.Type.String()]
		return fmt.Errorf("%s is a JSON value of type %s, want %s", wrong.Field, wrong.Value, cmp.Or(want, "an object"))
	case errors.As(err, &syntax):
		return fmt.Errorf("the body is not valid JSON: %w at byte %d", err, syntax.Offset)
	}
	return err
}
