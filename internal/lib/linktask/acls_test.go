package linktask

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/validate"
)

// allows decides as Kafka's StandardAuthorizer does.
func allows(acls map[validate.ACL]bool, user, topic string) (allowed bool) {
	for a := range acls {
		named := a.Name == "*" || a.Name == topic || a.PatternType == "PREFIXED" && strings.HasPrefix(topic, a.Name)
		if !named || a.Principal != user && a.Principal != "User:*" {
			continue
		}
		if a.Permission == "DENY" {
			return false
		}
		allowed = true
	}
	return allowed
}

func TestWhichChangesWipeACLs(t *testing.T) {
	acl := func(permission, user, topic string) validate.ACL {
		return validate.ACL{ResourceType: "TOPIC", PatternType: "LITERAL", Name: topic, Principal: "User:" + user, Host: "*", Operation: "READ", Permission: permission}
	}
	ann, bob, eve, other := acl("ALLOW", "ann", "a"), acl("ALLOW", "bob", "a"), acl("DENY", "eve", "a"), acl("ALLOW", "ann", "b")
	rules := New(configs{"acl.filters": `{"aclFilters":[{"resourceFilter":{"resourceType":"topic","patternType":"literal","name":"a"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`}.values(), "")
	for name, c := range map[string]struct {
		local, source []validate.ACL
		wipes         bool
	}{
		"a grant":                      {[]validate.ACL{ann}, []validate.ACL{ann, bob}, false},
		"one of two is revoked":        {[]validate.ACL{ann, bob}, []validate.ACL{bob}, false},
		"an unselected one is revoked": {[]validate.ACL{ann, other}, []validate.ACL{ann}, false},
		"the last one is revoked":      {[]validate.ACL{ann, other}, []validate.ACL{other}, true},
		"the last one is replaced":     {[]validate.ACL{ann}, []validate.ACL{bob}, true},
		"a DENY is removed":            {[]validate.ACL{ann, eve}, []validate.ACL{ann}, true},
	} {
		if got := rules.WipesACLs(c.source, c.local); got != c.wipes {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestSyncACLsGrantsNothingNew(t *testing.T) {
	var all []validate.ACL
	for _, resource := range [][2]string{{"LITERAL", "*"}, {"LITERAL", "ab"}, {"LITERAL", "b"}, {"PREFIXED", "a"}} {
		for _, user := range []string{"User:*", "User:ann", "User:bob"} {
			for _, permission := range []string{"ALLOW", "DENY"} {
				all = append(all, validate.ACL{ResourceType: "TOPIC", PatternType: resource[0], Name: resource[1], Principal: user, Host: "*", Operation: "READ", Permission: permission})
			}
		}
	}
	rules := New(configs{"acl.filters": `{"aclFilters":[{"resourceFilter":{"resourceType":"any","patternType":"any"},"accessFilter":{"operation":"any","permissionType":"any"}}]}`}.values(), "")
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(n int) (acls []validate.ACL) {
		for range random.IntN(n) {
			acls = append(acls, all[random.IntN(len(all))])
		}
		return acls
	}

	for range 2000 {
		source, local, bad := draw(6), draw(6), draw(10)
		now := setOf(local)
		rules.SyncACLs(source, local, func(step ACLStep) (failed []validate.ACL) {
			for _, a := range step.ACLs {
				switch {
				case slices.Contains(bad, a):
					failed = append(failed, a)
				case step.Remove:
					delete(now, a)
				default:
					now[a] = true
				}

				for _, user := range []string{"User:ann", "User:bob", "User:eve"} {
					for _, topic := range []string{"a", "ab", "b", "c"} {
						if allows(now, user, topic) && !allows(setOf(source), user, topic) && !allows(setOf(local), user, topic) {
							t.Fatalf("%s may read %s\nsource %v\nlocal %v\nbad %v\nnow %v", user, topic, source, local, bad, now)
						}
					}
				}
			}
			return failed
		})

		for a := range now {
			if a.Permission == "ALLOW" && !slices.Contains(source, a) && !slices.Contains(bad, a) {
				t.Fatalf("%v is not revoked\nsource %v\nlocal %v\nbad %v", a, source, local, bad)
			}
		}
		if len(bad) == 0 && !maps.Equal(now, setOf(source)) {
			t.Fatalf("got %v, want %v", now, source)
		}
	}
}
