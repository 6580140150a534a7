package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host"
)

// watched is what the command knows about a topic. Its offsets are sums over the partitions.
type watched struct {
	name   string // of the source topic
	mirror store.Mirror
	copied volume

	// end is that of the mirror topic. The ends of the source are the first and the last that were known.
	end, firstSourceEnd, sourceEnd int64
	isLagKnown                     bool
	// wasLagKnown is set once the ends of the source are known.
	wasLagKnown bool
	quiet       quietTime
	// printed has the texts that were printed about the topic.
	printed []string
}

// left returns about the number of records that are to be copied. Markers and gaps count too.
func (w *watched) left() int64 { return max(w.sourceEnd-w.end, 0) }

// isStill reports whether the source was seen not to grow for a time.
func (w *watched) isStill(period time.Duration) bool {
	return w.wasLagKnown && (period == 0 || w.quiet.lasted >= period && w.sourceEnd <= w.quiet.end)
}

// promotion is the state of promoteAll.
type promotion struct {
	*migration
	all   []*watched
	began time.Time
	// advancedAt is when the patience began anew.
	advancedAt time.Time
	// reasons counts the printed reasons of topics that are too many to be listed.
	reasons int

	// look is nil unless the source is being asked for its ends. lookedAt is when the last look has ended.
	look     *look
	lookedAt time.Time
	// uncounted is by how much the waits for answers have prolonged -quiet. It is added to the patience only when a topic
	// waits for nothing but -quiet, and so never for a backlog that stalls.
	uncounted time.Duration

	reportedAt time.Time
	reported   volume
}

// promoteAll watches the topics until all are promoted, or one can't be.
func (m *migration) promoteAll(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx) // ends the last look
	defer cancel()

	now := time.Now()
	p := &promotion{migration: m, began: now, advancedAt: now.Add(m.quiet), reportedAt: now}
	for _, name := range m.topics {
		p.all = append(p.all, &watched{name: name})
	}

	for waiting := slices.Clone(p.all); ; {
		p.measureQuiet(ctx, waiting)
		for _, w := range waiting {
			if err := p.step(ctx, w); err != nil && ctx.Err() == nil {
				return fmt.Errorf("topic %s: %w", w.name, err)
			}
		}
		waiting = slices.DeleteFunc(waiting, func(w *watched) bool { return w.mirror.Status == link.MirrorStopped })

		if len(waiting) == 0 || time.Since(p.reportedAt) >= reportEvery {
			p.report(waiting)
		}
		switch {
		case len(waiting) == 0:
			m.copySpeed = float64(p.reported.bytes) / time.Since(p.began).Seconds()
			return nil
		case time.Since(p.advancedAt) > m.patience:
			return p.notPromoted(ctx, fmt.Sprintf("the migration has not advanced for %v", m.patience), waiting)
		case sleep.For(ctx, 200*time.Millisecond) != nil:
			return p.notPromoted(ctx, "interrupted", waiting)
		}
	}
}

// step looks at a topic, and requests its promotion if that is due.
func (p *promotion) step(ctx context.Context, w *watched) error {
	before := *w
	if err := p.observe(ctx, w); err != nil {
		return err
	}
	p.printChange(w)

	// What a running producer adds is no advance: it could go on for ever.
	isBacklog := !before.wasLagKnown || before.end < w.firstSourceEnd || w.isStill(p.quiet)
	if w.copied != before.copied && isBacklog || w.mirror.Status == link.MirrorStopped {
		p.renewPatience(0)
	}

	switch {
	case w.mirror.Status == link.MirrorFailed:
		return fmt.Errorf("it has failed with %s", w.mirror.State.Error)
	case w.mirror.Copy.Loss != "":
		return fmt.Errorf("it is incomplete: %s", w.mirror.Copy.Loss)
	case w.mirror.Status == link.MirrorActive && w.isLagKnown && w.left() == 0 && p.isQuietNow(w):
		p.renewPatience(promotionTakes)
		requested, err := p.server.links.AlterMirror(ctx, linkName, w.mirror.Topic, link.Promote, nil)
		if requested.Copy.Losses != nil { // the comparison can't find these, and a stopped topic no longer tells them
			fmt.Fprintf(p.out, "%6.1fs  %-16s %s: the source removed records before they were copied\n", time.Since(p.began).Seconds(), w.name, link.LossPassed)
		}
		return err
	}
	return nil
}

