package validate

import (
	"github.com/clusterlink-go/clusterlink/internal/lib/linkconfig"
	"github.com/clusterlink-go/clusterlink/link"
)

var ruleClientSettings = &Rule{
	Code: "client-cannot-start", Severity: SeverityWarning, Confidence: link.Observed, Source: "APACHE KafkaAdminClient.java; KBROKER",
	Title:   "Kafka's client can't work with these timeouts, buffers or addresses.",
	Why:     "Kafka rejects them when it creates the client, or no request succeeds. A link may not pass them on.",
	Cure:    "Remove the config, or correct it as the hint says.",
	Example: exampleWith("request.timeout.ms=0"),
}

// stopsClient reports whether the client never gets an answer with a number that Kafka's parser accepts.
func stopsClient(key string, n float64) bool {
	switch key {
	case "send.buffer.bytes", "receive.buffer.bytes", "request.timeout.ms":
		return n == 0
	case "socket.connection.setup.timeout.ms", "socket.connection.setup.timeout.max.ms":
		return n <= 0
	}
	return false
}

// checkClient checks the combinations that Kafka's admin client rejects.
func checkClient(r *report, h *half) {
	if h.keys[kControllers].set && h.keys[kBootstrap].set {
		r.add(ruleClientSettings, h.valueOf(kControllers), "bootstrap.controllers can't be combined with bootstrap.servers", "Remove bootstrap.controllers.")
	}
	if !h.keys[kAPITimeout].set {
		return
	}

	request := &h.keys[kRequestTimeout]
	perRequest := request.value
	if !request.given && request.likelyEntry == 0 && !h.mayHideKeys {
		perRequest = specOf[keyNames[kRequestTimeout]].key.Default
	}
	least, known := linkconfig.Number(link.TypeInt, perRequest)
	if total, ok := linkconfig.Number(link.TypeInt, h.keys[kAPITimeout].value); ok && known && total >= 0 && total < least {
		r.add(ruleClientSettings, h.valueOf(kAPITimeout), "default.api.timeout.ms is less than request.timeout.ms, which is "+number(least), "Use at least "+number(least)+".")
	}
}
