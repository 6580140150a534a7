package mistakes

import (
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
)

var integerBits = map[link.KeyType]uint{link.TypeShort: 16, link.TypeInt: 32, link.TypeLong: 64}

// Edges returns the values at the limits of a key's type and bounds, and the nearest ones beyond.
func Edges(key *link.Key) (accepted, rejected []string) {
	switch bits := integerBits[key.Type]; {
	case key.Type == link.TypeBoolean:
		return []string{"true", "false", "TRUE", "False"}, []string{"1", "yes", "t", "on"}
	case bits > 0:
		least, greatest := int64(math.MinInt64>>(64-bits)), int64(math.MaxInt64>>(64-bits))
		if key.Bounds.HasMin {
			least = int64(key.Bounds.Min)
		}
		if key.Bounds.HasMax {
			greatest = int64(key.Bounds.Max)
		}
		beyond := func(limit, step int64) string { return new(big.Int).Add(big.NewInt(limit), big.NewInt(step)).String() }
		return []string{fmt.Sprint(least), fmt.Sprint(greatest), fmt.Sprint("+", greatest), fmt.Sprint("0", greatest)},
			[]string{beyond(least, -1), beyond(greatest, 1), fmt.Sprint(greatest, ".0"), "0x10", "1e3", "1_000", "1L", "NaN", "--1"}
	case key.Type == link.TypeDouble && key.Bounds.HasMin && key.Bounds.HasMax:
		format := func(f float64, form byte) string { return strconv.FormatFloat(f, form, -1, 64) }
		return []string{format(key.Bounds.Min, 'f'), format(key.Bounds.Max, 'f'), format(key.Bounds.Max, 'e'), format(key.Bounds.Max, 'f') + "d"},
			[]string{format(key.Bounds.Min-1.0/64, 'f'), format(key.Bounds.Max+1.0/64, 'f'), "0,5", "NaN", "Infinity", "-Infinity"}
	case key.Type == link.TypeDouble:
		return []string{"0", ".5", "1e-9", "0.5f", "NaN", "Infinity"}, []string{"0,5", "nan", "inf", "1_0"}
	case key.Type == link.TypeClass:
		return []string{"a.B", "com.example.Outer$Inner"}, []string{"Plugin", "com.example.", "com/example/Plugin", "com.example.1st"}
	case key.Type == link.TypeList && len(key.Values) > 1:
		first, second := key.Values[0], key.Values[1]
		return append([]string{first + "," + second, first + " , " + second}, key.Values...), []string{first + "x", first + ",", first + ";" + second}
	case key.MaxLength > 0:
		return []string{"a", strings.Repeat("a", key.MaxLength)}, []string{strings.Repeat("a", key.MaxLength+1)}
	case len(key.Values) > 0:
		return key.Values, []string{key.Values[0] + "x"}
	}
	return nil, nil
}
