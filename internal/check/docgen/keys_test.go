package docgen

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

const halvesIntroduction = `
## Keys of each kind of half

A half can't be created without its *required* keys. A *rejected* key is an error unless it has its default, and a
change of a *fixed* key is an error. Other configs can require further keys, as SASL requires credentials.
[` + "`validate.KeysFor`" + `](../validate/README.md#the-keys-of-each-mode) has these results for every key and edition.
The later tables give a key's modes and connections separately, and a pair of them that this table rejects is an exception.

| link.mode | connection.mode | required | rejected | fixed |
|---|---|---|---|---|
`

// configKeys is the reference of all keys, with a table of the kinds of halves before its first section.
func configKeys(t *testing.T) string {
	halves := halvesIntroduction
	var missing string
	for _, mode := range link.Modes() {
		for _, connection := range link.ConnectionModes() {
			keys, err := validate.KeysFor(mode, connection, link.Edition{})
			if err != nil {
				missing += fmt.Sprintf("There is no %s half that is %s. ", mode, connection)
				continue
			}
			halves += fmt.Sprintf("| %s | %s | %s | %s | %s |\n", mode, connection,
				keysWhere(keys, isRequired), keysWhere(keys, isRejected), keysWhere(keys, isFixed))
		}
	}

	halves += "\n" + missing + "If the product is known, these keys are fixed too, on every kind of half:\n\n"
	halves += "- Confluent Platform: " + fixedOnlyIn(t, link.Platform) + "\n- Confluent Cloud: " + fixedOnlyIn(t, link.Cloud) + "\n"

	head, sections, _ := strings.Cut(linkconfig.Reference(), "\n## ")
	return wrapProse(head + halves + "\n## " + sections)
}

func isRequired(u validate.KeyUse) bool { return u.Use == validate.UseRequired }
func isRejected(u validate.KeyUse) bool { return u.Use == validate.UseRejected }
func isFixed(u validate.KeyUse) bool    { return u.Fixed }

func keysWhere(keys []validate.KeyUse, holds func(validate.KeyUse) bool) string {
	var names []string
	for _, u := range keys {
		if holds(u) {
			names = append(names, "`"+u.Key.Name+"`")
		}
	}
	return cmp.Or(strings.Join(names, ", "), "none")
}

// fixedOnlyIn lists the keys that a product fixes beyond those of the table. It fails if one list can't tell how the
// product differs from the table.
func fixedOnlyIn(t *testing.T, product link.Product) string {
	var lists []string
	for _, mode := range link.Modes() {
		for _, connection := range link.ConnectionModes() {
			general, err := validate.KeysFor(mode, connection, link.Edition{})
			if err != nil {
				continue
			}
			keys, err := validate.KeysFor(mode, connection, link.Edition{Product: product})
			if err != nil || keysWhere(keys, isRequired) != keysWhere(general, isRequired) || keysWhere(keys, isRejected) != keysWhere(general, isRejected) {
				t.Fatalf("%s needs a row of its own for %s and %s (%v)", product, mode, connection, err)
			}
			for i := range keys {
				keys[i].Fixed = keys[i].Fixed && !general[i].Fixed
			}
			lists = append(lists, keysWhere(keys, isFixed))
		}
	}
	if lists = slices.Compact(lists); len(lists) != 1 {
		t.Fatalf("the fixed keys of %s depend on the kind of half: %q", product, lists)
	}
	return lists[0]
}
