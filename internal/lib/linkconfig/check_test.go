package linkconfig

import (
	"math"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

func TestNaNIsOnlyWithinNoBounds(t *testing.T) {
	for _, hasMin := range []bool{false, true} {
		for _, hasMax := range []bool{false, true} {
			var k link.Key
			k.Bounds.HasMin = hasMin
			k.Bounds.HasMax = hasMax
			if got := InBounds(&k, math.NaN()); got == (hasMin || hasMax) {
				t.Errorf("with %+v, NaN is within the bounds: %t", k.Bounds, got)
			}
		}
	}
}

// line returns the config of a line that begins at byte 100 of its file.
func line(name, separator, value string) link.Config {
	return link.Config{
		Name: name, Value: link.NewSecret(value),
		NameOffset: link.OffsetAt(100), ValueOffset: link.OffsetAt(100 + len(name) + len(separator)),
	}
}

func TestMayBeSecret(t *testing.T) {
	type lines = []link.Config
	for name, c := range map[string]struct {
		configs lines // the last one is judged
		want    bool
	}{
		"a word alone":            {lines{line("wonder", "", "")}, true},
		"a word without a value":  {lines{line("wonder", "=", "")}, false},
		"Base64 with a digit":     {lines{line("wonder7", "=", "")}, true},
		"Base64 with a capital":   {lines{line("wonDer", "=", "")}, true},
		"Base64 with two signs":   {lines{line("wonder", "=", "=")}, true},
		"spaces around the sign":  {lines{line("wonder7", " = ", "")}, false},
		"a word with a value":     {lines{line("wonder7", "=", "x")}, false},
		"not from a file":         {lines{{Name: "wonder7"}}, false},
		"a key alone":             {lines{line("link.mode", "", "")}, false},
		"a misspelt key alone":    {lines{line("bootstrap.server", "", "")}, false},
		"after an empty secret":   {lines{line("ssl.key.password", "=", ""), line("wonder", "=", "x")}, true},
		"after an open option":    {lines{line("sasl.jaas.config", "=", "M required password="), line("wonder", "=", "x")}, true},
		"after a complete secret": {lines{line("ssl.key.password", "=", "y"), line("wonder", "=", "x")}, false},
		"after an empty value":    {lines{line("link.mode", "=", ""), line("wonder", "=", "x")}, false},
	} {
		if got := MayBeSecret(c.configs, len(c.configs)-1); got != c.want {
			t.Errorf("%s: may be a secret: %t", name, got)
		}
	}
}
