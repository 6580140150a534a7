package kvtest

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/store/internal/kvutil"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

const (
	// beyondPage is more records or changes than the store reads at a time. It is no multiple of a usual batch.
	beyondPage = kvutil.LargestPage + 53
	// crowd is more calls, watches or leases than the store has at a time.
	crowd = kvutil.MostCalls + 3
)

// seed returns the seed of all draws: that of -rapid.seed, which is 0 unless it is set.
func seed() uint64 {
	n, _ := strconv.ParseUint(flag.Lookup("rapid.seed").Value.String(), 10, 64) // the flag is a number
	return n
}

// sized returns short under go test -short, and otherwise usual.
func sized[T any](usual, short T) T {
	if f := flag.Lookup("test.short"); f != nil && f.Value.String() == "true" {
		return short
	}
	return usual
}

// similarKeys are groups of keys that some engine or adapter confuses, reorders or rejects.
var similarKeys = [][]string{
	{"a", "a/", "a/b", "a/c", "a\x00", "b", "\xff"},
	// collations, padding and C strings
	{"a", "A", "a ", "a  ", " a", "a\t", "a\n", "a\x00", "a\x00\x00", "a\x00b", "aa"},
	{"\x00", "\x00\x00", "\x00\x01", "\x00\xff", "\x01", " "},
	// LIKE and its escapes
	{"my_link", "my_link/", "my_link/1", "my-link/1", "my.link/", "my.link/1", "my%link/", "mylink/1", "MY_LINK/1", "my_link0"},
	{"%", "%%", "_", "__", `\`, `\\`, `\%`, `\_`, `\a`, `\x00`, `\000`},
	// globs and regular expressions
	{"*", "?", "[", "[a]", "a*", "a?", "a.", "{a}", "^a", "a$", "a|b", "(a", "a+", "ab"},
	// paths
	{"/", "//", "/a", "a/", "a//b", "a/b", "a/b/", "a/./b", "a/../b", ".", "..", `a\b`, "a:b"},
	// URLs, lists and quoting
	{"a b", "a+b", "a%20b", "a%2Fb", "a%2fb", "a/b", "a#b", "a?b", "a=b&c", "a,b", "a@1"},
	{"'", "''", `"`, "a';--", "$1", "\r\n", "null", "NULL"},
	// columns that take text for a number
	{"0", "00", "1", "01", "1.0", "1e0", "10", "2", "-1"},
	// normal forms, and the order of UTF-16
	{"e", "é", "e\u0301", "É", "ß", "ss", "\ufeffe", "\ufffd", "\uffff", "\U00010000", "\U0001f600", "\U0001f601"},
	// invalid UTF-8, signed bytes, and the end of a prefix
	{"\x7f", "\x80", "\x81", "\xc3", "\xc3(", "\xc0\x80", "\xed\xa0\x80", "\ufffd", "\xfe"},
	{"a", "a\xff", "a\xff\x00", "a\xffb", "a\xff\xff", "b", "\xff", "\xff\x00", "\xff\xff", "\xff\xff\xff\xff\xff"},
	// names that an engine or an adapter may use itself
	{"rev", "revision", "meta", "head", "compact_rev_key", "/zookeeper", "!badger!head", "_id", "lease/1", "log/1"},
	// indexes of a key's beginning, and encodings that make a key longer
	{longKey("k", 255, ""), longKey("k", 256, ""), longKey("k", 513, ""), longKey("k", kv.MaxKeyBytes-1, "")},
	{longKey("k", kv.MaxKeyBytes, "a"), longKey("k", kv.MaxKeyBytes, "b"), longKey("k", kv.MaxKeyBytes, "\xff"), "k", "l"},
	{longKey("\x00", kv.MaxKeyBytes, ""), longKey("\xff", kv.MaxKeyBytes, ""), longKey("ü", kv.MaxKeyBytes, ""), "ü"},
}

// longKey returns a key of size bytes, which repeats unit before its end.
func longKey(unit string, size int, end string) string {
	return strings.Repeat(unit, (size-len(end))/len(unit)) + end
}

// awkwardKeys returns all of similarKeys, each once and in byte order.
func awkwardKeys() []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(similarKeys...))))
}

