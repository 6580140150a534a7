package etcdstore

import clientv3 "go.etcd.io/etcd/client/v3"

// OpenPatient is [Open] for a store whose first attempts, too, wait for the whole Options.AttemptTimeout.
func OpenPatient(client *clientv3.Client, opts *Options) (*Store, error) {
	s, err := Open(client, opts)
	if err == nil {
		s.leastWait = s.attemptTimeout
	}
	return s, err
}
