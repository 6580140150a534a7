package main

import (
	"context"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/clusterlink-go/clusterlink/internal/examples/kafkasource"
	"github.com/clusterlink-go/clusterlink/store"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// front answers for a server in Kafka's protocol, as far as package kafkasource needs it. So one server can be the
// source of another.
type front struct {
	*server
	clusterID string
	address   *net.TCPAddr
	cut       atomic.Bool // closes each connection at its next request
	names     sync.Map    // of topics, by id
}

func newFront(ctx context.Context, s *server, clusterID string) (*front, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { listener.Close() })

	f := &front{server: s, clusterID: clusterID, address: listener.Addr().(*net.TCPAddr)}
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go func() {
				defer conn.Close()
				for ctx.Err() == nil && f.serve(ctx, conn) == nil { // the client sees an error as a closed connection
				}
			}()
		}
	}()
	return f, nil
}

// serve answers one request.
func (f *front) serve(ctx context.Context, conn net.Conn) error {
	var size uint32
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return err
	}
	frame := make([]byte, size)
	if _, err := io.ReadFull(conn, frame); err != nil {
		return err
	}

	request := kmsg.RequestForKey(int16(binary.BigEndian.Uint16(frame)))
	request.SetVersion(int16(binary.BigEndian.Uint16(frame[2:])))
	body, header := frame[10+binary.BigEndian.Uint16(frame[8:]):], append(make([]byte, 4), frame[4:8]...)
	if request.IsFlexible() {
		body = body[1:]
		if request.Key() != kmsg.ApiVersions.Int16() {
			header = append(header, 0)
		}
	}
	if err := request.ReadFrom(body); err != nil {
		return err
	}

	response := request.ResponseKind()
	if err := f.answer(ctx, request, response); err != nil || f.cut.Load() {
		return net.ErrClosed
	}
	out := response.AppendTo(header)
	binary.BigEndian.PutUint32(out, uint32(len(out)-4))
	_, err := conn.Write(out)
	return err
}

func (f *front) answer(ctx context.Context, request kmsg.Request, response kmsg.Response) error {
	switch a := response.(type) {
	case *kmsg.ApiVersionsResponse:
		for key, version := range map[kmsg.Key]int16{
			kmsg.ApiVersions: 3, kmsg.Metadata: 12, kmsg.ListOffsets: 7, kmsg.OffsetForLeaderEpoch: 4, kmsg.Fetch: 13,
			kmsg.DescribeConfigs: 4, kmsg.FindCoordinator: 4, kmsg.ListGroups: 5, kmsg.OffsetFetch: 8, kmsg.DescribeACLs: 3,
			kmsg.DescribeShareGroupOffsets: 0,
		} {
			a.ApiKeys = append(a.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MaxVersion: version})
		}
	case *kmsg.MetadataResponse:
		return f.metadata(request.(*kmsg.MetadataRequest), a)
	case *kmsg.ListOffsetsResponse:
		for _, t := range request.(*kmsg.ListOffsetsRequest).Topics {
			a.Topics = append(a.Topics, f.listOffsets(t))
		}
	case *kmsg.OffsetForLeaderEpochResponse:
		for _, t := range request.(*kmsg.OffsetForLeaderEpochRequest).Topics {
			a.Topics = append(a.Topics, f.epochEnds(t))
		}
	case *kmsg.DescribeConfigsResponse:
		f.describeConfigs(request.(*kmsg.DescribeConfigsRequest), a)
	case *kmsg.FindCoordinatorResponse:
		f.findCoordinator(request.(*kmsg.FindCoordinatorRequest), a)
	case *kmsg.ListGroupsResponse:
		return f.listGroups(ctx, a)
	case *kmsg.OffsetFetchResponse:
		return f.fetchOffsets(ctx, request.(*kmsg.OffsetFetchRequest), a)
	case *kmsg.DescribeShareGroupOffsetsResponse:
		return f.shareOffsets(ctx, request.(*kmsg.DescribeShareGroupOffsetsRequest), a)
	case *kmsg.DescribeACLsResponse:
		return f.describeACLs(ctx, a)
	case *kmsg.FetchResponse:
		r := request.(*kmsg.FetchRequest)
		for end := time.Now().Add(time.Duration(r.MaxWaitMillis) * time.Millisecond); !f.fetch(r, a) && time.Now().Before(end); {
			time.Sleep(20 * time.Millisecond)
		}
	default:
		return fmt.Errorf("%T is not supported", request)
	}
	return nil
}

func (f *front) metadata(r *kmsg.MetadataRequest, a *kmsg.MetadataResponse) error {
	a.ClusterID, a.Brokers = &f.clusterID, []kmsg.MetadataResponseBroker{{Host: "127.0.0.1", Port: int32(f.address.Port)}}
	all := r.Topics == nil
	if all {
		for _, name := range f.storage.names() {
			r.Topics = append(r.Topics, kmsg.MetadataRequestTopic{Topic: &name})
		}
	}

	for _, asked := range r.Topics {
		id, d := "", kmsg.MetadataResponseTopic{Topic: asked.Topic}
		exists := f.storage.with(*asked.Topic, func(t *topic) {
			id = t.id
			for i, p := range t.partitions {
				d.Partitions = append(d.Partitions, kmsg.MetadataResponseTopicPartition{Partition: int32(i), LeaderEpoch: p.nextEpoch})
			}
		})
		if _, err := base64.RawURLEncoding.Decode(d.TopicID[:], []byte(id)); err != nil {
			return err
		}
		f.names.Store(d.TopicID, *asked.Topic)
		if !exists {
			d.ErrorCode = kerr.UnknownTopicOrPartition.Code
		}
		if exists || !all {
			a.Topics = append(a.Topics, d)
		}
	}
	return nil
}

