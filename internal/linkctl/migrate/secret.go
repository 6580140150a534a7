package migrate

import (
	"cmp"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/internal/lib/userinfo"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/contract"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/link"
)

// swallowedSecret explains a value that is not shown. A backslash at the end of a line joins the next line to the value.
const swallowedSecret = "the value seems to contain a secret; look for a backslash at the end of a line"

// withoutSecret returns remarks that quote parts of a value. The signs in a password split it into several parts, so one
// remark replaces them all if the value has a secret anywhere.
func withoutSecret(value string, remarks ...string) []string {
	if len(remarks) > 0 && userinfo.MayHoldSecret(value) {
		return []string{"a part of the value has no exact counterpart, and is not shown because " + swallowedSecret}
	}
	return remarks
}

// unnamed stands for a name that may be a secret.
const unnamed = "a setting"

// printable returns the name of a setting without a value that ran into it, unless it looks like a secret.
func printable(name string) string {
	name, _ = userinfo.CutName(name)
	for part := range strings.SplitSeq(name, "->") {
		if _, known := contract.MirrorMaker(part); !known && link.Secretive(part) {
			return unnamed
		}
	}
	return cmp.Or(name, unnamed)
}

// slippedNames returns the names that may be secrets which slipped onto lines of their own.
func slippedNames(configs []link.Config) map[string]bool {
	slipped := map[string]bool{}
	for i := range configs {
		name := configs[i].Name
		_, ofMirrorMaker := contract.MirrorMaker(name)
		_, ofMirror := kafkamirror.LookupKey(name)
		if !ofMirrorMaker && !ofMirror && linkconfig.MayBeSecret(configs, i) {
			slipped[name] = true
		}
	}
	return slipped
}
