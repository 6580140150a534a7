// Package release returns the version of a command.
package release

import "runtime/debug"

// version is set by the linker in the binaries of a release.
var version string

// Version returns the release from which the command was built, empty if there is none.
func Version() string {
	if version != "" {
		return version
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "(devel)" {
		return info.Main.Version
	}
	return ""
}
