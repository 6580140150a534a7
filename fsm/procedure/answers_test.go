package procedure_test

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/link"
)

func TestAnOddCountIsNoConsent(t *testing.T) {
	const count, total = `"messages_truncated":\d+`, `"messages_truncated":\d+,"partition_level_truncation_data":\[`
	for name, c := range map[string]struct {
		pattern, by  string
		code         link.Code
		endsByItself bool
	}{
		"null":                     {count, `"messages_truncated":null`, "loss-unknown", false},
		"absent":                   {count, `"other":0`, "loss-unknown", false},
		"negative":                 {count, `"messages_truncated":-1`, "loss-unknown", false},
		"too large to add":         {count, `"messages_truncated":9223372036854775807`, "loss-unknown", false},
		"a negative part":          {total, `"messages_truncated":1,"partition_level_truncation_data":[{"messages_truncated":-2},`, "loss-unknown", false},
		"a partition is omitted":   {total + `\{.*?\},`, `"partition_level_truncation_data":[`, "loss-unknown", false},
		"a total below a part":     {total, `"messages_truncated":0,"partition_level_truncation_data":[{"messages_truncated":1001},`, "loses-records", false},
		"a code without a message": {`"error_code":null`, `"error_code":50003`, "no-answer", true},
		"a message without a code": {`"error_message":null`, `"error_message":"no"`, "rejected", false},
		"another topic":            {`t0"`, `x"`, "no-answer", true},
		"HTML":                     {`(?s).+`, `<html>`, "no-answer", true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 1)
			r.outage(east)
			r.replace("validate_only", c.pattern, c.by)
			r.begin(specOf(procedure.Failback, west))
			r.must(r.p.AcceptLoss("t0", 1000))
			r.wantWait(c.code, c.endsByItself)
		})
	}
}

func TestTheCountsOfPartitionsReplaceTheTotal(t *testing.T) {
	r := newRig(t, 1)
	r.outage(east)
	r.replace("validate_only", `"messages_truncated":\d+,"partition_level`, `"messages_truncated":null,"partition_level`)
	r.begin(specOf(procedure.Failback, west))
	r.wantWait("loses-records", false)
	if r.waits[0].Loss != 1 {
		t.Errorf("the loss is %d, want 1", r.waits[0].Loss)
	}
	r.finish()
}

func TestAnOddListingStopsNothing(t *testing.T) {
	for name, c := range map[string]struct {
		pattern, by  string
		code         link.Code
		endsByItself bool
	}{
		"a lag of null":          {`"lag":\d+`, `"lag":null`, "lag-unknown", true},
		"a lag of -1":            {`"lag":\d+`, `"lag":-1`, "lag-unknown", true},
		"lags of null":           {`"mirror_lags":\[[^\]]*\]`, `"mirror_lags":null`, "lag-unknown", true},
		"a partition is omitted": {`"num_partitions":2`, `"num_partitions":3`, "lag-unknown", true},
		"a high lag":             {`"lag":\d+`, `"lag":10001`, "lag", true},
		"an unknown status":      {`"mirror_status":"ACTIVE"`, `"mirror_status":"MOVING"`, "unknown-state", false},
		"no data":                {`"data"`, `"items"`, "no-answer", true},
		"no name":                {`"mirror_topic_name"`, `"name"`, "no-answer", true},
		"an empty object":        {`(?s).+`, `{}`, "no-answer", true},
		"a foreign page":         {`"next":null`, `"next":"https://example.com/other?page=2"`, "rejected", false},
		"a loop of pages":        {`"next":null`, `"next":"?page=2"`, "rejected", false},
		"another link":           {`"cluster_link_id":"`, `"cluster_link_id":"x`, "outdated", false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, 1)
			r.begin(specOf(procedure.SwitchOver, east))
			r.replace("/links/dr", c.pattern, c.by)
			r.wantWait(c.code, c.endsByItself)
		})
	}
}

func TestAllPagesOfAListAreRead(t *testing.T) {
	r := newRig(t, 3)
	r.edit = func(path string, status int, answer []byte) (int, []byte) {
		path, token, _ := strings.Cut(path, "?page_token=")
		var list link.List[link.MirrorData]
		if !strings.HasSuffix(path, "/mirrors") || list.UnmarshalJSON(answer) != nil || len(list.Data) == 0 {
			return status, answer
		}
		i, _ := strconv.Atoi(token)
		if i+1 < len(list.Data) {
			list.Metadata.Next = fmt.Sprintf("https://kafka.example.com/kafka/v3%s?page_token=%d", path, i+1)
		}
		list.Data = list.Data[i : i+1]
		page, err := json.Marshal(list)
		r.must(err)
		return status, page
	}
	r.do(procedure.SwitchOver, east)
	r.wantTopic("t2", west, link.MirrorActive, link.MirrorStopped)
}

