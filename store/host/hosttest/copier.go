package hosttest

import (
	"context"
	"fmt"
	"time"

	"github.com/clusterlink-go/clusterlink/store/host"
)

// This file has what the kit does differently for a server that embeds a host.Copier.

// copying is a [Trimmer] that embeds a [host.Copier].
type copying interface {
	Trimmer

	Source() host.Source
}

// offersTimestamps returns an error unless both servers are a [Seeker], or have a Copier with a [host.TimedLog].
func offersTimestamps(ctx context.Context, p *pair) error {
	notSeeker := offers[Seeker](p, "Seeker")
	if notSeeker == nil || offers[copying](p, "") != nil {
		return notSeeker
	}

	if err := p.east.createTopic(ctx); err != nil {
		return err
	}
	request := host.DescribeRequest{Topics: []host.TopicQuery{{Name: p.east.name, Since: time.Now()}}}
	answer, err := p.east.server.(copying).Source().Describe(ctx, request)
	if described := answer.Topics[p.east.name]; err == nil && described.Exists && described.OffsetsSince == nil {
		return fmt.Errorf("%w host.TimedLog", errNotOffered)
	}
	return err
}
