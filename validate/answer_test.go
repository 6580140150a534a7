package validate

import (
	"errors"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestOnlyErrorsHaveAnswers(t *testing.T) {
	for code := range answers {
		if r, ok := LookupRule(code); !ok || r.Severity != SeverityError {
			t.Errorf("%s is no error", code)
		}
	}
}

func TestAnswerOfAnInvalidRequest(t *testing.T) {
	for request, want := range map[string]answer{
		`{`: {400, 400, "Cannot deserialize the request body."},
		`{"source_cluster_id": "west", "configs": [{"name": "bootstrap.servers", "value": "east.example.com:9092"}]}`: {
			400, 40002, "Source cluster ID matches local cluster ID west. Cannot create cluster link to self.",
		},
	} {
		invalid, ok := errors.AsType[*Error](Create(link.DecodeCreateRequest([]byte(request)), &Options{LocalCluster: "west"}).Err())
		if !ok {
			t.Fatalf("%s is valid", request)
		}
		status, body := invalid.Answer("west")
		if got := (answer{status, body.ErrorCode, body.Message}); got != want {
			t.Errorf("%s is answered by %v, want %v", request, got, want)
		}
	}
}