func TestARateLimitOnlyDelays(t *testing.T) {
	const requestsInAStep = 8
	r := newRig(t, 450)
	spent, at := 0, r.w.Now()
	r.intercept = func(call string, next func()) error {
		if now := r.w.Now(); now != at {
			spent, at = 0, now
		}
		if strings.Contains(call, "/") {
			spent++
			if spent > requestsInAStep {
				return errCall
			}
		}
		next()
		return nil
	}
	r.do(procedure.SwitchOver, east)
	r.outage(west)
	r.do(procedure.Failback, east)
	r.wantTopic("t449", west, link.MirrorActive, link.MirrorStopped)
}

func TestNoRequestFollowsA429(t *testing.T) {
	r := newRig(t, 150)
	r.begin(specOf(procedure.Failover, east))
	refused := 0
	r.edit = func(path string, status int, answer []byte) (int, []byte) {
		if refused == 0 && !strings.Contains(path, ":failover") {
			return status, answer
		}
		refused++
		return 429, []byte("<html>Too Many Requests</html>")
	}
	if r.step(); refused != 1 || len(r.waits) != 1 || r.waits[0].Code != "no-answer" || !r.waits[0].EndsByItself {
		t.Errorf("%d requests were refused, and the waits are %v; want 1, and no-answer", refused, r.waits)
	}
}

// The API supports no renaming. The stored value could not express it.
func TestARenamedTopicIsNotLeftBehindInSilence(t *testing.T) {
	r := newRig(t, 2)
	r.replace("/mirrors", `"source_topic_name":"t1"`, `"source_topic_name":"other"`)
	if _, err := procedure.Begin(t.Context(), r, specOf(procedure.Failover, east), r.w.Now()); codeOf(err) != "invalid" {
		t.Errorf("got %v, want the code invalid", err)
	}
}

func TestARenamedTopicThatAppearsLateIsReported(t *testing.T) {
	r := newRig(t, 1)
	r.begin(specOf(procedure.Failover, east))
	r.createTopic(east, "late")
	r.w.Mirror(west, "dr", "late")
	r.replace("/mirrors", `"source_topic_name":"late"`, `"source_topic_name":"other"`)
	r.run(3)
	r.wantWaits("invalid!")
	r.wantEffects("stop t0 on east", "failover[t0]", "start t0 on west")
}

func TestAMessageThatIsNotUnicodeBlocksNothing(t *testing.T) {
	for name, text := range map[string]string{"a byte": "\xff", "a cut character": "\xe2\x82", "half a surrogate pair": `\ud83d`} {
		t.Run(name+" in an answer", func(t *testing.T) {
			r := newRig(t, 1)
			r.w.Cut(east, west)
			r.pass(10 * time.Minute)
			r.replace("/links/dr", `"link_error_message":"`, `"link_error_message":"a`+text+`z `)
			r.begin(specOf(procedure.Migration, east))
			r.wantWait("link-down", true)
			r.wantText("\ufffdz")
			r.revise(procedure.Failover)
			r.finish()
		})
		t.Run(name+" in a rejection", func(t *testing.T) {
			r := newRig(t, 1)
			r.begin(specOf(procedure.Failover, east))
			r.edit = func(string, int, []byte) (int, []byte) { return 403, []byte(`{"message":"no right for ` + text + `"}`) }
			r.wantWait("rejected", false)
			r.wantText("status 403: no right for \ufffd")
		})
	}
}

// Confluent Cloud lists an idle partition with this offset and the lag 0, and may do so for ever.
func TestAnIdlePartitionHoldsUpNothing(t *testing.T) {
	r := newRig(t, 1)
	r.replace("/mirrors", `"last_source_fetch_offset":\d+`, `"last_source_fetch_offset":-1`)
	if !strings.Contains(string(r.list(west)), `offset":-1`) {
		t.Fatal("the list has no idle partition")
	}
	r.do(procedure.SwitchOver, east)
	r.outage(west)
	r.do(procedure.Failback, east)
	r.do(procedure.Migration, west)
}
