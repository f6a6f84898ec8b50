package host

import (
	"os"
	"slices"
)

// AsUser returns the command line for a binary that refuses to run as root. If this process is root, the
// command runs in a user namespace under another user ID. The owner of its files does not change.
func AsUser(argv ...string) []string {
	if os.Geteuid() != 0 {
		return argv
	}
	return append([]string{"unshare", "--user", "--map-user=1000", "--map-group=1000", "--"}, argv...)
}

// CommandLine returns the arguments with which p starts on this machine.
func (p Process) CommandLine() []string {
	argv := slices.Concat(p.Wrapper, p.Argv, p.Bootstrap)
	if p.NonRoot {
		return AsUser(argv...)
	}
	return argv
}
