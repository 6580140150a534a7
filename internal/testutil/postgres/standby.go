package postgres

// NewStandby copies a running server, and starts the copy as its streaming standby with the same settings. Its name for
// synchronous_standby_names is "standby". The caller must call Close.
func (s *Server) NewStandby() (*Server, error) {
	return create(s.programs, s.settings, "pg_basebackup", "--dbname", s.ConnString()+" application_name=standby",
		"--write-recovery-conf", "--checkpoint=fast", "--no-sync")
}
