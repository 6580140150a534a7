// Package keyneeds is the table of the configs that a config key is of no use without. From it follow the rules that
// report a missing one, the requests that package linktest draws, and a key's DependsOn and example in the help.
package keyneeds

import (
	"iter"
	"maps"
	"slices"
	"strings"
)

// Need is a config that a key needs if it is set; for a boolean key, if it is true.
type Need struct {
	// Key is the name of the needed config.
	Key string
	// Value is the value that it must have. Empty means any but the empty one.
	Value string
	// Example is a value for the help and for drawn requests, if the key's usual one does not fit.
	Example string

	// Missing is reported if the config is not set, and Other if it does not have Value.
	Missing, Other Problem
	// HasOwnRule is set instead of these if the need has exceptions, so that a rule checks it by code of its own.
	HasOwnRule bool
}

// Problem is what package validate reports for a need that is not met. The zero value is nothing.
type Problem struct {
	// Code is that of a rule in validate/needs.go.
	Code string
	// Effect is a part of the message. For Missing it is a clause, such as "the task fails". For Other it is what the key
	// does then, by default "has no effect".
	Effect string
	// Hint replaces "Add KEY=VALUE." or, without a Value, the rule's own hint.
	Hint string
}

// IsChecked reports whether a request has a problem if the need is not met.
func (n *Need) IsChecked() bool { return n.Missing.Code != "" || n.HasOwnRule }

// Of returns the needs of a key. The caller must not modify them.
func Of(key string) []Need { return table[key] }

// Keys returns the keys that have needs, in the order of their names.
func Keys() iter.Seq[string] { return slices.Values(slices.Sorted(maps.Keys(table))) }

// All returns the needs of a key and then those of the needed configs, each config once.
func All(key string) []Need {
	all := slices.Clone(table[key])
	for i := 0; i < len(all); i++ {
		for _, next := range table[all[i].Key] {
			if next.Key != key && !slices.ContainsFunc(all, func(n Need) bool { return n.Key == next.Key }) {
				all = append(all, next)
			}
		}
	}
	return all
}

// Text returns the needs of a key in a few words, empty if it has none.
func Text(key string) string {
	var parts []string
	for _, n := range table[key] {
		if n.Value == "" {
			parts = append(parts, "needs "+n.Key)
		} else {
			parts = append(parts, n.Key+"="+n.Value)
		}
	}
	return strings.Join(parts, "; ")
}
