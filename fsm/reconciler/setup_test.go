package reconciler

import "github.com/clusterlink-go/clusterlink/internal/testutil"

func init() { testutil.Setup() }
