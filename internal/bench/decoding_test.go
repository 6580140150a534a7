package bench

import (
	"bytes"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// seedDir holds the five example bodies, seen from this directory.
var seedDir = filepath.Join("..", "..", "validate", "testdata", "seed")

// body is one example of a request to create a link.
type body struct {
	name string
	data []byte
}

// bodies reads the example bodies, in the order of their names.
func bodies(tb testing.TB) []body {
	tb.Helper()
	files, err := filepath.Glob(filepath.Join(seedDir, "*.json"))
	if err != nil || len(files) == 0 {
		tb.Fatalf("no bodies in %s: %v", seedDir, err)
	}
	list := make([]body, len(files))
	for i, f := range files {
		data, err := os.ReadFile(f)
		if err != nil {
			tb.Fatal(err)
		}
		list[i] = body{filepath.Base(f), data}
	}
	return list
}

// corpusDir has definitions from public repositories, documentation and issues.
var corpusDir = filepath.Join("..", "..", "validate", "validatetest", "corpus")

// realBodies returns the requests of the corpus, without whitespace between their tokens.
func realBodies(tb testing.TB) (list []body) {
	tb.Helper()
	files, err := filepath.Glob(filepath.Join(corpusDir, "*.json"))
	if err != nil || len(files) == 0 {
		tb.Fatalf("no cases in %s: %v", corpusDir, err)
	}
	for _, file := range files {
		data, err := os.ReadFile(file)
		must(tb, err)
		var c struct {
			Request jsontext.Value `json:"request"`
		}
		must(tb, jsonv2.Unmarshal(data, &c))
		must(tb, c.Request.Compact())
		list = append(list, body{filepath.Base(file), c.Request})
	}
	return list
}

// cleanBodies are the bodies in which nothing is left to remark: bootstrap
// servers with ports, JAAS values that don't repeat their key.
func cleanBodies(tb testing.TB) []body {
	tb.Helper()
	var clean []body
	for _, b := range bodies(tb) {
		b.data = bytes.ReplaceAll(b.data, []byte(`-server"`), []byte(`-server:9092"`))
		b.data = bytes.ReplaceAll(b.data, []byte(`"local.sasl.jaas.config=`), []byte(`"`))
		b.data = bytes.ReplaceAll(b.data, []byte(`"sasl.jaas.config=`), []byte(`"`))
		if len(validate.Create(link.DecodeCreateRequest(b.data), nil)) == 0 {
			clean = append(clean, b)
		}
	}
	return clean
}

// BenchmarkBody takes one of the example bodies an iteration, in turn.
func BenchmarkBody(b *testing.B) { benchmarkBodies(b, bodies(b)) }

// BenchmarkCleanBody is the same of bodies in which there is nothing to remark.
func BenchmarkCleanBody(b *testing.B) { benchmarkBodies(b, cleanBodies(b)) }

// BenchmarkRealBody is the same of the requests of the corpus. Two thirds of them have a problem.
func BenchmarkRealBody(b *testing.B) { benchmarkBodies(b, realBodies(b)) }

func benchmarkBodies(b *testing.B, bodies []body) {
	each := func(name string, do func(data []byte) error) {
		measure(b, name, func(i int) error { return do(bodies[i%len(bodies)].data) })
	}
	var d link.Decoder
	decode := func(data []byte) (*link.CreateRequest, error) {
		req := d.Decode(data)
		if len(req.Findings()) > 0 {
			return nil, errMalformed
		}
		return req, nil
	}
	each("decode+validate", func(data []byte) error {
		req, err := decode(data)
		if err == nil {
			validate.Create(req, nil)
		}
		return err
	})
	each("new-decoder+validate", func(data []byte) error {
		validate.Create(link.DecodeCreateRequest(data), nil)
		return nil
	})
	reqs := make([]*link.CreateRequest, len(bodies))
	for i := range reqs {
		reqs[i] = link.DecodeCreateRequest(bodies[i].data)
	}
	measure(b, "create", func(i int) error {
		validate.Create(reqs[i%len(reqs)], nil)
		return nil
	})
	each("decode", func(data []byte) error {
		_, err := decode(data)
		return err
	})
	for _, r := range slices.Concat(shapeRivals(), plainDecoders) {
		each(r.name, r.check)
	}
}

var errMalformed = errors.New("bench: a body is malformed")

// BenchmarkPair compares both halves of a link, which are decoded already.
func BenchmarkPair(b *testing.B) {
	one, other := halves(b)
	repeat(b, func(int) error {
		validate.CheckBetween(one, other)
		return nil
	})
}

// halves are those of the bidirectional example.
func halves(tb testing.TB) (one, other *validate.Definition) {
	tb.Helper()
	clean := cleanBodies(tb)
	return &validate.Definition{Request: link.DecodeCreateRequest(clean[0].data)}, &validate.Definition{Request: link.DecodeCreateRequest(clean[1].data)}
}

// TestBodies: everyone takes the five bodies and those of the corpus for right in form.
func TestBodies(t *testing.T) {
	rivals := slices.Concat(shapeRivals(), plainDecoders)
	for _, b := range slices.Concat(bodies(t), realBodies(t)) {
		if findings := link.DecodeCreateRequest(b.data).Findings(); len(findings) > 0 {
			t.Errorf("%s: %v", b.name, findings)
		}
		for _, r := range rivals {
			if err := r.check(b.data); err != nil {
				t.Errorf("%s: %s: %v", b.name, r.name, err)
			}
		}
	}
}

// The times can be compared only if the rivals check what the decoder checks.
func TestRivalsRejectAWrongShape(t *testing.T) {
	for name, c := range map[string]struct {
		body   string
		rivals []rival
	}{
		"a missing name":   {`{"configs":[{"value":"v"}]}`, shapeRivals()},
		"a wrong type":     {`{"configs":[{"name":"n","value":[]}]}`, slices.Concat(shapeRivals(), plainDecoders)},
		"an unknown field": {`{"colour":1}`, slices.Concat(shapeRivals(), plainDecoders)},
		"two documents":    {`{}{}`, slices.Concat(shapeRivals(), plainDecoders)},
	} {
		t.Run(name, func(t *testing.T) {
			if len(link.DecodeCreateRequest([]byte(c.body)).Findings()) == 0 {
				t.Errorf("the decoder accepts %s", c.body)
			}
			for _, r := range c.rivals {
				if r.check([]byte(c.body)) == nil {
					t.Errorf("%s accepts %s", r.name, c.body)
				}
			}
		})
	}
}

// TestCleanBodies: most bodies can be made clean, both halves of a pair first.
func TestCleanBodies(t *testing.T) {
	if n := len(cleanBodies(t)); n < 3 {
		t.Fatalf("%d clean bodies", n)
	}
	if shape, problems := validate.CheckBetween(halves(t)); shape == validate.NoShape || len(problems) > 0 {
		t.Errorf("%s, %v", shape, problems)
	}
}
