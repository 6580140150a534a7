package pgstore

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/clusterlink-go/clusterlink/store/kv"
)

var _ kv.Leaser = (*Store)(nil)

// Grant implements [kv.Leaser] with a row whose end is a time of the server's clock.
func (s *Store) Grant(ctx context.Context, ttl time.Duration) (kv.Lease, error) {
	var id string
	err := s.call(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		id = rand.Text() // the lease of an earlier attempt is not used, and expires by itself
		_, err := s.write(ctx, conn, fmt.Sprintf(`insert into @schema.clusterlink_leases
			select '%s', ttl, clock_timestamp() + ttl from (select %d * interval '1 microsecond') l(ttl)`, id, ttl.Microseconds()+1))
		return err
	})
	if err != nil {
		return "", err
	}
	return kv.Lease(id), nil
}

// Renew implements [kv.Leaser].
func (s *Store) Renew(ctx context.Context, l kv.Lease) error {
	alive, err := s.onLease(ctx, l, `update @schema.clusterlink_leases set expires = clock_timestamp() + ttl`)
	if err == nil && !alive {
		return fmt.Errorf("%w: %q", kv.ErrExpired, l)
	}
	return err
}

// Alive implements [kv.Leaser].
func (s *Store) Alive(ctx context.Context, l kv.Lease) (bool, error) {
	return s.onLease(ctx, l, `select from @schema.clusterlink_leases`)
}

// onLease deletes a lease if its time is over, then runs a statement on its row, and reports whether that found it. So a
// lease that anybody saw expired stays so, even if a renewal is on its way or the clock is set back.
func (s *Store) onLease(ctx context.Context, l kv.Lease, statement string) (found bool, err error) {
	where := fmt.Sprintf(` where id = encode(decode('%x', 'hex'), 'escape')`, string(l)) // no text of l becomes SQL
	rows, err := s.callWrite(ctx, `delete from @schema.clusterlink_leases`+where+` and expires <= clock_timestamp();`+statement+where)
	return rows > 0, err
}
