package postgres

import (
	"bytes"
	"fmt"
)

// Dump returns a dump of the database, which drops what it creates.
func (s *Server) Dump() ([]byte, error) {
	var log bytes.Buffer
	cmd := s.command("pg_dump", "--clean", "--if-exists", "--dbname", s.ConnString())
	cmd.Stderr = &log
	dump, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("pg_dump: %w\n%s", err, &log)
	}
	return dump, nil
}

// Load runs a result of Dump in one transaction, and again if the server ends that because of a deadlock.
func (s *Server) Load(dump []byte) error {
	for {
		cmd := s.command("psql", "-1", "-v", "ON_ERROR_STOP=1", "--no-psqlrc", "--quiet", "--file=-", "--dbname", s.ConnString())
		cmd.Stdin = bytes.NewReader(dump)
		switch out, err := cmd.CombinedOutput(); {
		case err == nil:
			return nil
		case !bytes.Contains(out, []byte("deadlock detected")):
			return fmt.Errorf("psql: %w\n%s", err, out)
		}
	}
}