// promotionTakes is about the least time of a promotion: the host waits for late writes of its tasks.
const promotionTakes = 5 * time.Second

// renewPatience lets the patience begin anew, after a time that is needed anyway.
func (p *promotion) renewPatience(after time.Duration) {
	if at := time.Now().Add(after); at.After(p.advancedAt) {
		p.advancedAt = at
	}
}

func (p *promotion) observe(ctx context.Context, w *watched) error {
	mirror, err := p.server.links.GetMirror(ctx, linkName, p.mirrorName(w.name))
	if err != nil {
		return err
	}
	lags, err := p.server.host.Monitor().Lags(ctx, mirror)
	if err != nil {
		return err
	}
	log, err := p.server.storage.Describe(ctx, mirror.Topic)
	if err != nil {
		return err
	}

	w.mirror, w.end = mirror, 0
	p.server.storage.with(mirror.Topic, func(t *topic) { w.copied = t.copied })
	for _, end := range log.EndOffsets {
		w.end += end
	}

	// Until the log has its first offsets, the lags don't count from its ends.
	isPlaced := func(l link.MirrorLag) bool {
		return l.Partition < log.Partitions && l.LastSourceFetchOffset >= log.StartOffsets[l.Partition]
	}
	w.isLagKnown = log.Exists && len(lags) == log.Partitions
	sourceEnd := int64(0)
	for _, l := range lags {
		w.isLagKnown = w.isLagKnown && (isPlaced(l) || w.wasLagKnown)
		sourceEnd += l.LastSourceFetchOffset + l.Lag
	}
	if !w.isLagKnown {
		return nil
	}

	sourceEnd = max(sourceEnd, w.end) // the lags are some seconds old
	if !w.wasLagKnown {
		w.firstSourceEnd = sourceEnd
	}
	w.sourceEnd, w.wasLagKnown = sourceEnd, true
	return nil
}

// reason returns what holds up a topic, or "".
func (p *promotion) reason(w *watched) string {
	if reason := cmp.Or(w.mirror.Reason.ErrorMessage, string(w.mirror.Reason.ErrorCode)); reason != "" {
		return reason
	}
	if w.mirror.Status == link.MirrorActive && w.quiet.isUnanswered {
		return "its source does not tell its ends; that time does not count as -quiet"
	}
	if w.mirror.Status == link.MirrorActive && w.sourceEnd > w.firstSourceEnd && !w.isStill(p.quiet) {
		return "its source is still growing; stop its producers"
	}
	return ""
}

// printChange prints each state of a topic once. Of many topics, it prints only the first reasons.
func (p *promotion) printChange(w *watched) {
	text, reason := string(w.mirror.Status), p.reason(w)
	switch {
	case reason != "":
		text += ": " + reason
	case w.mirror.Status == link.MirrorActive && w.isLagKnown && w.left() == 0:
		text += ", lag 0"
	}

	isShown := len(p.all) <= maxListed || reason != "" && p.reasons < maxListed
	if !isShown || slices.Contains(w.printed, text) {
		return
	}
	w.printed = append(w.printed, text)
	p.reasons++
	fmt.Fprintf(p.out, "%6.1fs  %-16s %s\n", time.Since(p.began).Seconds(), w.name, text)
}

