package link

import (
	"strings"
	"testing"
)

func TestSecretive(t *testing.T) {
	for name, want := range map[string]bool{
		"": false, "short": false, "hostname": false, "sourceClusterId": false, "linkMode": false, "owner.team": false, "sasl.passwort": false,
		"boostrap.servers": false, "sasl.password": false, "log.cleanup.policy": false, "X-Request-Id": false,
		"MIIEvQIBADANBgkqhkiG9w0BAQEFAASC": true, "Ab1+cdefgh": true, "aGVsbG8gd29ybGQ=": true, "Hunter22": true,
		"hunter2hunter2hunter2": true, "a-Zq81kdJx0": true, "abcdefghijklmnopqrs": true,
	} {
		if got := Secretive(name); got != want {
			t.Errorf("Secretive(%q) = %v", name, got)
		}
	}
	for _, k := range Keys() {
		if Secretive(k.Name) && !strings.HasSuffix(k.Name, "<key>") {
			t.Errorf("%s is hidden", k.Name)
		}
	}
}
