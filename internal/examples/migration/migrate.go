package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/sleep"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

const (
	linkName = "migration"
	// maxListed is how many topics the output names in one place.
	maxListed = 10
	// reportEvery is the time between two lines of progress.
	reportEvery = 5 * time.Second
	// Topics that are created at once share their requests. Each comparison needs a connection.
	createdAtOnce, comparedAtOnce = 250, 4
)

// migration does what an operator does: create a link and mirror topics, wait for their lags, promote, and compare.
type migration struct {
	request *link.CreateRequest
	topics  []string
	// quiet is how long the source of a topic must not have grown before the promotion.
	patience, quiet time.Duration
	out             io.Writer

	server *server
	link   store.Link // with its secrets
	// skipped are the topics that were not named, and that the user may not read.
	skipped []string
	// copySpeed is the average of the copy in bytes a second, once all topics are promoted.
	copySpeed float64
}

// run migrates from the cluster of the request, or from that at bootstrap unless it is empty.
func (m *migration) run(ctx context.Context, bootstrap string, logger *slog.Logger) (err error) {
	if m.server, err = newServer("destination", logger); err != nil {
		return err
	}
	ctx, end := context.WithCancel(ctx)
	ended := make(chan error)
	go func() { ended <- m.server.run(ctx) }()
	defer func() {
		end()
		err = errors.Join(err, <-ended)
	}()

	if bootstrap != "" {
		m.request.Configs = slices.DeleteFunc(m.request.Configs, func(c link.Config) bool { return c.Name == "bootstrap.servers" })
		m.request.Configs = append(m.request.Configs, link.NewCreateRequest("bootstrap.servers", bootstrap).Configs...)
	}
	if err := m.createLink(ctx); err != nil {
		return err
	}
	if err := m.createMirrors(ctx); err != nil {
		return err
	}
	if err := m.promoteAll(ctx); err != nil {
		return err
	}
	if err := m.compareAll(ctx); err != nil {
		return err
	}

	if len(m.skipped) > 0 {
		fmt.Fprintf(m.out, "All readable topics are promoted and equal; skipped: %s.\n", listOf(m.skipped, ", "))
	} else {
		fmt.Fprintln(m.out, "All topics are promoted and equal.")
	}
	return nil
}

func (m *migration) createLink(ctx context.Context) (err error) {
	if !slices.ContainsFunc(m.request.Configs, func(c link.Config) bool { return c.Name == "topic.config.sync.ms" }) { // or configs are most of the idle traffic
		m.request.Configs = append(m.request.Configs, link.NewCreateRequest("topic.config.sync.ms", "60000").Configs...)
	}
	m.link = store.Link{Configs: m.request.Configs}
	source, err := m.server.sources.Cluster(&m.link)
	if err != nil {
		return err
	}
	if m.request.SourceClusterID, err = source.ID(ctx); err != nil {
		return err
	}
	_, err = m.server.links.CreateLink(ctx, linkName, m.request, nil)
	return err
}

// mirrorName returns the name of the mirror topic of a source topic.
func (m *migration) mirrorName(source string) string {
	return m.link.Value("cluster.link.prefix") + source
}

// createMirrors mirrors the named topics, or else all that the user may read.
func (m *migration) createMirrors(ctx context.Context) error {
	names, areNamed := m.topics, len(m.topics) > 0
	if !areNamed {
		all, err := m.server.sources.SourceTopics(ctx, &m.link)
		if err != nil {
			return err
		}
		names = slices.DeleteFunc(all, func(name string) bool { return strings.HasPrefix(name, "_") })
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	fmt.Fprintf(m.out, "Mirroring from the cluster %s. A topic is promoted when its lag is 0, and its source has not grown for %v.\n",
		m.request.SourceClusterID, m.quiet)

	m.topics = nil
	var failures []string
	for i, err := range m.forEach(ctx, "Created", names, createdAtOnce, m.createMirror) {
		switch {
		case err == nil:
			m.topics = append(m.topics, names[i])
		case errors.Is(err, errUnreadable) && !areNamed:
			m.skipped = append(m.skipped, names[i])
		case errors.Is(err, context.Canceled), err == errGivenUp: // another topic has the cause
		default:
			failures = append(failures, fmt.Sprintf("topic %s: %v", names[i], err))
		}
	}

	switch {
	case ctx.Err() != nil:
		return errors.New("interrupted; nothing is promoted")
	case len(failures) > 0:
		return errors.New(listOf(failures, "\n"))
	case len(m.topics) == 0:
		return errors.New("the source has no topic that this user may read")
	case len(m.skipped) > 0:
		fmt.Fprintf(m.out, "Skipped, because the link's user lacks the right READ: %s.\n", listOf(m.skipped, ", "))
	}
	return nil
}

var errUnreadable = errors.New("the link's user lacks the right READ, or the source has no such topic")

// createMirror tries again while the source does not answer.
func (m *migration) createMirror(ctx context.Context, name string) error {
	request := &link.CreateMirrorRequest{SourceTopicName: name, MirrorTopicName: m.mirrorName(name)}
	for began := time.Now(); ; {
		_, failure := m.server.links.CreateMirror(ctx, linkName, request, nil)
		if failure == nil {
			return nil
		}

		// The error of the API does not tell these causes apart.
		source, err := m.sourceTopic(ctx, name)
		switch {
		case err == nil && !source.Exists:
			return errors.New("the source has no such topic")
		case err == nil && !source.Readable:
			return errUnreadable
		case !errors.Is(failure, store.ErrPeerUnreachable):
			return failure
		case time.Since(began) > m.patience:
			return fmt.Errorf("%w: %w", errGivenUp, cmp.Or(err, failure))
		}
		if err := sleep.For(ctx, time.Second); err != nil {
			return err
		}
	}
}

func (m *migration) sourceTopic(ctx context.Context, name string) (store.PeerTopic, error) {
	peer, err := m.server.Dial(ctx, m.link)
	if err != nil {
		return store.PeerTopic{}, err
	}
	return peer.PeerTopic(ctx, link.ID{}, name)
}

// errGivenUp ends the work on all topics, because each would wait as long.
var errGivenUp = errors.New("the source has not answered within -patience")

// forEach calls do for some topics at a time, and returns the errors in their order. If that takes long, it prints how
// many are done, after a verb.
func (m *migration) forEach(ctx context.Context, verb string, names []string, width int, do func(context.Context, string) error) []error {
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	report := time.NewTicker(reportEvery)
	defer report.Stop()

	errs, ended := make([]error, len(names)), make(chan struct{})
	for begun, done := 0, 0; done < len(names); {
		if i := begun; i < len(names) && begun-done < width {
			begun++
			go func() {
				defer func() { ended <- struct{}{} }()
				if errs[i] = context.Cause(ctx); errs[i] == nil {
					errs[i] = do(ctx, names[i])
				}
				if errors.Is(errs[i], errGivenUp) {
					giveUp(errGivenUp)
				}
			}()
			continue
		}

		select {
		case <-ended:
			done++
		case <-report.C:
			fmt.Fprintf(m.out, "%s %d of %d topics.\n", verb, done, len(names))
		}
	}
	return errs
}

// listOf joins the first items, and counts the others.
func listOf(items []string, separator string) string {
	if len(items) > maxListed {
		return fmt.Sprintf("%s%sand %d more", strings.Join(items[:maxListed], separator), separator, len(items)-maxListed)
	}
	return strings.Join(items, separator)
}
