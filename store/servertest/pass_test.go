package servertest_test

import (
	"bytes"
	"os"
	"regexp"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/testutil/testsize"
	"github.com/clusterlink-go/clusterlink/store/servertest"
)

func TestExampleServerPasses(t *testing.T) {
	testsize.Checks(t, 5)
	testsize.Soak(t, 200)
	servertest.Run(t, &server{}, nil)
}

func TestUnfinishedExampleServerPasses(t *testing.T) {
	testsize.Checks(t, 1)
	testsize.Soak(t, 100)
	system := &unfinishedServer{}
	defer system.Close()
	servertest.Run(t, system, nil)
}

// The command go doc shows no examples, so the package comment has a copy.
func TestPackageCommentHasTheDoOfTheExample(t *testing.T) {
	example, err := os.ReadFile("example_http_test.go")
	if err != nil {
		t.Fatal(err)
	}
	comment, err := os.ReadFile("system.go")
	if err != nil {
		t.Fatal(err)
	}

	do := regexp.MustCompile(`(?ms)^func \(s \*unfinishedServer\) Do\(.*?^}`).Find(example)
	if do == nil || !bytes.Contains(comment, bytes.ReplaceAll(do, []byte("\n"), []byte("\n//\t"))) {
		t.Errorf("the package comment lacks the example's method Do:\n%s", do)
	}
}
