package redact

import (
	"bytes"
	"testing"

	"github.com/clusterlink-go/clusterlink/link"
)

// String returns the text with an underscore for each hidden part.
func (t *Text) String() string {
	var b bytes.Buffer
	end := 0
	for _, s := range append(t.Spans(), [2]int{len(t.data), len(t.data)}) {
		if s[0] > end {
			b.WriteByte('_')
		}
		b.Write(t.data[s[0]:s[1]])
		end = s[1]
	}
	return b.String()
}

func TestWords(t *testing.T) {
	for text, want := range map[string]string{
		"link.mode=SOURCE":                               "link.mode=SOURCE",
		"ssl.key.password=opensesame":                    "ssl.key.password=_",
		"my.own=opensesame":                              "_",
		"confluent kafka link create dr --cluster lkc-1": "confluent kafka link create _ --cluster lkc-1",
		"curl https://link:opensesame@kafka.example.com": "curl https://_@kafka.example.com",
	} {
		if got := New([]byte(text)).String(); got != want {
			t.Errorf("%s: shown as %s, want %s", text, got, want)
		}
	}
}

// What a reader has found in a text is shown or hidden at its place, and a secret stays hidden.
func TestPlaces(t *testing.T) {
	text := "dr opensesame opensesame SOURCE"
	at := New([]byte(text))
	at.Show(link.OffsetAt(0), "dr", "name")
	at.Config("ssl.key.password", "opensesame", -1, link.OffsetAt(3))
	at.Show(link.OffsetAt(3), "opensesame", "name")
	at.Show(link.OffsetAt(14), "nothing", "name")
	if got, want := at.String(), "dr _ SOURCE"; got != want {
		t.Errorf("shown as %s, want %s", got, want)
	}
}
