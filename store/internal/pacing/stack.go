package pacing

import "runtime"

// GrowStack makes room for a call of the store. A stack is copied whenever it doubles, at a cost for each of its
// frames, so one step at the beginning saves a tenth of the CPU time of a failover. The frame has the room even if
// it is not used, and only then is there no cost for clearing it. If calls outgrow the room, only that saving is lost.
//
//go:noinline
func GrowStack(use bool) {
	if use {
		var room [10 << 10]byte
		runtime.KeepAlive(&room)
	}
}
