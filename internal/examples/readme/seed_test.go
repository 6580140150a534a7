package readme_test

import "github.com/clusterlink-go/clusterlink/internal/rapidseed"

func init() { rapidseed.Fix() }
