package hostcall

import "context"

// Probe is told of the checks that a data plane makes with a context. Package hosttest uses it to see the order of
// checks and appends, and to hold or end a call between them.
type Probe interface {
	// ChecksSource is called when Job.CheckSource begins.
	ChecksSource(SourceCheck)
	// ChecksDuty is called when Job.Check or Gate.AdmitDuty begins, so before each change of the log.
	ChecksDuty()
}

// SourceCheck is what Job.CheckSource has got.
type SourceCheck struct {
	SourceEnds, MirrorEnds []int64
	HasEpochs              bool
	// IsOfCopier is set if the caller is the library's own data plane.
	IsOfCopier bool
}

type probeKey struct{}

// WithProbe returns a context that has a probe.
func WithProbe(ctx context.Context, p Probe) context.Context {
	return context.WithValue(ctx, probeKey{}, p)
}

// ProbeOf returns the probe of a context, nil if it has none.
func ProbeOf(ctx context.Context) Probe {
	p, _ := ctx.Value(probeKey{}).(Probe)
	return p
}
