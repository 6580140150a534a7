// Command observe applies random operations to the library, and prints what a program can see of their results. The
// gate's job "differential" builds it with a released commit and with today's, and compares the outputs.
//
//	observe SEEDS
//
// Each line is a step in JSON. The operations depend only on the seed and on earlier results. Messages are omitted,
// since they are not promised. The program must compile with the released commits, so it uses their API.
// The build tag "at" with the commit's name replaces files that need a later one.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
)

// families are the kinds of scenarios, by name.
var families = map[string]func(*scenario){"store": playStore, "rules": playRules, "steps": playSteps, "compare": playCompare}

// step is a line of the output.
type step struct {
	// Scenario is the family and the seed.
	Scenario  string `json:"scenario"`
	Operation string `json:"operation"`
	// Input has the arguments of the operation.
	Input string `json:"input"`
	// Seen has the results, by path.
	Seen values `json:"seen"`
}

// scenario is one sequence of steps.
type scenario struct {
	*rand.Rand
	name string
	out  *json.Encoder
}

func main() {
	seeds, err := strconv.ParseUint(strings.Join(os.Args[1:], " "), 10, 64)
	if err != nil {
		log.Fatal("usage: observe SEEDS")
	}

	out := bufio.NewWriter(os.Stdout)
	for _, family := range slices.Sorted(maps.Keys(families)) {
		for seed := range seeds {
			families[family](&scenario{Rand: rand.New(rand.NewPCG(seed, 1)), name: fmt.Sprint(family, "/", seed), out: json.NewEncoder(out)})
		}
	}
	must(out.Flush())
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func (s *scenario) print(operation, input string, seen values) {
	must(s.out.Encode(step{Scenario: s.name, Operation: operation, Input: input, Seen: seen}))
}

// oneIn is true in one of n calls.
func (s *scenario) oneIn(n int) bool { return s.IntN(n) == 0 }

func pick[T any](s *scenario, list ...T) T { return list[s.IntN(len(list))] }
