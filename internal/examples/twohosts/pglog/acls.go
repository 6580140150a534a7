package pglog

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/clusterlink-go/clusterlink/validate"
)

// ACLs returns all ACLs.
func (l *Log) ACLs(ctx context.Context) ([]validate.ACL, error) {
	return read(ctx, l, pgx.RowTo[validate.ACL], `select acl from pglog.acls where pglog.check_owner($1)`)
}

// AlterACLs adds ACLs, and removes others.
func (l *Log) AlterACLs(ctx context.Context, create, remove []validate.ACL) error {
	return l.change(ctx, `call pglog.alter_acls($1, $2, $3)`, create, remove)
}
