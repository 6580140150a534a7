package doctor_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link/reader"
	"github.com/clusterlink-go/clusterlink/store/doctor"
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
