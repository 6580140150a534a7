package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"
)

// retentionPeriod is the pause between two rounds of retention.
const retentionPeriod = 10 * time.Second

// applyRetention removes old records until ctx is done.
func (b *broker) applyRetention(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(retentionPeriod):
		}

		if err := b.expireAll(ctx, time.Now()); err != nil && ctx.Err() == nil {
			slog.Warn("old records are not removed", "error", err)
		}
	}
}

func (b *broker) expireAll(ctx context.Context, now time.Time) error {
	topics, errs := b.log.Topics(ctx)
	for _, topic := range topics {
		if err := b.expire(ctx, topic, now); err != nil {
			errs = errors.Join(errs, fmt.Errorf("topic %q: %w", topic, err))
		}
	}
	return errs
}

// expire applies retention.ms to a topic, as far as the Copier allows it. It decides inside Expire, because a restore
// can give the same offsets to newer records.
func (b *broker) expire(ctx context.Context, topic string, now time.Time) error {
	return b.Expire(ctx, topic, func() error {
		info, err := b.log.Describe(ctx, topic)
		if err != nil || !info.Exists || info.Retention.Millis < 0 {
			return err
		}
		starts, err := b.log.OffsetsAt(ctx, topic, now.Add(-time.Duration(info.Retention.Millis)*time.Millisecond))
		if err != nil {
			return err
		}

		for partition, start := range starts {
			if start == info.StartOffsets[partition] {
				continue
			}
			if err := b.log.Trim(ctx, topic, partition, start); err != nil {
				return err
			}
		}
		return nil
	})
}
