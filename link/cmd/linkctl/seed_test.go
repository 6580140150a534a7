package main

import "github.com/clusterlink-go/clusterlink/internal/rapidseed"

func init() { rapidseed.Fix() }
