package pem

import (
	"slices"
	"strings"
	"testing"
)

func wantBlocksOfThePattern(t *testing.T, text string) (wasSplit bool) {
	t.Helper()
	for _, kind := range []string{Certificate, PrivateKey} {
		got, ok := splitUsualBlocks(text, kind)
		if want := matchBlocks(text, kind); ok && !slices.Equal(got, want) {
			t.Fatalf("%q is split into %q, but the pattern finds %q", text, got, want)
		}
		wasSplit = wasSplit || ok
	}
	return wasSplit
}

func TestSplittingAgreesWithThePattern(t *testing.T) {
	var blocks []string
	for _, data := range []string{"", "\n", " MIIB ", "\nMIIB\nAA==\n", "\r\nMIIB", "MIIB\n", "\nBag: a\nMIIB\n", "\nCERTIFICATE\n", " CERTIFICATE\nMIIB\n"} {
		for _, after := range []string{"", "\n", " ", " \n", "\r\n\r\n", "x\n"} {
			blocks = append(blocks, "-----BEGIN CERTIFICATE-----"+data+"-----END CERTIFICATE-----"+after)
		}
	}

	split := 0
	for _, first := range blocks {
		for _, second := range append([]string{""}, blocks...) {
			wantBlocksOfThePattern(t, "subject: a\n"+first+second+"\n")
			if wantBlocksOfThePattern(t, first+second+"\n") {
				split++
			}
		}
	}
	if split < 100 {
		t.Errorf("only %d texts were split without the pattern", split)
	}
}

func FuzzSplitUsualBlocks(f *testing.F) {
	f.Add("<\nMIIB\n>\n<\r\nAA==\r\n>")
	f.Add("subject=a\n< MIIB >\n< MIIB >")
	f.Add("(\nMIIB\n)")
	markers := strings.NewReplacer("<", "-----BEGIN CERTIFICATE-----", ">", "-----END CERTIFICATE-----",
		"(", "-----BEGIN PRIVATE KEY-----", ")", "-----END PRIVATE KEY-----", "C", "CERTIFICATE", "P", "PRIVATE", "K", "KEY")
	f.Fuzz(func(t *testing.T, text string) { wantBlocksOfThePattern(t, markers.Replace(text)+"\n") })
}
