package progress

import "github.com/clusterlink-go/clusterlink/internal/testgc"

func init() { testgc.Relax() }
