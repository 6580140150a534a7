package host

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/internal/hostcall"
)

// This file tells package hosttest when a data plane calls [Job.CheckSource], [Job.Check] or [Gate.AdmitDuty], so that
// the kit can find one that omits them. The kit puts a hook for that into the context. The hook is called a probe, but
// has nothing to do with the probe of a link. Other contexts have none, so these calls do nothing in production.

func (j *Job) probeSourceCheck(ctx context.Context, source, mirror *store.TopicInfo) {
	if p := hostcall.ProbeOf(ctx); p != nil {
		p.ChecksSource(hostcall.SourceCheck{
			SourceEnds: source.EndOffsets, MirrorEnds: mirror.EndOffsets, HasEpochs: source.Epochs != nil,
			IsOfCopier: j.copierCall().copier != nil,
		})
	}
}

func probeDutyCheck(ctx context.Context) {
	if p := hostcall.ProbeOf(ctx); p != nil {
		p.ChecksDuty()
	}
}
