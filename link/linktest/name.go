package linktest

import (
	"pgregory.net/rapid"

	"github.com/clusterlink-go/clusterlink/link"
)

// ID draws a valid link id. To fuzz, use [MakeFuzz].
func ID() *rapid.Generator[link.ID] {
	return rapid.Custom(func(t *rapid.T) link.ID {
		var id link.ID
		copy(id[:], rapid.SliceOfN(rapid.Byte(), len(id), len(id)).Draw(t, "bytes"))
		if id.IsZero() {
			id[0] = 1
		}
		return id
	})
}

// Name draws a link name: 1 to [link.MaxTopicLength] characters that Kafka allows in names. Most
// names are short. To fuzz, use [MakeFuzz].
func Name() *rapid.Generator[string] { return name(link.CheckName) }

// Topic draws a Kafka topic name. To fuzz, use [MakeFuzz].
func Topic() *rapid.Generator[string] { return name(link.CheckTopic) }

// ClusterID draws a cluster id in one of the two usual forms: "lkc-…", or 22 characters of
// base64url. To fuzz, use [MakeFuzz].
func ClusterID() *rapid.Generator[string] { return clusterIDIn("") }

// clusterIDIn draws the id of a cluster of a product, or of any.
func clusterIDIn(product link.Product) *rapid.Generator[string] {
	inCloud, elsewhere := rapid.StringMatching(`lkc-[a-z0-9]{5,6}`), rapid.Map(ID(), link.ID.String)
	switch product {
	case "":
		return rapid.OneOf(elsewhere, inCloud)
	case link.Cloud:
		return inCloud
	}
	return elsewhere
}

func name(check func(string) error) *rapid.Generator[string] {
	return rapid.OneOf(
		rapid.StringMatching(`[a-z][a-z0-9]{0,7}([._-][a-z0-9]{1,8}){0,2}`),
		rapid.StringMatching(`[a-zA-Z0-9._-]{1,40}`),
		rapid.StringOfN(rapid.SampledFrom([]rune("abcXYZ019._-")), link.MaxTopicLength, link.MaxTopicLength, link.MaxTopicLength),
	).Filter(func(s string) bool { return check(s) == nil })
}

// Mode draws one of the known link modes. To fuzz, use [MakeFuzz].
func Mode() *rapid.Generator[link.Mode] { return rapid.SampledFrom(link.Modes()) }

// ConnectionMode draws one of the known connection modes. To fuzz, use [MakeFuzz].
func ConnectionMode() *rapid.Generator[link.ConnectionMode] {
	return rapid.SampledFrom(link.ConnectionModes())
}
