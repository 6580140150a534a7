package readme_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
)

// failureLog keeps the failure that rapid reports, instead of failing the test.
type failureLog struct {
	*testing.T
	text string
}

func (f *failureLog) Errorf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }

func TestThePropertyFindsABrokerThatIgnoresAStatus(t *testing.T) {
	if err := flag.Set("rapid.nofailfile", "true"); err != nil {
		t.Fatal(err)
	}

	for _, ignored := range []link.MirrorStatus{"PENDING_SETUP_FOR_RESTORE", "PENDING_MIRROR", "STOPPED"} {
		t.Run(string(ignored), func(t *testing.T) {
			faulty := func(wasOpen bool, s link.MirrorStatus) bool {
				if s == ignored {
					return wasOpen
				}
				return myBroker(wasOpen, s)
			}

			failure := &failureLog{T: t}
			rapid.Check(failure, func(t *rapid.T) { checkBroker(t, faulty) })
			if want := "the topic is " + string(ignored); !strings.Contains(failure.text, want) {
				t.Errorf("the property reports %q, want a failure with %q", failure.text, want)
			}
		})
	}
}
