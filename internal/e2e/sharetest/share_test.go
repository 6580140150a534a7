package sharetest

import (
	"fmt"
	"sync"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/migrate"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/link/linktest"
	"github.com/clusterlink-go/clusterlink/validate"
	"github.com/clusterlink-go/clusterlink/validate/validatetest"
)

// together calls answer from several goroutines, and checks that all get the same.
func together(t *testing.T, answer func() string) {
	t.Helper()
	answers := make([]string, 4)

	var wg sync.WaitGroup
	for i := range answers {
		wg.Go(func() { answers[i] = answer() })
	}
	wg.Wait()

	for _, other := range answers[1:] {
		if other != answers[0] {
			t.Errorf("one goroutine got\n%s\nand another\n%s", answers[0], other)
		}
	}
}

func TestRequests(t *testing.T) {
	for seed := range 100 {
		request := validatetest.NearlyValid().Example(seed).Request
		together(t, func() string {
			decoded := link.DecodeCreateRequest(request.AppendJSON(nil))
			return fmt.Sprint(validate.Create(request, nil), validate.Create(decoded, nil))
		})
	}
}

func TestPairs(t *testing.T) {
	for seed := range 30 {
		pair := validatetest.NearlyValidPair().Example(seed)
		together(t, func() string { return fmt.Sprint(validate.CheckPair(&pair.A, &pair.B)) })
	}
}

func TestFiles(t *testing.T) {
	for _, format := range reader.Formats() {
		t.Run(string(format), func(t *testing.T) {
			for seed := range 5 {
				request := linktest.PairOf(linktest.DestinationInitiated).Example(seed).A
				text, _, err := reader.Write(&reader.Item{Name: "west", Request: request}, format)
				if err != nil {
					t.Fatal(err)
				}
				shared := &reader.ReadFile("file", text, format).Links()[0]

				together(t, func() string {
					own := reader.ReadFile("file", text, format).Links()[0]
					written, losses, err := reader.Write(shared, format)
					_, notes := migrate.LinkToMirror(shared)
					return fmt.Sprint(own.Findings, string(written), losses, err, notes)
				})
			}
		})
	}
}
