package postgres

import (
	"flag"
	"os"
	"strings"
)

// deepPrefix begins the names of the tests that only the long job postgres runs.
const deepPrefix = "TestDeepPostgres"

// SkipUnlessDeep skips a test unless [RequiredVariable] is set, and the flag -run asks for the long tests by name. The
// variable alone is not enough, because the gate sets it too.
func SkipUnlessDeep(tb TB) {
	tb.Helper()
	if os.Getenv(RequiredVariable) == "" || !strings.Contains(flag.Lookup("test.run").Value.String(), deepPrefix) {
		tb.Skip("needs " + RequiredVariable + "=1 and -run=" + deepPrefix)
	}
}
