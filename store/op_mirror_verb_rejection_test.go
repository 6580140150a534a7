package store_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/lib/codes"
	"github.com/clusterlink-go/clusterlink/internal/testutil/fake"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

func TestARejectedReversalNamesAnotherLinkOnlyIfThatIsTheCause(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*fake.Peer)
		want bool
	}{
		"another link's topic": {func(p *fake.Peer) { p.Topic.OtherLink = true }, true},
		"this link's topic":    {func(p *fake.Peer) { p.Topic.Status = link.MirrorPaused }, false},
		"a prefix comes first": {func(p *fake.Peer) { p.Topic.OtherLink, p.LinkHalf.Prefix = true, "p" }, false},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeActive()
			c.edit(&s.peer)
			message := refusal(t, second(s.alter(link.ReverseAndStart))).Message
			wantValue(t, "it tells to delete that link", strings.Contains(message, "delete that link"), c.want)
		})
	}
}

func TestOnlyTheExpectedClusterCanDenyTheOtherHalf(t *testing.T) {
	for name, c := range map[string]struct {
		id      string
		halfErr error
		want    link.Code
	}{
		"no half":                         {"b", store.ErrLinkNotFound, codes.NotBidirectional},
		"another half":                    {"b", nil, codes.NotBidirectional},
		"no half at another cluster":      {"c", store.ErrLinkNotFound, codes.PeerUnreachable},
		"another half at another cluster": {"c", nil, codes.PeerUnreachable},
	} {
		runScripted(t, name, func(t *testing.T, s *scripted) {
			s.makeActive()
			*s.peer.ID, s.peer.HalfErr, s.peer.LinkHalf.ID = c.id, c.halfErr, link.ID{2}
			_, err := s.alter(link.ReverseAndStart)
			if rejected, ok := errors.AsType[*fsm.TransitionError](err); !ok || rejected.Code != c.want {
				t.Errorf("got %v, want the code %s", err, c.want)
			}
		})
	}
}

func TestAVerbThatItsStatusDecidesNeedsNoPeer(t *testing.T) {
	for verb, want := range map[link.Verb]error{link.Failover: nil, link.Resume: nil, link.ReverseAndStart: fsm.ErrRejected} {
		runScripted(t, string(verb), func(t *testing.T, s *scripted) {
			s.makePaused()
			s.restart(func(o *store.Options) {
				o.Dialer = dialFunc(func(store.Link) (store.Peer, error) {
					t.Error("the verb connects to the other cluster")
					return nil, errNoRoute
				})
			})
			wantErrorIs(t, second(s.alter(verb)), want)
		})
	}
}
