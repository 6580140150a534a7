package soundness

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/clusterlink-go/clusterlink/internal/lib/phrase"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Races returns the valid values of [Race]'s parameter what: things that only one link can
// have.
func Races() []string { return []string{"name", "prefix", "topic"} }

// Race lets many goroutines create links with the same name or prefix, or mirrors of the same
// topic under four links, all at once. It returns how many succeed. The others must fail because
// the thing exists already; Race returns any other error. Several processes can take part in one
// race if each has its own who; then only one goroutine of all processes must succeed.
func Race(ctx context.Context, b kv.Backend, what, who string, many int) (won int, err error) {
	c, err := Open(b)
	if err != nil {
		return 0, err
	}
	const links = 4
	for i := 0; what == "topic" && i < links; i++ {
		if _, err := CreateLink(ctx, c, fmt.Sprint("topic-", i)); err != nil && !errors.Is(err, store.ErrLinkExists) {
			return 0, err
		}
	}
	errs := make([]error, many)
	start := make(chan struct{})
	var wg sync.WaitGroup
	for i := range many {
		wg.Go(func() {
			<-start
			switch what {
			case "name":
				_, errs[i] = CreateLink(ctx, c, "one-name")
			case "prefix":
				_, errs[i] = CreateLink(ctx, c, fmt.Sprintf("prefix-%s-%d", who, i), "cluster.link.prefix", "one.")
			default:
				_, errs[i] = c.CreateMirror(ctx, fmt.Sprint("topic-", i%links), &link.CreateMirrorRequest{SourceTopicName: "one-topic"}, nil)
			}
		})
	}
	close(start)
	wg.Wait()
	for i, err := range errs {
		if err == nil {
			won++
		} else if taken(what, err) {
			errs[i] = nil
		}
	}
	return won, errors.Join(errs...)
}

func taken(what string, err error) bool {
	want := map[string]error{"name": store.ErrLinkExists, "prefix": store.ErrPrefixExists, "topic": store.ErrTopicExists}[what]
	answer := store.APIError(err, link.Edition{})
	return want != nil && errors.Is(err, want) && answer.Status >= 400 && answer.Status < 500 &&
		strings.Contains(answer.Body.Message, phrase.AlreadyExists)
}
