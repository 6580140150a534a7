package controlplane

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/fsm/work"
)

// Transport calls [Server.Serve] on the other cluster, for example by an HTTP POST. Yours needs a timeout, and must
// authenticate both clusters (P1).
type Transport func(ctx context.Context, path string, request []byte) (answer []byte, err error)

const (
	viewPath     = "/view"
	messagePath  = "/message"
	fetchPath    = "/fetch"
	metadataPath = "/metadata"
)

// Peer implements work.Peer.
type Peer struct {
	broker    *Broker
	transport Transport
}

type viewRequest struct {
	Link, Topic string
	IDs         IDs // of the asking cluster's log
}

func (p *Peer) View(ctx context.Context, linkName, topic string) (fsm.PeerView, error) {
	var view fsm.PeerView
	err := p.transport.call(ctx, viewPath, viewRequest{linkName, topic, p.broker.ids(topic)}, &view)
	return view, err
}

func (p *Peer) Send(ctx context.Context, m work.Message) error {
	return p.transport.call(ctx, messagePath, m, &struct{}{})
}

// Serve answers a call of the other cluster's [Transport].
func (s *Server) Serve(ctx context.Context, path string, request []byte) ([]byte, error) {
	switch path {
	case viewPath:
		return serve(request, func(r viewRequest) (fsm.PeerView, error) { return s.serveView(ctx, r) })
	case messagePath:
		return serve(request, func(m work.Message) (struct{}, error) { return struct{}{}, s.Worker.Receive(ctx, m) })
	case fetchPath:
		return serve(request, s.Broker.serveFetch)
	case metadataPath:
		return serve(request, s.Broker.serveMetadata)
	}
	return nil, fmt.Errorf("the path %q is unknown", path)
}

// serveView answers View on the other cluster (P4, P5).
func (s *Server) serveView(ctx context.Context, r viewRequest) (fsm.PeerView, error) {
	ids := s.Broker.ids(r.Topic)
	view, err := s.Worker.View(ctx, r.Link, r.Topic, s.Broker.isReadable(r.Link, r.Topic), ids.isRelatedTo(r.IDs))
	if s.Broker.ids(r.Topic) != ids { // the row may be that of another log
		return fsm.PeerView{}, fmt.Errorf("the log of topic %q has just changed", r.Topic)
	}
	return view, err
}

func (transport Transport) call(ctx context.Context, path string, request, answer any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	if body, err = transport(ctx, path, body); err != nil {
		return fmt.Errorf("%s on the other cluster: %w", path, err)
	}
	return json.Unmarshal(body, answer)
}

func serve[Request, Answer any](body []byte, handle func(Request) (Answer, error)) ([]byte, error) {
	var request Request
	if err := json.Unmarshal(body, &request); err != nil {
		return nil, err
	}
	answer, err := handle(request)
	if err != nil {
		return nil, err
	}
	return json.Marshal(answer)
}
