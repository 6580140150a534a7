package kafkamirror_test

import (
	"slices"
	"testing"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/kafkamirror"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestACLRules(t *testing.T) {
	for _, test := range []struct {
		name, setting, value string
		want                 []link.Code
	}{
		{"semicolons in a principal", "acls.include", "TOPIC;orders;.*;READ;ALLOW;User:CN=shop;OU=sales", nil},
		{"every ACL as one of several rules", "acls.include", "TOPIC;orders|| .* ", nil},
		{"expression for an operation", "acls.include", "TOPIC;.*;.*;.*", []link.Code{"kafka-mirror-acl-rule"}},
		{"every ACL excluded", "acls.exclude", ".*", []link.Code{"kafka-mirror-blank-filter"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			var got []link.Code
			for _, f := range kafkamirror.Check(link.NewCreateRequest(test.setting, test.value), false) {
				if f.Key == test.setting {
					got = append(got, f.Code)
				}
			}
			if !slices.Equal(got, test.want) {
				t.Errorf("%q, want %q", got, test.want)
			}
		})
	}
}
