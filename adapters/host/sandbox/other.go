//go:build !linux

package sandbox

import (
	"context"
	"errors"
	"io"
	"os/exec"
	"time"

	"nines/adapters/host"
	"nines/chaos"
)

var errNotHere = errors.New("a sandbox needs Linux: run this on a Linux machine or VM")

// Main does nothing on this platform.
func Main([]string, io.Writer) (code int, mine bool) { return 0, false }

// Disks returns an error: disk faults need Linux.
func Disks() error { return errNotHere }

// A Door is a method of creating a sandbox. This platform has none.
type Door struct{}

// Confine returns an error: a sandbox needs Linux.
func (Door) Confine(*exec.Cmd, time.Duration) (release func(), err error) { return nil, errNotHere }

// Find returns an error: a sandbox needs Linux.
func Find(context.Context) (Door, error) { return Door{}, errNotHere }

// A Site is the nodes of a trial. It cannot be opened on this platform.
type Site struct {
	host.Site
	host.Shell
	chaos.Throttler
}

// Open returns an error: a sandbox needs Linux.
func Open(host.World) (*Site, error) { return nil, errNotHere }
