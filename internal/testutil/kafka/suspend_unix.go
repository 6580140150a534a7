//go:build unix

package kafka

import "syscall"

// Suspend freezes the broker. Its connections stay open, and it answers nothing.
func (b *Broker) Suspend() error { return b.signal(syscall.SIGSTOP) }

// Resume continues the broker after Suspend.
func (b *Broker) Resume() error { return b.signal(syscall.SIGCONT) }
