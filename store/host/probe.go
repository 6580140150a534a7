package host

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

// This file tells package hosttest which checks a data plane makes. Only the contexts of hosttest have a hostcall
// probe, so these calls do nothing in production.

func (j *Job) probeSourceCheck(ctx context.Context, source, mirror *store.TopicInfo) {
	if p := hostcall.ProbeOf(ctx); p != nil {
		p.ChecksSource(hostcall.SourceCheck{
			SourceEnds: source.EndOffsets, MirrorEnds: mirror.EndOffsets, HasEpochs: source.Epochs != nil,
			IsOfCopier: j.checks.lastCopierCall().copier != nil,
		})
	}
}

func probeDutyCheck(ctx context.Context) {
	if p := hostcall.ProbeOf(ctx); p != nil {
		p.ChecksDuty()
	}
}
