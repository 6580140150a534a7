package validate_test

import (
	"fmt"

	"github.com/clusterlink-go/clusterlink/validate"
)

// A filter selects the names that match an INCLUDE and no EXCLUDE.
func ExampleParseFilterSet() {
	show := func(value string) {
		filter, err := validate.ParseFilterSet("auto.create.mirror.topics.filters", value)
		if err != nil {
			fmt.Println(err)
			return
		}
		fmt.Println(filter.Selects("orders"), filter.Selects("shop.carts"), filter.Selects("test.orders"))
	}

	// Some names: orders, and all that begin with "shop.".
	show(`{"topicFilters":[
		{"name":"orders", "patternType":"LITERAL",  "filterType":"INCLUDE"},
		{"name":"shop.",  "patternType":"PREFIXED", "filterType":"INCLUDE"}]}`)

	// All but some.
	show(`{"topicFilters":[
		{"name":"*",     "patternType":"LITERAL",  "filterType":"INCLUDE"},
		{"name":"shop.", "patternType":"PREFIXED", "filterType":"EXCLUDE"}]}`)

	// An EXCLUDE wins, even over a later INCLUDE of the exact name.
	show(`{"topicFilters":[
		{"name":"orders",     "patternType":"LITERAL",  "filterType":"INCLUDE"},
		{"name":"shop.",      "patternType":"PREFIXED", "filterType":"EXCLUDE"},
		{"name":"shop.carts", "patternType":"LITERAL",  "filterType":"INCLUDE"}]}`)
	// Output:
	// true true false
	// true false true
	// true false false
}
