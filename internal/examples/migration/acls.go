package main

import (
	"context"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

// ACLs and AlterACLs implement [host.ACLAdmin].
func (s *server) ACLs(ctx context.Context, remote *store.Link) (list []validate.ACL, _ error) {
	if remote != nil {
		return s.sources.ACLs(ctx, remote)
	}

	for acl := range s.acls.Range {
		list = append(list, acl.(validate.ACL))
	}
	return list, nil
}

func (s *server) AlterACLs(_ context.Context, create, remove []validate.ACL) error {
	for _, acl := range create {
		s.acls.Store(acl, true)
	}
	for _, acl := range remove {
		s.acls.Delete(acl)
	}
	return nil
}
