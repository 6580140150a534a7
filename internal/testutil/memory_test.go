//go:build !race

package testutil

import "testing"

func TestMemory(t *testing.T) {
	const size = 1 << 20
	var last []byte
	made, atOnce := Memory(func() {
		for range 100 {
			last = make([]byte, size)
		}
	})
	if made < 100*size || made > 110*size || atOnce < size || len(last) != size {
		t.Errorf("%d bytes made, %d at once", made, atOnce)
	}
}
