//go:build !linux

package pglog

import "github.com/jackc/pgx/v5/pgconn"

// limitSilence leaves it to the system when a silent connection ends.
func limitSilence(dial pgconn.DialFunc) pgconn.DialFunc { return dial }
