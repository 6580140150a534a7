package host

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/host/internal/scheduler"
	"github.com/clusterlink-go/clusterlink/store/internal/linktask"
)

// A mirror topic gets its configs before its first record: with the defaults of this cluster, retention could delete
// old records at once, and nothing would copy them again.

var (
	errNoSourceConfigs = fmt.Errorf("%w: the other cluster has returned no configs for the source topic", store.ErrNotYet)
	errNoMirrorConfigs = fmt.Errorf("%w: this cluster has returned no configs for the mirror topic", store.ErrNotYet)
)

// prepareConfigs is called before a Fetch or Drain. If that may have to create the topic, it gives the job the configs
// of the source. If those can't be read, it returns the error, or leaves that to [Job.CheckSource].
func (d *duty) prepareConfigs(ctx context.Context, job *Job) error {
	if d.mirror.TopicID != "" || !d.needsConfigs() {
		return nil
	}

	memory := &d.observed.tasks
	err := errNoMirrorConfigs
	source := memory.recentSource()
	if source == nil {
		memory.preparing.Store(true)
		err = d.syncFirst(ctx, job.attempt)
		memory.preparing.Store(false)
		source = memory.recentSource()
	}
	switch {
	case err == nil, ctx.Err() != nil:
		return err
	case errors.Is(err, errNoMirrorConfigs) && source != nil:
		job.Mirror.Configs = d.configsToCreate(source.TopicConfigs)
		return nil
	}

	// Only CheckSource can find that the source is missing or back, or that a topic without an id has records.
	job.lacksConfigs = err
	if errors.Is(err, errNoSourceConfigs) || d.mirror.SourceMissing {
		return nil
	}
	own, readErr := d.host.cluster.PeerTopic(ctx, d.mirror.LinkID, d.Topic)
	if readErr != nil || own.ID == "" && own.EndOffsets == nil {
		return errors.Join(err, readErr)
	}
	return nil
}

// checkConfigs is the part of [Job.CheckSource] that lets no topic get its first record without its configs.
func (j *Job) checkConfigs(ctx context.Context, mirror store.TopicInfo) error {
	switch d := j.duty; {
	case !d.needsConfigs():
		return nil
	case mirror.Exists && hasRecords(&mirror):
		d.observed.tasks.noteConfigured()
		return nil
	case j.lacksConfigs != nil, !mirror.Exists:
		return j.lacksConfigs
	default:
		return d.syncFirst(ctx, j.attempt)
	}
}

// hasRecords reports whether a log is known to have records.
func hasRecords(log *store.TopicInfo) bool {
	for p, end := range log.EndOffsets {
		if end > 0 && (p >= len(log.StartOffsets) || end > log.StartOffsets[p]) {
			return true
		}
	}
	return false
}

func (d *duty) needsConfigs() bool {
	return !d.observed.tasks.isConfigured() && d.hasTask(link.TaskTopicConfigsSync)
}

// syncFirst gives the mirror topic the configs of its source. If that topic does not exist, the error is
// errNoMirrorConfigs.
func (d *duty) syncFirst(ctx context.Context, a *scheduler.Attempt) error {
	syncs := &d.host.syncs
	syncs.mu.Lock()
	s := syncs.byLink[d.Link] // a stand-in has no sync of its own
	if s == nil || s.topics[d.Topic] == nil {
		syncs.mu.Unlock()
		return ErrOvertaken
	}
	it := &item{duty: s.topics[d.Topic], done: make(chan struct{})}
	s.first = append(s.first, it)
	syncs.mu.Unlock()

	s.tasks.Wake(s.prompt)
	err := s.await(ctx, a, it)
	if err == nil {
		d.observed.tasks.noteConfigured()
	}
	return err
}

// configsToCreate returns the configs of the request for the mirror topic as they would be after a sync.
func (d *duty) configsToCreate(source linktask.TopicConfigs) []link.Config {
	if d.host.opts.Tasks.ConfigsWithDefaults == nil {
		d.host.syncs.warnedOfDefaults.Do(func() {
			d.host.opts.Logger.Warn("a mirror topic does not get a retention that its source has from a broker's default; set Tasks.ConfigsWithDefaults", slog.String("topic", d.Topic))
		})
	}

	requested := d.mirror.Configs
	set := map[string]string{}
	for _, c := range requested {
		set[c.Name] = c.Value.Reveal()
	}
	changes := d.rules().Configs(source, linktask.TopicConfigs{Set: set})

	configs := slices.DeleteFunc(slices.Clone(requested), func(c link.Config) bool {
		_, changed := changes[c.Name]
		return changed
	})
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		if value := changes[name]; value != nil {
			configs = append(configs, link.NewConfig(name, *value))
		}
	}
	return configs
}

func (d *duty) rules() *linktask.Rules {
	if d.sync != nil {
		return d.sync.rules
	}
	return linktask.New(d.link, d.link.Prefix)
}
