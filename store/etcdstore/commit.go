package etcdstore

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

// Commit implements [kv.Backend]. If the answer is lost, it sends the transaction again, or
// asks whether it was applied; a transaction is never applied twice. The error matches
// [kv.ErrUnknownOutcome] only if it gets no answer to that either, see [Options].
func (s *Store) Commit(ctx context.Context, t kv.Txn) (kv.Revision, error) {
	if err := t.Check(maxOps); err != nil {
		return 0, err
	}
	if err := s.usable(ctx); err != nil {
		return 0, err
	}
	r := s.request(t)
	if len(t.Ops) == 0 {
		return s.check(ctx, r)
	}
	for {
		m, err := s.marker(ctx)
		if err != nil {
			return 0, err
		}
		rev, err := s.commitMarked(ctx, r, m)
		if errors.Is(err, errMarkerGone) { // nothing happened
			s.markers.expire(m.lease)
			continue
		}
		s.markers.release(m)
		if err == nil {
			s.crowds.committed(t.If)
		} else if lost := (*conflictError)(nil); errors.As(err, &lost) {
			// Ignore the error: the conflict is reported even if the wait is interrupted.
			_ = s.sleep(ctx, s.crowds.conflict(lost.condition.Key))
		}
		return rev, err
	}
}

// errMarkerGone: the lease of a marker expired, so the transaction was not applied.
var errMarkerGone = errors.New("etcdstore: marker expired")

// request is a transaction, translated for etcd.
type request struct {
	conditions []kv.Condition
	compare    []clientv3.Cmp
	then, look []clientv3.Op
}

func (s *Store) request(t kv.Txn) request {
	r := request{conditions: t.If}
	for _, c := range t.If {
		key := s.recordKey(c.Key)
		r.compare = append(r.compare, clientv3.Compare(clientv3.ModRevision(key), "=", int64(c.Revision)))
		r.look = append(r.look, clientv3.OpGet(key, clientv3.WithKeysOnly()))
	}
	for _, op := range t.Ops {
		key := s.recordKey(op.Key)
		if op.Delete {
			r.then = append(r.then, clientv3.OpDelete(key))
		} else {
			r.then = append(r.then, clientv3.OpPut(key, string(op.Value)))
		}
	}
	return r
}

// conflict returns the error for the condition that was not met. looks are the records that
// the transaction read instead of writing.
func (r request) conflict(looks []*etcdserverpb.ResponseOp) error {
	for i, c := range r.conditions {
		if i < len(looks) {
			if at := first(looks[i]).GetModRevision(); at != int64(c.Revision) {
				return &conflictError{c, at}
			}
		}
	}
	return kv.ErrConflict
}

// conflictError has a condition that was not met, and the actual revision.
type conflictError struct {
	condition kv.Condition
	at        int64
}

func (e *conflictError) Error() string {
	return fmt.Sprintf("%v: key %q is at revision %d, not %d", kv.ErrConflict, e.condition.Key, e.at, e.condition.Revision)
}

func (e *conflictError) Unwrap() error { return kv.ErrConflict }

// first returns the first record in a response, or nil.
func first(look *etcdserverpb.ResponseOp) *mvccpb.KeyValue {
	if kvs := look.GetResponseRange().GetKvs(); len(kvs) > 0 {
		return kvs[0]
	}
	return nil
}

// check commits a transaction that writes nothing. It can be sent any number of times.
func (s *Store) check(ctx context.Context, r request) (kv.Revision, error) {
	if len(r.look) == 0 { // without a read, a server answers from its own data, which may be old
		r.look = []clientv3.Op{clientv3.OpGet(s.recordKey(""))}
	}
	resp, err := ask(ctx, s, func(ctx context.Context) (*clientv3.TxnResponse, error) {
		return s.client.Txn(ctx).If(r.compare...).Else(r.look...).Commit()
	})
	if err != nil {
		return 0, err
	}
	if !resp.Succeeded {
		return 0, r.conflict(resp.Responses)
	}
	return kv.Revision(resp.Header.Revision), nil
}

// unknown returns the error for a transaction that may have been applied. It matches none of
// the errors which say that nothing was applied.
func unknown(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return fmt.Errorf("%w: %w", kv.ErrUnknownOutcome, ctx.Err())
	}
	return fmt.Errorf("%w: %v", kv.ErrUnknownOutcome, err)
}

