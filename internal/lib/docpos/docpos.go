// Package docpos makes positions in documents, for the readers of other formats than the API's.
package docpos

import "github.com/clusterlink-go/clusterlink/link"

// At returns the offset of the byte with this index.
func At(index int) link.Offset { return link.Offset(index + 1) }
