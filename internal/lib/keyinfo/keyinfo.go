// Package keyinfo explains names that are not config keys, and writes the reference of those that are.
package keyinfo

import (
	"github.com/clusterlink-go/clusterlink/internal/lib/hidden"
	"github.com/clusterlink-go/clusterlink/link"
)

// Suggest returns the key that was probably meant by a name. It returns false for a key.
func Suggest(name string) (key string, ok bool) { return hidden.Of(new(link.Decoder)).SuggestKey(name) }

// NonLink returns why a name that belongs elsewhere, such as a consumer's config, is no key of a link.
func NonLink(name string) (reason string, ok bool) {
	return hidden.Of(new(link.Decoder)).NonLinkKey(name)
}

// Secretive reports whether a name that is not a key may be a secret, such as a line of a private key.
func Secretive(name string) bool { return hidden.Of(new(link.Decoder)).Secretive(name) }
