package hosttest

import (
	"context"
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/store"
	"github.com/clusterlink-go/clusterlink/validate"
)

// similarACLs returns an ACL, and others that differ from it in one field each. As a filter it would select some.
func (p *pair) similarACLs() []validate.ACL {
	first := validate.ACL{
		ResourceType: "TOPIC", PatternType: "LITERAL", Name: "hosttest-acl", Principal: "User:" + p.plainName("user"), Host: "*", Operation: "READ", Permission: "ALLOW",
	}
	list := slices.Repeat([]validate.ACL{first}, 9)
	list[1].ResourceType = "GROUP"
	list[2].PatternType = "PREFIXED"
	list[3].Name += "2"
	list[4].Principal += "2"
	list[5].Host = "192.0.2.1"
	list[6].Operation = "WRITE"
	list[7].Permission = "DENY"
	list[8].Name = "*"
	return list
}

// unusualACLs returns ACLs with all other resource types and operations, and with awkward principals and hosts. A server
// may reject each.
func (p *pair) unusualACLs() (list []validate.ACL) {
	add := func(edit func(*validate.ACL)) {
		acl := p.similarACLs()[0]
		edit(&acl)
		list = append(list, acl)
	}

	for _, operation := range []string{"ALL", "CREATE", "DELETE", "ALTER", "DESCRIBE", "DESCRIBE_CONFIGS", "ALTER_CONFIGS"} {
		add(func(a *validate.ACL) { a.Operation = operation })
	}
	for _, on := range [][3]string{
		{"CLUSTER", "kafka-cluster", "CLUSTER_ACTION"},
		{"CLUSTER", "kafka-cluster", "IDEMPOTENT_WRITE"},
		{"DELEGATION_TOKEN", "hosttest-acl", "DESCRIBE"},
		{"TRANSACTIONAL_ID", "hosttest-acl", "WRITE"},
		{"TRANSACTIONAL_ID", "hosttest-acl", "TWO_PHASE_COMMIT"},
		{"USER", "User:hosttest", "CREATE_TOKENS"},
		{"USER", "User:hosttest", "DESCRIBE_TOKENS"},
	} {
		add(func(a *validate.ACL) { a.ResourceType, a.Name, a.Operation = on[0], on[1], on[2] })
	}
	for _, host := range []string{"2001:db8:0:0:0:0:0:1", "192.0.2.10"} {
		add(func(a *validate.ACL) { a.Host = host })
	}

	user := p.plainName("user")
	for _, principal := range []string{"User:CN=" + user + `,OU=a b,O=c\, d`, "User:" + user + "/host@EXAMPLE.COM", "User:arn:aws:iam::1:role/" + user, "Group:" + user} {
		add(func(a *validate.ACL) { a.Principal = principal })
	}
	add(func(a *validate.ACL) { a.Name, a.Principal = user, "User:*" })
	add(func(a *validate.ACL) { a.Name, a.Principal = user, "User:ANONYMOUS" })
	return list
}

func (s *side) altersACLs(create, remove []validate.ACL) step {
	return s.writes("AlterACLs", func(ctx context.Context) error {
		return tasksOf(s).ACLs.AlterACLs(ctx, slices.Clone(create), slices.Clone(remove))
	})
}

// findsACLs fails with the message unless a read has exactly these ACLs of the check. It may have one twice.
func (p *pair) findsACLs(r reader, message string, want []validate.ACL) step {
	admin := tasksOf(r.side).ACLs
	if admin == nil {
		return all()
	}
	return reads(r.side, message, want, func(ctx context.Context) ([]validate.ACL, error) {
		list, err := admin.ACLs(ctx, r.remote)
		own := map[validate.ACL]bool{}
		for _, acl := range list {
			if p.hasPlainName(acl.Principal) || p.hasPlainName(acl.Name) {
				own[acl] = true
			}
		}
		return slices.Collect(maps.Keys(own)), err
	})
}

func (t taskTopics) westHasACLs(message string, want []validate.ACL) step {
	return t.ofWest(func(r reader) step { return t.pair.findsACLs(r, message, want) })
}

func (t taskTopics) checkACLs(ctx context.Context) error {
	west, east := t.own.side, t.far.side
	has := func(message string, remote *store.Link, want []validate.ACL) step {
		return t.pair.findsACLs(reader{west, remote}, message, want)
	}

	similar := t.pair.similarACLs()
	steps := []step{
		west.altersACLs(similar[:5], nil),
		west.altersACLs(similar[5:], nil),
		has("AlterACLs does not create ACLs, or ACLs does not read this cluster", nil, similar),
	}
	if tasksOf(east).ACLs != nil {
		steps = append(steps, east.altersACLs(similar[:2], nil), has("ACLs does not read the cluster of remote", t.own.remote(), similar[:2]))
	}
	err := inOrder(ctx, append(steps,
		west.altersACLs(nil, similar[:1]),
		has("AlterACLs does not remove exactly the named ACL", nil, similar[1:]),
		west.altersACLs(similar[:1], similar[7:]),
		has("AlterACLs does not create and remove exactly the named ACLs", nil, similar[:7]),
		named("for an ACL that it has already created or removed", west.altersACLs(similar[:1], similar[7:])),
		west.altersACLs(similar[7:], similar[7:]),
		has("AlterACLs does not create first, and then remove", nil, similar[:7]),
	)...)
	if err != nil {
		return err
	}

	kept := similar[:7]
	for _, acl := range t.pair.unusualACLs() {
		if west.accepts(ctx, func(ctx context.Context) error { return tasksOf(west).ACLs.AlterACLs(ctx, []validate.ACL{acl}, nil) }) {
			kept = append(slices.Clip(kept), acl)
		}
	}
	steps = []step{t.westHasACLs("AlterACLs accepts an ACL, but ACLs does not return it", kept)}

	// Each is removed once while all others exist, which it may match as a filter.
	for i, acl := range kept {
		steps = append(steps,
			west.altersACLs(nil, kept[i:i+1]),
			has("AlterACLs does not remove exactly "+describeItem(acl), nil, slices.Concat(kept[:i], kept[i+1:])),
			west.altersACLs(kept[i:i+1], nil),
		)
	}
	return inOrder(ctx, append(steps, west.altersACLs(nil, kept), t.westHasACLs("AlterACLs does not remove the last ACLs", nil))...)
}
