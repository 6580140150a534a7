package cli

import (
	"strings"
	"testing"
)

func TestExplainListsTheRightsOfALink(t *testing.T) {
	text := errorText("AUTHORIZATION_ERROR")
	for _, want := range []string{"READ on TOPIC", "DESCRIBE_CONFIGS on TOPIC", "DESCRIBE on GROUP", "DESCRIBE on CLUSTER", "the group is not listed"} {
		if !strings.Contains(text, want) {
			t.Errorf("the text lacks %q:\n%s", want, text)
		}
	}
	if text := errorText("BROKER_AUTHORIZATION_ERROR"); strings.Contains(text, "READ on TOPIC") {
		t.Errorf("the rights of a link are not those of brokers:\n%s", text)
	}
}
