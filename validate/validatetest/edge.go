package validatetest

import (
	_ "embed"
	"fmt"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate/internal/mistakes"
)

// edgeTable has the values at and beyond the limits of the keys. Each line has, between tabs, a key, the name of a case,
// the value in that case, and its problems as CODE/name or CODE/value. So a new key adds only its own lines.
//
//go:embed cases/edges.tsv
var edgeTable string

// edgeAddress makes a request of the values of an edge case.
const edgeAddress = "kafka.lisbon.example.com:9093"

// edgeCases returns the cases of edgeTable by their names.
func edgeCases() map[string]Case {
	requests, wants := map[string]*link.CreateRequest{}, map[string][]Want{}
	for line := range strings.Lines(edgeTable) {
		columns := strings.Split(strings.TrimRight(line, "\r\n"), "\t")
		key, name, value, problems := columns[0], columns[1], columns[2], columns[3:]
		if requests[name] == nil {
			requests[name] = link.NewCreateRequest("bootstrap.servers", edgeAddress)
		}

		entry := mistakes.Add(requests[name], key, value)
		for _, problem := range problems {
			code, place, _ := strings.Cut(problem, "/")
			want := Want{Code: link.Code(code), Pointer: entry.ValuePointer()}
			if place == "name" {
				want.Pointer = entry.NamePointer()
			}
			wants[name] = append(wants[name], want)
		}
	}

	cases := map[string]Case{}
	for name, r := range requests {
		verdict := strings.Split(name, "-")[1]
		c := Case{Why: fmt.Sprintf("Values that are only just %s by the types and bounds of their keys.", verdict), Want: wants[name]}
		c.Body = r.AppendJSON(nil)
		cases[name] = c
	}
	return cases
}
