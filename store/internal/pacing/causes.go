package pacing

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"sync"
	"time"
	"unicode"
)

const (
	// sameCausePause is the least time between two warnings with one subject and cause.
	sameCausePause = 15 * time.Minute
	// A subject may have causeBurst warnings at once, and then one in each causePause. That is 20 in an hour, even if
	// no two errors have the same text.
	causeBurst = 6
	causePause = 4 * time.Minute
)

// Cause is what the errors of one trouble have in common.
type Cause string

// wordWithDigit matches numbers and most ids, such as ports, offsets, hashes and UUIDs.
var wordWithDigit = regexp.MustCompile(`[\w-]*\d[\w-]*`)

// CauseOf returns the text of an error without the name of its topic, which may be empty, and without numbers and ids.
func CauseOf(err error, topic string) Cause {
	text := fmt.Sprint(err) // it survives a panic of the method Error
	return Cause(wordWithDigit.ReplaceAllString(withoutWord(text, topic), ""))
}

// withoutWord removes a word from a text, except where it is a part of a longer one.
func withoutWord(text, word string) string {
	if word == "" {
		return text
	}

	parts := strings.Split(text, word)
	for i, before := range parts[:len(parts)-1] {
		after := parts[i+1]
		followsLetter := strings.TrimRightFunc(before, unicode.IsLetter) != before
		if followsLetter || strings.TrimLeftFunc(after, unicode.IsLetter) != after {
			parts[i] += word
		}
	}
	return strings.Join(parts, "")
}

// Causes limits the warnings about troubles that can last for hours, or concern thousands of topics. Unlike [Warnings],
// it lets a new cause pass at once. The zero value is ready, and is safe for concurrent use.
type Causes[Subject comparable] struct {
	mu        sync.Mutex
	bySubject map[Subject]*warned
	pruned    time.Time
}

// warned has the recent warnings of a subject.
type warned struct {
	at map[Cause]time.Time
	// rested is when the subject may have a whole burst again.
	rested time.Time
}

// Allow reports whether the subject may have a warning with this cause, and if so counts it.
func (c *Causes[Subject]) Allow(subject Subject, cause Cause, now time.Time) bool {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.bySubject == nil {
		c.bySubject = map[Subject]*warned{}
	}
	c.prune(now)
	w := c.bySubject[subject]
	if w == nil {
		w = &warned{at: map[Cause]time.Time{}}
		c.bySubject[subject] = w
	}

	debt := max(w.rested.Sub(now), 0) + causePause
	if now.Sub(w.at[cause]) < sameCausePause || debt > causeBurst*causePause {
		return false
	}
	w.at[cause] = now
	w.rested = now.Add(debt)
	return true
}

// NoteRecovery makes each cause of the subject count as new, so that a trouble that comes back has a warning again.
func (c *Causes[Subject]) NoteRecovery(subject Subject) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if w := c.bySubject[subject]; w != nil {
		clear(w.at)
	}
}

// prune forgets the warnings that no longer limit others, unless it has done so lately.
func (c *Causes[Subject]) prune(now time.Time) {
	if now.Sub(c.pruned) < sameCausePause {
		return
	}

	c.pruned = now
	for subject, w := range c.bySubject {
		maps.DeleteFunc(w.at, func(_ Cause, at time.Time) bool { return now.Sub(at) >= sameCausePause })
		if len(w.at) == 0 && now.After(w.rested) {
			delete(c.bySubject, subject)
		}
	}
}