// awkwardValues are values that look like no value, like a mark of a delete or like an encoding, or are not text.
var awkwardValues = [][]byte{
	nil,
	{},
	{0},
	{0, 0},
	{1},
	{0xff},
	[]byte("v"), []byte("V"), []byte("v\x00"), []byte("\x00v"), []byte(" v "), []byte("v\r\n"),
	[]byte("null"), []byte("tombstone"), []byte("deleted"), []byte("007"), []byte("1.0"), []byte(`{"b": 1.0, "a": "<"}`),
	[]byte(`\x00`), []byte(`'"\`), []byte("dg=="), []byte("\x1f\x8b\x08\x00"), []byte("\x28\xb5\x2f\xfd"), []byte("\xc3("), []byte("e\u0301"),
}

// drawBytes returns n random bytes, which no engine can compress.
func (e *env) drawBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{byte(e.rand.Uint32()), byte(e.rand.Uint32()), byte(e.rand.Uint32())}).Read(b) // never fails
	return b
}

// A sample returns writes of different keys, in the order of the keys.
type sample func(e *env) []kv.Op

// withSmallValues returns a write of each key, with awkward values and drawn ones in turn.
func (e *env) withSmallValues(keys []string) []kv.Op {
	slices.Sort(keys)
	var ops []kv.Op
	for i, key := range slices.Compact(keys) {
		op := kv.Op{Key: key, Value: awkwardValues[i/3%len(awkwardValues)]}
		if i%3 > 0 {
			op.Value = fmt.Appendf(nil, "%d %c", i, e.rand.IntN(0x800))
		}
		ops = append(ops, op)
	}
	return ops
}

// anyKeys is a sample of the awkward keys, of every byte in a key, and of drawn keys.
func anyKeys(e *env) []kv.Op {
	awkward := awkwardKeys()
	keys := append(slices.Clone(awkward), string(e.drawBytes(kv.MaxKeyBytes)))
	for b := range 256 {
		keys = append(keys, string([]byte{'x', byte(b)}))
	}
	for range 20 {
		joined := awkward[e.rand.IntN(len(awkward))] + "/" + awkward[e.rand.IntN(len(awkward))]
		keys = append(keys, joined[:min(len(joined), kv.MaxKeyBytes)], string(e.drawBytes(4+e.rand.IntN(60))))
	}
	return e.withSmallValues(keys)
}

// anyValues is a sample of the awkward values, and of sizes around the limits of columns, messages and chunks.
func anyValues(e *env) []kv.Op {
	values := append(slices.Clone(awkwardValues), make([]byte, 5000), bytes.Repeat([]byte("text "), 5000))
	sizes := []int{127, 128, 255, 256, 1 << 10, 1 << 12, 8001, 1 << 15, 1<<16 - 1, 1 << 16, 100_001, e.rand.IntN(1 << 16)}
	for _, size := range append(sizes, sized(kv.MaxTxnBytes-kv.MaxKeyBytes, kv.MaxTxnBytes/4)) {
		values = append(values, e.drawBytes(size))
	}

	ops := make([]kv.Op, len(values))
	for i, at := range e.rand.Perm(len(values)) {
		ops[i] = kv.Op{Key: fmt.Sprintf("value/%02d", i), Value: values[at]}
	}
	return ops
}

// onePage is a sample of more records than the largest page has.
func onePage(e *env) []kv.Op { return e.manyRecords(beyondPage) }

// severalPages is a sample of several such pages.
func severalPages(e *env) []kv.Op { return e.manyRecords(sized(5, 1) * beyondPage) }

// manyRecords returns writes of n keys like those of the store.
func (e *env) manyRecords(n int) []kv.Op {
	keys := make([]string, n)
	for i := range keys {
		keys[i] = fmt.Sprintf("c/m/%d/topic_%d.%x", i%3, i, e.rand.IntN(1<<12))
	}
	return e.withSmallValues(keys)
}

// manyBytes is a sample of several times the bytes of the largest transaction, more than one message of gRPC has.
func manyBytes(e *env) []kv.Op {
	const perTxn = 7
	ops := make([]kv.Op, sized(5, 2)*perTxn)
	for i := range ops {
		ops[i] = kv.Op{Key: fmt.Sprintf("large/%02d", i), Value: e.drawBytes(kv.MaxTxnBytes/perTxn - kv.MaxKeyBytes)}
	}
	return ops
}

// on returns a case that runs with a new ledger and a sample.
func on(s sample, run func(l *ledger, data []kv.Op)) func(*env) {
	return func(e *env) { run(newLedger(e), s(e)) }
}

// stages returns the life of a sample. Neighbours differ after each stage: one is absent, or they have other revisions.
// A key is created, gets a longer or a shorter value, gets the same again, is deleted, and is created again.
func stages(data []kv.Op) [][]kv.Op {
	stages := make([][]kv.Op, 4)
	for i, op := range data {
		other := kv.Op{Key: op.Key, Value: data[(i+1)%len(data)].Value}
		lives := [][]*kv.Op{
			{&op, &other, new(del(op.Key)), &op},
			{nil, &op, nil, &other},
			{&op, new(set(op.Key, "short")), {Key: op.Key, Value: []byte("ignored"), Delete: true}, new(del(op.Key))},
			{new(del(op.Key)), &op, &op, new(del(op.Key))},
		}
		for stage, op := range lives[i%len(lives)] {
			if op != nil {
				stages[stage] = append(stages[stage], *op)
			}
		}
	}
	return stages
}

func keysOf(ops []kv.Op) []string {
	keys := make([]string, len(ops))
	for i, op := range ops {
		keys[i] = op.Key
	}
	return keys
}

func deletesOf(ops []kv.Op) []kv.Op {
	deletes := make([]kv.Op, len(ops))
	for i, op := range ops {
		deletes[i] = del(op.Key)
	}
	return deletes
}

// numbered returns writes of n different keys.
func numbered(n int, value string) []kv.Op {
	ops := make([]kv.Op, n)
	for i := range ops {
		ops[i] = set(fmt.Sprintf("key %04d", i), value)
	}
	return ops
}
