package servertest

import "github.com/clusterlink-go/clusterlink/internal/rapidseed"

func init() { rapidseed.Fix() }
