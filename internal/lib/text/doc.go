// Package text recognizes strings that are not the values they should be: placeholders of
// templates and documentation, and values that were escaped, encoded or changed by an editor.
// It knows no keys and no rules.
//
// All functions are pure and safe for concurrent use.
package text
