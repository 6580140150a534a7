package storetest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/store/storetest"
)

func TestHistoryWithoutCalls(t *testing.T) {
	if err := (storetest.Mix{}).Check(nil, time.Minute); err == nil || !strings.Contains(err.Error(), "nothing was checked") {
		t.Error(err)
	}
}
