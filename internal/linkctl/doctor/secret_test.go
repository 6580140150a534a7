package doctor_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/reader"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestFindingsHideASecretThatIsUsedAsAName(t *testing.T) {
	const secret = "Zq8xWv7Kp3Lm9Rt2Yb6Nc4Hd1Fg5Js0AeUi+oPzXqWkVmTnBrC/yDhElGaSfJu3w"
	for name, definition := range map[string]string{
		"a topic":   strings.Replace(orders("lkc-west", "ACTIVE"), "orders", secret, 1),
		"a cluster": orders(secret, "ACTIVE"),
	} {
		t.Run(name, func(t *testing.T) {
			l, files := ordersOnWest(t, "ACTIVE"), []*reader.File{reader.ReadFile("x.tf", []byte(definition), reader.Terraform)}
			_, findings := doctor.Plan(l, files, "", nil)
			if said := fmt.Sprint(findings, doctor.PlanScript(l, files, "", nil)); strings.Contains(said, secret[:8]) || !strings.Contains(said, "[redacted]") {
				t.Errorf("want the secret hidden in\n%s", said)
			}
		})
	}
}

func TestFindingsNameATopicWithALongName(t *testing.T) {
	const name = "CustomerOrderFulfillmentNotificationEventsV2"
	l := ordersOnWest(t, "FAILED")
	l.Mirrors[0].MirrorTopicName = name
	if _, findings := doctor.Plan(l, nil, fsm.GoalWritable, nil); !strings.Contains(fmt.Sprint(findings), name) {
		t.Errorf("no finding names the topic: %v", findings)
	}
}

func TestMessagesHideLongWordsOfBase64ButNoTopics(t *testing.T) {
	const (
		key      = "exampZq8Xv+Lk0ZpR7tYw2BcD5fGh9Jm/N4sUe6AiO1lKx3VbC8zQw7ErT0yUi2P"
		plainKey = "exampZq8XvALk0ZpR7tYw2BcD5fGh9JmBN4sUe6AiO1lKx3VbC8zQw7ErT0yUi2P"
		topic    = "CustomerOrderFulfillmentNotificationEventsV2"
		unlisted = "SupplierInvoiceReconciliationNotificationsV3"
	)
	for name, c := range map[string]struct{ message, want string }{
		"a value":             {"Invalid value " + key + " for configuration bootstrap.servers", "Invalid value [redacted] for configuration bootstrap.servers"},
		"letters and digits":  {"no login for " + plainKey + " or " + key, "no login for [redacted] or [redacted]"},
		"a key as a topic":    {"Topic '" + key + "' does not exist.", "Topic '[redacted]' does not exist."},
		"a key as a group":    {"group " + plainKey + " is active", "group [redacted] is active"},
		"a listed topic":      {"can't read " + topic + "-0 as " + plainKey, "can't read " + topic + "-0 as [redacted]"},
		"topics of a message": {"no right for topics: [a, " + unlisted + "]", "no right for topics: [a, " + unlisted + "]"},
		"line breaks":         {"it failed\r\n::error::it\u2028failed", "it failed ::error::it failed"},
	} {
		t.Run(name, func(t *testing.T) {
			l := ordersOnWest(t, "PENDING_STOPPED")
			l.Mirrors[0].MirrorTopicName = topic
			l.Mirrors[0].TransitionErrors = []link.LinkTaskError{{ErrorCode: link.TaskConsumerGroupInUse, ErrorMessage: c.message}}
			l.Links[0].LinkError, l.Links[0].LinkErrorMessage = link.LinkTimeout, c.message
			l.Errors = []link.ErrorBody{{Message: c.message}}

			findings := doctor.Examine(l)
			if said := fmt.Sprint(findings); strings.Count(said, c.want) != 3 || strings.Contains(said, "Lk0ZpR7") {
				t.Errorf("want %q three times in %s", c.want, said)
			}
		})
	}
}
