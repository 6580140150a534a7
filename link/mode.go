package link

import "slices"

// Mode is link.mode, the role of one half of a link on its cluster. Unknown values
// survive reading. The empty value means that the request does not set it; the service
// then uses [ModeDestination].
type Mode string

// The link modes. The service
// distinguishes upper and lower case.
const (
	ModeDestination   Mode = "DESTINATION"
	ModeSource        Mode = "SOURCE"
	ModeBidirectional Mode = "BIDIRECTIONAL"
)

// Modes lists the known modes.
func Modes() []Mode { return slices.Clone(modes) }

var modes = []Mode{ModeDestination, ModeSource, ModeBidirectional}

// Known reports whether this package knows m.
func (m Mode) Known() bool { return slices.Contains(modes, m) }

// ConnectionMode is connection.mode: whether a half connects to the other cluster or
// waits for a connection. Unknown values survive reading. The empty value means that
// the request does not set it; the service then uses [ConnectionOutbound].
type ConnectionMode string

// The connection modes.
const (
	ConnectionOutbound ConnectionMode = "OUTBOUND"
	ConnectionInbound  ConnectionMode = "INBOUND"
)

// ConnectionModes lists the known connection modes.
func ConnectionModes() []ConnectionMode {
	return []ConnectionMode{ConnectionOutbound, ConnectionInbound}
}

// Known reports whether this package knows c.
func (c ConnectionMode) Known() bool { return c == ConnectionOutbound || c == ConnectionInbound }