// commitMarked sends a transaction until its outcome is known. If it can't be sent again, it
// asks for the outcome.
func (s *Store) commitMarked(ctx context.Context, r request, m *marker) (kv.Revision, error) {
	value := m.begin()
	then := append(r.then[:len(r.then):len(r.then)], m.put(value))
	compare := append(r.compare[:len(r.compare):len(r.compare)], clientv3.Cmp{})
	look := append(r.look[:len(r.look):len(r.look)], clientv3.OpGet(m.key))
	doubt := false // whether an earlier request may still be applied
	var last error
	a := s.fullAttempts()
	for a.made < s.maxAttempts {
		if last = s.usable(ctx); last != nil {
			break
		}
		if a.made > 0 {
			if last = s.pause(ctx, a.made); last != nil {
				break
			}
		}
		compare[len(compare)-1] = m.untouched()
		resp, err := attempt(ctx, a, func(ctx context.Context) (*clientv3.TxnResponse, error) {
			return s.client.Txn(ctx).If(compare...).Then(then...).Else(look...).Commit()
		})
		switch {
		case err == nil && resp.Succeeded:
			m.revision = resp.Header.Revision
			return kv.Revision(m.revision), nil
		case err == nil:
			now := first(resp.Responses[len(resp.Responses)-1])
			switch {
			case string(now.GetValue()) == value: // an earlier request was applied
				m.revision = now.GetModRevision()
				return kv.Revision(m.revision), nil
			case now.GetModRevision() == m.revision:
				last = r.conflict(resp.Responses)
			case now == nil && doubt:
				return 0, unknown(ctx, errMarkerGone)
			case now == nil:
				return 0, errMarkerGone
			default: // a late transaction of an earlier use wrote the marker; this one had no effect
				m.revision = now.GetModRevision()
				a.made--
				continue
			}
		case errors.Is(err, rpctypes.ErrNoSpace) && !doubt:
			return s.outcomeAtQuota(ctx, m, value, err)
		case certain(err):
			last = readError(err)
			if errors.Is(err, rpctypes.ErrLeaseNotFound) {
				last = errMarkerGone
			}
		default:
			last, doubt = err, true
			continue
		}
		break
	}
	if !doubt {
		return 0, last
	}
	rev, err := s.settle(ctx, m, value, last)
	return rev, a.explain(err)
}

// outcomeAtQuota finds out whether a transaction was applied that etcd has answered with cause, "database
// space exceeded". etcd applies the transactions that cross its quota, and rejects only later ones.
func (s *Store) outcomeAtQuota(ctx context.Context, m *marker, value string, cause error) (kv.Revision, error) {
	if s.patience < 0 {
		return 0, unknown(ctx, cause)
	}
	asking, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.patience)
	defer cancel()

	resp, err := repeat(asking, s.fullAttempts(), func(ctx context.Context) (*clientv3.GetResponse, error) {
		return s.client.Get(ctx, m.key)
	})
	switch {
	case err != nil:
		return 0, unknown(ctx, fmt.Errorf("%w, and then %w", cause, err))
	case len(resp.Kvs) == 0 && m.revision != 0:
		return 0, unknown(ctx, errMarkerGone)
	case len(resp.Kvs) == 0 || string(resp.Kvs[0].Value) != value:
		return 0, readError(cause)
	}
	m.revision = resp.Kvs[0].ModRevision
	return kv.Revision(m.revision), nil
}

// settle finds out whether a transaction was applied that may still be on its way to the
// server, and prevents that it is applied later. If it was not applied, settle returns cause.
func (s *Store) settle(ctx context.Context, m *marker, value string, cause error) (kv.Revision, error) {
	if s.patience < 0 {
		return 0, unknown(ctx, cause)
	}
	asking, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.patience)
	defer cancel()
	for a := s.fullAttempts(); ; {
		resp, err := attempt(asking, a, func(ctx context.Context) (*clientv3.TxnResponse, error) {
			return s.client.Txn(ctx).If(m.untouched()).Then(m.put(fence(value))).Else(clientv3.OpGet(m.key)).Commit()
		})
		switch {
		case err == nil && resp.Succeeded:
			m.revision = resp.Header.Revision
			return 0, notApplied(ctx, cause)
		case err == nil:
			now := first(resp.Responses[0])
			if now == nil {
				return 0, unknown(ctx, errMarkerGone)
			}
			m.revision = now.GetModRevision()
			switch string(now.GetValue()) {
			case value:
				return kv.Revision(m.revision), nil
			case fence(value):
				return 0, notApplied(ctx, cause)
			}
		case certain(err):
			return 0, unknown(ctx, fmt.Errorf("%w, and then %w", cause, err))
		default:
			if s.pause(asking, a.made) != nil {
				return 0, unknown(ctx, cause)
			}
		}
	}
}

// notApplied returns the error for a transaction that was not applied because of cause.
func notApplied(ctx context.Context, cause error) error {
	switch {
	case errors.Is(cause, kv.ErrConflict), errors.Is(cause, kv.ErrClosed):
		return cause
	case ctx.Err() != nil:
		return ctx.Err()
	}
	return fmt.Errorf("etcdstore: %w", cause)
}
