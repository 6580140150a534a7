package host

import (
	"errors"
	"testing"
	"time"
)

func TestBytesOfARequest(t *testing.T) {
	wide := readLimits{answerBytes: 50 << 20, partitionBytes: 50 << 20}
	for name, c := range map[string]struct {
		size              readSize
		config            readLimits
		partitions        int
		answer, partition int
	}{
		"the first request":                 {readSize{}, wide, 100, firstBytes, firstBytes},
		"the configs are lower":             {readSize{}, readLimits{answerBytes: 5000, partitionBytes: 2000}, 1, 5000, 2000},
		"one partition gets all":            {readSize{answerBytes: 90_000, entryBytes: 1}, wide, 1, 90_000, 90_000},
		"many share five answers":           {readSize{answerBytes: 90_000, entryBytes: 1}, wide, 100, 90_000, 4500},
		"a share has at least one entry":    {readSize{answerBytes: 90_000, entryBytes: 9000}, wide, 100, 90_000, 9000},
		"sizes are whole entries":           {readSize{answerBytes: 90_000, entryBytes: 4000}, wide, 50, 88_000, 8000},
		"an entry is larger than an answer": {readSize{answerBytes: 90_000, entryBytes: 90_001}, wide, 50, 90_000, 90_000},
	} {
		if answer, partition := c.size.limits(&c.config, c.partitions); answer != c.answer || partition != c.partition {
			t.Errorf("%s: the limits are %d and %d, want %d and %d", name, answer, partition, c.answer, c.partition)
		}
	}
}

// readOf returns a read that may wait for a second, and has brought entries of these sizes.
func readOf(took time.Duration, sizes ...int) *read {
	rd := &read{ReadRequest: ReadRequest{MaxWait: time.Second}, took: took}
	for _, size := range sizes {
		rd.answer.Chunks = append(rd.answer.Chunks, Chunk{Entries: []Entry{{Data: make([]byte, size)}}})
	}
	return rd
}

func throttled(rd *read) *read {
	rd.answer.Throttle = time.Millisecond
	return rd
}

func TestSizeFollowsTheAnswers(t *testing.T) {
	const asked, full, late = 160_000, 40_000, lateAnswer + time.Second
	config, now := readLimits{answerBytes: 400_000, partitionBytes: 400_000}, time.Now()
	failed := &read{err: errors.New("reset")}

	for name, c := range map[string]struct {
		size      readSize
		read      *read
		want      int
		isSuspect bool
	}{
		"quick and full":           {readSize{answerBytes: asked}, readOf(0, full/2, full/2), 2 * asked, false},
		"up to the config":         {readSize{answerBytes: 2 * asked}, readOf(0, 2*full), config.answerBytes, false},
		"quick and almost empty":   {readSize{answerBytes: asked}, readOf(0, full-1), asked, false},
		"up to a second's bytes":   {readSize{answerBytes: asked}, readOf(quickAnswer/5, full), 200_000, false},
		"quick only as a part":     {readSize{answerBytes: asked}, readOf(quickAnswer/2, full), asked, false},
		"not quick":                {readSize{answerBytes: asked}, readOf(quickAnswer, full), asked, false},
		"not yet late":             {readSize{answerBytes: asked}, readOf(late, full), asked, false},
		"not yet late, and empty":  {readSize{answerBytes: asked}, readOf(late), asked, false},
		"late and full":            {readSize{answerBytes: asked}, readOf(4*time.Second, asked), asked / 4, false},
		"late with a huge entry":   {readSize{answerBytes: asked}, readOf(4*time.Second, 4*asked), asked / 2, false},
		"down to the least size":   {readSize{answerBytes: asked}, readOf(time.Minute, full), leastBytes, false},
		"late and almost empty":    {readSize{answerBytes: asked}, readOf(late+1, full-1), asked, true},
		"failed":                   {readSize{answerBytes: asked}, failed, leastBytes, false},
		"failed at the least size": {readSize{answerBytes: leastBytes}, failed, leastBytes, true},
		"throttled":                {readSize{answerBytes: asked}, throttled(readOf(0, full)), asked / 2, false},
		"soon after a throttle":    {readSize{answerBytes: asked, throttledAt: now.Add(1 - quotaWindow)}, readOf(0, full), asked + asked/16, false},
		"then, and not quick":      {readSize{answerBytes: asked, throttledAt: now}, readOf(quickAnswer, full), asked, false},
		"then, and almost empty":   {readSize{answerBytes: asked, throttledAt: now}, readOf(0, 1), asked, false},
		"long after a throttle":    {readSize{answerBytes: asked, throttledAt: now.Add(-quotaWindow)}, readOf(0, full), 2 * asked, false},
	} {
		if isSuspect := c.size.adapt(c.read, &config, now); c.size.answerBytes != c.want || isSuspect != c.isSuspect {
			t.Errorf("%s: the next size is %d and the suspicion %v, want %d and %v", name, c.size.answerBytes, isSuspect, c.want, c.isSuspect)
		}
	}
}

func TestOnlyAWholeWindowOfEmptyThrottledAnswersIsSuspect(t *testing.T) {
	config, began := readLimits{answerBytes: firstBytes, partitionBytes: firstBytes}, time.Now()
	for name, c := range map[string]struct {
		between *read
		want    bool
	}{
		"all are refused":       {throttled(readOf(0)), true},
		"one brings a record":   {throttled(readOf(0, 1)), false},
		"one is merely without": {readOf(0), false},
	} {
		var s readSize
		if s.adapt(throttled(readOf(0)), &config, began) || s.adapt(c.between, &config, began.Add(quotaWindow)) {
			t.Errorf("%s: a partition is suspected within the window", name)
		}
		if got := s.adapt(throttled(readOf(0)), &config, began.Add(quotaWindow+1)); got != c.want {
			t.Errorf("%s: after the window the suspicion is %v", name, got)
		}
		if s.adapt(throttled(readOf(0)), &config, began.Add(quotaWindow+2)) {
			t.Errorf("%s: no new window has begun", name)
		}
	}
}
