package main

import (
	"bytes"
	"strings"
	"testing"
)

func TestReadTestResults(t *testing.T) {
	for name, tc := range map[string]struct{ events, printed, err string }{
		"passed and skipped": {
			events: `go: downloading example.com/m v1.0.0
{"Action":"output","Package":"p","Test":"TestA","Output":"    a_test.go:1: not shown\n"}
{"Action":"output","Package":"p","Test":"TestA/x","Output":"    a_test.go:2: no order\n"}
{"Action":"skip","Package":"p","Test":"TestA/x"}
{"Action":"output","Package":"p","Test":"TestA/y","Output":"    a_test.go:2: no order\n"}
{"Action":"skip","Package":"p","Test":"TestA/y"}
{"Action":"pass","Package":"p","Test":"TestA"}
{"Action":"output","Package":"p","Test":"TestB","Output":"    a_test.go:3: no python\n"}
{"Action":"output","Package":"p","Test":"TestB","Output":"--- SKIP: TestB (0.00s)\n"}
{"Action":"skip","Package":"p","Test":"TestB"}
{"Action":"output","Package":"p","Output":"PASS\n"}
{"Action":"output","Package":"p","Output":"ok p\n"}
{"Action":"pass","Package":"p"}`,
			printed: `go: downloading example.com/m v1.0.0
ok p
skipped: p TestA/*: no order (2 times)
skipped: p TestB: no python
tests: 1 passed, 0 failed, 2 skipped
`,
		},
		"failed": {
			events: `{"Action":"output","Package":"p","Test":"TestA","Output":"=== RUN   TestA\n"}
{"Action":"output","Package":"p","Test":"TestA","Output":"    a_test.go:1: wrong\n"}
{"Action":"fail","Package":"p","Test":"TestA"}
{"Action":"fail","Package":"p"}`,
			printed: "    a_test.go:1: wrong\ntests: 0 passed, 1 failed, 0 skipped\n",
			err:     "failed: p",
		},
		"timed out": {
			events: `{"Action":"output","Package":"p","Test":"TestA","Output":"panic: test timed out\n"}
{"Action":"fail","Package":"p"}`,
			printed: "--- UNFINISHED: TestA\npanic: test timed out\n",
			err:     "failed: p",
		},
		"does not compile": {
			events: `{"Action":"build-output","ImportPath":"p","Output":"a.go:1: undefined: x\n"}
{"Action":"fail","Package":"p"}`,
			printed: "a.go:1: undefined: x\n",
			err:     "failed: p",
		},
		"nothing": {err: "no package was tested"},
	} {
		t.Run(name, func(t *testing.T) {
			var results testResults
			var out bytes.Buffer
			got := resultOf(results.read(strings.NewReader(tc.events), &out, ""))
			results.print(&out)

			if got.output != tc.err || out.String() != tc.printed {
				t.Errorf("error %q, want %q; printed:\n%s\nwant:\n%s", got.output, tc.err, &out, tc.printed)
			}
		})
	}
}
