package link

import "github.com/clusterlink-go/clusterlink/internal/lib/hidden"

// keySeam gives package internal/lib/keyinfo what this package knows about names that are not keys. A [Decoder] carries
// it, because that needs this knowledge itself, and adds no name to the API.
type keySeam struct{}

type seamField = hidden.Field[keySeam]

var _ seamField = Decoder{}.seamField // only keyinfo reads the field

func (keySeam) SuggestKey(name string) (string, bool) { return suggestKey(name) }
func (keySeam) NonLinkKey(name string) (string, bool) { return nonLinkKey(name) }
func (keySeam) Secretive(name string) bool            { return secretive(name) }
