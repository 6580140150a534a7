package host

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

// This file tells package hosttest of the checks that a data plane makes. Only its contexts have a probe.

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
