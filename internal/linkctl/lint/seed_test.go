package lint

import "github.com/clusterlink-go/clusterlink/internal/rapidseed"

func init() { rapidseed.Fix() }
