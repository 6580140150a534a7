package postgres

import (
	"errors"
	"fmt"
)

// NewStandby copies a running server, and starts the copy as its streaming standby with the same settings. Its name for
// synchronous_standby_names is "standby". The caller must call Close.
func (s *Server) NewStandby() (*Server, error) {
	standby := &Server{programs: s.programs, settings: s.settings}
	var err error
	if standby.dir, standby.account, err = makeDirectory(); err != nil {
		return nil, err
	}

	backup := standby.command("pg_basebackup", "--pgdata", standby.DataDir(), "--dbname", s.ConnString()+" application_name=standby",
		"--write-recovery-conf", "--checkpoint=fast", "--no-sync")
	if out, err := backup.CombinedOutput(); err != nil {
		return nil, errors.Join(fmt.Errorf("pg_basebackup: %w\n%s", err, out), standby.Close())
	}
	if err := standby.Start(); err != nil {
		return nil, errors.Join(err, standby.Close())
	}
	return standby, nil
}
