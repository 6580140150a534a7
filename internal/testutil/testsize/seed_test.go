package testsize

import "github.com/clusterlink-go/clusterlink/internal/rapidseed"

func init() { rapidseed.Fix() }