// withPartition returns an error code.
func (f *front) withPartition(name string, p int32, read func(*topic, *partition) *kerr.Error) int16 {
	failure := kerr.UnknownTopicOrPartition
	f.storage.with(name, func(t *topic) {
		if int(p) < len(t.partitions) {
			failure = read(t, &t.partitions[p])
		}
	})
	if failure != nil {
		return failure.Code
	}
	return 0
}

func (f *front) listOffsets(r kmsg.ListOffsetsRequestTopic) kmsg.ListOffsetsResponseTopic {
	a := kmsg.ListOffsetsResponseTopic{Topic: r.Topic}
	for _, asked := range r.Partitions {
		d := kmsg.ListOffsetsResponseTopicPartition{Partition: asked.Partition}
		d.ErrorCode = f.withPartition(r.Topic, asked.Partition, func(_ *topic, p *partition) *kerr.Error {
			if asked.Timestamp < 0 {
				d.Offset = map[int64]int64{-1: p.end, -2: p.start}[asked.Timestamp]
				return nil
			}
			var err error
			if d.Offset, err = p.offsetAt(time.UnixMilli(asked.Timestamp)); err != nil {
				return kerr.CorruptMessage
			}
			if d.Offset == p.end {
				d.Offset = -1
			}
			return nil
		})
		a.Partitions = append(a.Partitions, d)
	}
	return a
}

func (f *front) epochEnds(r kmsg.OffsetForLeaderEpochRequestTopic) kmsg.OffsetForLeaderEpochResponseTopic {
	a := kmsg.OffsetForLeaderEpochResponseTopic{Topic: r.Topic}
	for _, asked := range r.Partitions {
		found := store.EpochEnd{Epoch: asked.LeaderEpoch}
		code := f.withPartition(r.Topic, asked.Partition, func(_ *topic, p *partition) *kerr.Error {
			found.End = p.end
			for _, e := range p.entries {
				if e.Epoch() > asked.LeaderEpoch {
					found.End = e.First()
					break
				}
				found.Epoch = e.Epoch()
			}
			return nil
		})
		a.Partitions = append(a.Partitions, kmsg.OffsetForLeaderEpochResponseTopicPartition{
			Partition: asked.Partition, ErrorCode: code, LeaderEpoch: found.Epoch, EndOffset: found.End,
		})
	}
	return a
}

func (f *front) describeConfigs(r *kmsg.DescribeConfigsRequest, a *kmsg.DescribeConfigsResponse) {
	for _, asked := range r.Resources {
		d := kmsg.DescribeConfigsResponseResource{ResourceType: asked.ResourceType, ResourceName: asked.ResourceName}
		d.ErrorCode = f.withPartition(asked.ResourceName, 0, func(t *topic, _ *partition) *kerr.Error {
			for name, value := range t.configs {
				d.Configs = append(d.Configs, kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: &value, Source: kmsg.ConfigSourceDynamicTopicConfig})
			}
			for name, value := range defaultConfigs {
				if _, set := t.configs[name]; !set {
					d.Configs = append(d.Configs, kmsg.DescribeConfigsResponseResourceConfig{Name: name, Value: &value, Source: kmsg.ConfigSourceDefaultConfig})
				}
			}
			return nil
		})
		a.Resources = append(a.Resources, d)
	}
}

// fetch reports whether the answer has a batch or an error.
func (f *front) fetch(r *kmsg.FetchRequest, a *kmsg.FetchResponse) bool {
	a.Topics = nil
	ready := false
	for _, t := range r.Topics {
		a.Topics = append(a.Topics, f.fetchTopic(t))
		for _, p := range a.Topics[len(a.Topics)-1].Partitions {
			ready = ready || p.ErrorCode != 0 || len(p.RecordBatches) > 0
		}
	}
	return ready
}

func (f *front) fetchTopic(r kmsg.FetchRequestTopic) kmsg.FetchResponseTopic {
	name, _ := f.names.Load(r.TopicID)
	a := kmsg.FetchResponseTopic{TopicID: r.TopicID}
	for _, asked := range r.Partitions {
		d := kmsg.FetchResponseTopicPartition{Partition: asked.Partition}
		d.ErrorCode = f.withPartition(fmt.Sprint(name), asked.Partition, func(t *topic, p *partition) *kerr.Error {
			switch {
			case t.id != base64.RawURLEncoding.EncodeToString(r.TopicID[:]):
				return kerr.UnknownTopicID
			case asked.CurrentLeaderEpoch >= 0 && asked.CurrentLeaderEpoch < p.nextEpoch:
				return kerr.FencedLeaderEpoch
			case asked.FetchOffset < p.start || asked.FetchOffset > p.end:
				return kerr.OffsetOutOfRange
			}
			batches, _ := p.read(asked.FetchOffset, kafkasource.Everything)
			for _, b := range batches {
				d.RecordBatches = append(d.RecordBatches, b...)
			}
			d.HighWatermark = p.end
			return nil
		})
		a.Partitions = append(a.Partitions, d)
	}
	return a
}
