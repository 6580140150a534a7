package validate

import (
	"strings"
	"testing"
)

func TestHintForOffsetsBothWaysKeepsAFailbackWorking(t *testing.T) {
	const (
		sync  = " consumer.offset.sync.enable=true consumer.offset.group.filters="
		types = `"topicTypes":["LOCAL_MIRROR"]`
	)
	problemsOf := func(half string) Problems {
		a, optionsOfA := shortHalf(t, half+" bootstrap.servers=a:1")
		b, optionsOfB := shortHalf(t, half+" bootstrap.servers=b:1")
		_, problems := Pair(&Definition{Request: a, Options: optionsOfA}, &Definition{Request: b, Options: optionsOfB})
		return problems
	}

	if got := problemsOf("BO" + sync + allGroups); len(got) != 2 || !strings.Contains(got[0].Hint, types) || !strings.Contains(got[0].Hint, "both halves") {
		t.Errorf("two halves get %+v, want a hint with %s", got, types)
	}
	if got := problemsOf("BO" + sync + strings.Replace(allGroups, `"name"`, types+`,"name"`, 1)); len(got) > 0 {
		t.Errorf("halves that follow the hint get %+v", got)
	}
	if got := problemsOf("DO" + sync + allGroups); len(got) != 2 || strings.Contains(got[0].Hint, "topicTypes") {
		t.Errorf("two one-way links get %+v, although topicTypes has no effect there", got)
	}
}
