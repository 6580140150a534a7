//go:build !unix

package kafka

import "errors"

// Suspend needs a Unix system.
func (b *Broker) Suspend() error { return errors.ErrUnsupported }

// Resume does nothing, since no broker is suspended.
func (b *Broker) Resume() error { return nil }
