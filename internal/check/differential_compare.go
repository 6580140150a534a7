package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

// changesFile lists the differences that the observer may show, and describes its own format.
const changesFile = "internal/check/released/changes.txt"

// change is an entry of changesFile.
type change struct {
	reason string
	// patterns match the differences that belong to it.
	patterns []*regexp.Regexp
	// corrected means that the states may differ afterwards, so the rest of the scenario can't be compared.
	corrected bool
	// seen counts the steps in which it occurred.
	seen int
}

var changeLine = regexp.MustCompile(`^@([\w,]+) (addition|answer|corrected): (\S.*)`)

// readChanges returns the changes since a commit.
func readChanges(file, commit string) ([]*change, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}

	var list []*change
	var last *change
	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimRight(line, "\r")
		switch m := changeLine.FindStringSubmatch(line); {
		case line == "" || line[0] == '#':
		case m != nil:
			applies, err := namesCommit(m[1], commit, releasedCommits)
			if err != nil {
				return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
			}
			last = &change{reason: m[3], corrected: m[2] == "corrected"}
			if applies {
				list = append(list, last)
			}
		case line[0] == '\t' && last != nil:
			pattern, err := regexp.Compile("^(?:" + line[1:] + ")$")
			if err != nil {
				return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
			}
			last.patterns = append(last.patterns, pattern)
		default:
			return nil, fmt.Errorf("%s:%d: want @COMMIT addition|answer|corrected: reason, and below it a tab and a pattern", file, i+1)
		}
	}
	return list, nil
}

// observation is a line of the observer's output.
type observation struct {
	Scenario, Operation, Input string
	Seen                       map[string]string
}

// scenarios reads the observer's output one scenario at a time.
type scenarios struct {
	decoder *json.Decoder
	// ahead is the first step of the next scenario.
	ahead []observation
}

// next returns the steps of the next scenario, and none at the end.
func (s *scenarios) next() ([]observation, error) {
	steps := s.ahead
	s.ahead = nil
	for {
		var step observation
		err := s.decoder.Decode(&step)
		switch {
		case errors.Is(err, io.EOF):
			return steps, nil
		case err != nil:
			return nil, err
		case len(steps) > 0 && step.Scenario != steps[0].Scenario:
			s.ahead = []observation{step}
			return steps, nil
		}
		steps = append(steps, step)
	}
}

// comparison compares the outputs of two observers.
type comparison struct {
	changes []*change
	// compared and all count the steps of the released commit.
	compared, all int
	// unlisted has an example of each kind of difference that is not a listed change.
	unlisted map[string]string
}

func (c *comparison) run(beforeOutput, todayOutput io.Reader) error {
	c.unlisted = map[string]string{}
	before, today := scenarios{decoder: json.NewDecoder(beforeOutput)}, scenarios{decoder: json.NewDecoder(todayOutput)}
	for {
		old, err := before.next()
		if len(old) == 0 {
			return err
		}

		// Today's observer has more kinds of scenarios.
		var now []observation
		for len(now) == 0 || now[0].Scenario != old[0].Scenario {
			now, err = today.next()
			if len(now) == 0 {
				return cmp.Or(err, fmt.Errorf("today's output lacks the scenario %s", old[0].Scenario))
			}
		}
		c.compareScenario(old, now)
	}
}

// compareScenario compares steps until the states may differ.
func (c *comparison) compareScenario(old, now []observation) {
	c.all += len(old)
	for i := range max(len(old), len(now)) {
		c.compared++
		if !c.compareStep(i, stepAt(old, i), stepAt(now, i)) {
			return
		}
	}
}

func stepAt(steps []observation, i int) observation {
	if i < len(steps) {
		return steps[i]
	}
	return observation{Scenario: steps[0].Scenario, Operation: "end"}
}

// compareStep reports whether the following steps can be compared.
func (c *comparison) compareStep(i int, old, now observation) bool {
	var unlisted []string
	found := map[*change]bool{}
	for _, difference := range differencesOf(old, now) {
		if k := slices.IndexFunc(c.changes, func(c *change) bool { return c.matches(difference) }); k >= 0 {
			found[c.changes[k]] = true
		} else {
			unlisted = append(unlisted, difference)
		}
	}

	corrected := false
	for change := range found {
		change.seen++
		corrected = corrected || change.corrected
	}
	if len(unlisted) > 0 && !corrected {
		kind := digits.ReplaceAllString(unlisted[0], "")
		example := fmt.Sprintf("%s, step %d: %s\n\t%s", old.Scenario, i+1, old.Input, strings.Join(unlisted[:min(len(unlisted), 8)], "\n\t"))
		c.unlisted[kind] = cmp.Or(c.unlisted[kind], example)
	}
	return len(unlisted) == 0 && !corrected
}

var digits = regexp.MustCompile(`\d+`)

func (c *change) matches(difference string) bool {
	return slices.ContainsFunc(c.patterns, func(p *regexp.Regexp) bool { return p.MatchString(difference) })
}

// differencesOf returns lines of the form "OPERATION PATH: OLD -> NEW", sorted. A value that is missing is "-".
func differencesOf(old, now observation) []string {
	if old.Operation != now.Operation || old.Input != now.Input {
		return []string{fmt.Sprintf("%s: is now %s %s", old.Operation, now.Operation, now.Input)}
	}

	var lines []string
	for path, was := range old.Seen {
		is, ok := now.Seen[path]
		if !ok {
			is = "-"
		}
		if is != was {
			lines = append(lines, fmt.Sprintf("%s %s: %s -> %s", old.Operation, path, was, is))
		}
	}
	for path, is := range now.Seen {
		if _, ok := old.Seen[path]; !ok {
			lines = append(lines, fmt.Sprintf("%s %s: - -> %s", old.Operation, path, is))
		}
	}
	slices.Sort(lines)
	return lines
}

// err returns the differences that are not listed, and the listed changes that did not occur.
func (c *comparison) err() error {
	var errs []error
	for _, kind := range slices.Sorted(maps.Keys(c.unlisted)) {
		errs = append(errs, errors.New(c.unlisted[kind]))
	}
	for _, change := range c.changes {
		if change.seen == 0 {
			errs = append(errs, fmt.Errorf("listed, but not seen: %s", change.reason))
		}
	}
	if c.compared*2 <= c.all {
		errs = append(errs, fmt.Errorf("only %d of %d steps could be compared", c.compared, c.all))
	}
	return errors.Join(errs...)
}

func (c *comparison) summary() string {
	return fmt.Sprintf("%d of %d steps compared, %d listed changes", c.compared, c.all, len(c.changes))
}