// report prints one line for all topics. If nothing was copied since the last one, it adds the cause.
func (p *promotion) report(waiting []*watched) {
	var copied volume
	var left int64
	isLeftKnown := true
	for _, w := range p.all {
		copied.records, copied.bytes, left = copied.records+w.copied.records, copied.bytes+w.copied.bytes, left+w.left()
		isLeftKnown = isLeftKnown && (w.wasLagKnown || w.mirror.Status == link.MirrorStopped)
	}

	if len(waiting) == 0 { // the last line has the average
		p.reported, p.reportedAt = volume{}, p.began
	}
	speed := float64(copied.bytes-p.reported.bytes) / time.Since(p.reportedAt).Seconds()
	line := fmt.Sprintf("%d of %d topics promoted; %d records copied, %s at %s/s", len(p.all)-len(waiting), len(p.all), copied.records,
		bytesText(float64(copied.bytes)), bytesText(speed))
	switch {
	case !isLeftKnown:
		line += "; the rest is unknown"
	case left > 0 && speed > 0 && copied.records > 0: // an average, because a quota lets records through in bursts
		perRecord := time.Since(p.began).Seconds() / float64(copied.records)
		line += fmt.Sprintf("; %d left, about %v", left, time.Duration(max(perRecord*float64(left), 1))*time.Second)
	case left > 0:
		line += fmt.Sprintf("; %d left", left)
	}
	if causes := p.causes(waiting); speed == 0 && len(causes) > 0 {
		line += "; " + causes[0]
	}

	fmt.Fprintf(p.out, "%6.1fs  %s\n", time.Since(p.began).Seconds(), line)
	p.reported, p.reportedAt = copied, time.Now()
}

// causes returns the reasons of topics, and then the lines of the health check.
func (p *promotion) causes(waiting []*watched) (causes []string) {
	for _, w := range waiting {
		if reason := p.reason(w); reason != "" {
			causes = append(causes, w.name+": "+reason)
		}
	}
	if err := p.server.host.Monitor().Status().Err(); err != nil && len(waiting) > 0 {
		causes = append(causes, strings.Split(err.Error(), "\n")...)
	}
	return causes
}

func (p *promotion) notPromoted(ctx context.Context, why string, waiting []*watched) error {
	var names []string
	for _, w := range waiting {
		names = append(names, w.name)
	}
	text := why + "; not promoted: " + listOf(names, ", ")
	if causes := p.causes(waiting); len(causes) > 0 {
		text += "\n" + listOf(causes, "\n")
	}
	if err := p.tryRead(ctx, waiting[0]); err != nil && ctx.Err() == nil {
		text += fmt.Sprintf("\n%s: a trial read of its next records has failed: %v", waiting[0].name, err)
	}
	return errors.New(text)
}

// tryRead finds the cause of a stall that is too young for a reason in the API, which needs up to 30 seconds.
func (p *promotion) tryRead(ctx context.Context, w *watched) error {
	ctx, cancel := context.WithTimeout(ctx, min(p.patience, 5*time.Second))
	defer cancel()
	own, err := p.server.storage.Describe(ctx, w.mirror.Topic)
	if err != nil {
		return err
	}
	from, err := p.server.sources.Cluster(&p.link)
	if err != nil {
		return err
	}
	source, err := from.Describe(ctx, w.name, nil)
	if err := cmp.Or(err, source.LeaderErr); err != nil {
		return err
	}

	var next []kafkasource.Range
	for i, end := range source.StartOffsets {
		if i < own.Partitions { // the log may not have the partition yet
			end = max(end, own.EndOffsets[i])
		}
		next = append(next, kafkasource.Range{Partition: i, From: end, Until: min(end+1, source.EndOffsets[i])})
	}
	return from.ReadRanges(ctx, kafkasource.Everything, &source, next, func(kafkasource.Range, *host.Chunk) error { return nil })
}

func bytesText(bytes float64) string {
	switch {
	case bytes >= 1e9:
		return fmt.Sprintf("%.1f GB", bytes/1e9)
	case bytes >= 1e6:
		return fmt.Sprintf("%.1f MB", bytes/1e6)
	}
	return fmt.Sprintf("%.1f kB", bytes/1e3)
}
