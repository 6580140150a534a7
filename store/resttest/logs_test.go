package resttest_test

import "testing"

func TestControlsOfLogs(t *testing.T) {
	c := newClient(t, nil)
	const at = "?cluster=east&topic=T"
	control := func(path string) { t.Helper(); c.expect(200, "{}", "POST", "/control/"+path, "") }
	c.expect(201, "", "POST", "/kafka/v3/clusters/east/topics", `{"topic_name":"T","partitions_count":2,"configs":[{"name":"cleanup.policy","value":"compact,delete"}]}`)
	c.expect(400, "send POST /control/kafka-logs first", "POST", "/control/append"+at, "")

	control("kafka-logs")
	control("append" + at + "&n=4")
	control("append" + at + "&n=3&key=K")
	control("append" + at + "&key=L&tombstone=true&transaction=X")
	control("transaction?cluster=east&id=X")
	control("append" + at + "&transaction=Y")
	control("transaction?cluster=east&id=Y&commit=false")
	control("append" + at + "&n=5&transaction=Z")
	control("unclean-election" + at + "&end=13")
	control("delete-records" + at + "&before=2")
	control("leader" + at + "&partition=1&present=false")
	control("append" + at + "&key=K")
	c.expect(200, "east/T: clean-log (3 records removed)", "POST", "/control/step", "")
	c.expect(200, `{"partitions":[{"partition":0,"start_offset":2,"stable_offset":11,"end_offset":14,"has_leader":true,"spans":[`+
		`{"from":2,"to":4,"kind":"data"},{"from":4,"to":6,"kind":"gap"},{"from":6,"to":7,"kind":"data","key":"K"},`+
		`{"from":7,"to":8,"kind":"tombstone","key":"L","transaction":"X"},{"from":8,"to":9,"kind":"commit","transaction":"X"},`+
		`{"from":9,"to":10,"kind":"gap"},{"from":10,"to":11,"kind":"abort","transaction":"Y"},`+
		`{"from":11,"to":13,"kind":"data","transaction":"Z"},{"from":13,"to":14,"kind":"data","key":"K"}]},`+
		`{"partition":1,"start_offset":0,"stable_offset":0,"end_offset":0,"has_leader":false,"spans":[]}]}`, "GET", "/control/logs"+at, "")
	c.expect(200, `"topic_name":"T","records":7,`, "GET", "/control/state", "")

	for want, path := range map[string]string{
		`partition is \"x\"`:                 "append" + at + "&partition=x",
		`the partitions 0 to 1, not 2`:       "append" + at + "&partition=2",
		`no leader for partition 1`:          "append" + at + "&partition=1",
		`a tombstone needs a key`:            "append" + at + "&tombstone=true",
		`before is \"all\"`:                  "delete-records" + at + "&before=all",
		`offset 15 is out of range`:          "delete-records" + at + "&before=15",
		`offset 1 is out of range`:           "unclean-election" + at + "&end=1",
		`parameter \"present\" is missing`:   "leader" + at,
		`there is no open transaction \"X\"`: "transaction?cluster=east&id=X",
	} {
		c.expect(400, want, "POST", "/control/"+path, "")
	}
	c.expect(400, `no topic \"U\"`, "GET", "/control/logs?cluster=east&topic=U", "")

	control("reset")
	c.expect(400, "logs are off", "POST", "/control/transaction?cluster=east&id=Z", "")
}
