//go:build !linux

package ssh

import (
	"errors"
	"io"

	"nines/adapters/host"
	"nines/chaos"
)

// Main does nothing on this platform.
func Main([]string, io.Writer) (code int, mine bool) { return 0, false }

// A Site runs each node on its own machine. It cannot be opened on this platform.
type Site struct {
	host.Site
	host.Shell
	chaos.Throttler
}

var errNotHere = errors.New("the ssh host copies this binary to Linux machines: run nines on Linux")

// Check returns an error: this host needs Linux.
func Check([]string, bool) error { return errNotHere }

// Open returns an error: this host needs Linux.
func Open(host.World) (*Site, error) { return nil, errNotHere }

// Copies reports whether the binary at path is copied to the machines, which only happens on Linux. It is an
// implementation detail of nines.
func Copies(path string) bool { return false }
