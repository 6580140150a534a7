// Command linkctl checks cluster link definitions before they are applied, and shows
// the state machines, rules and config keys of this module.
package main

import "github.com/clusterlink-go/clusterlink/internal/linkctl/cli"

func main() { cli.Main() }
