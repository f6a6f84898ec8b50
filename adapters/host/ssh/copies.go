//go:build linux

package ssh

import "nines/adapters/host/internal/remote"

// Copies reports whether the binary at path is copied to the machines. Any other must be installed there. It is an
// implementation detail of nines.
func Copies(path string) bool { return remote.IsPortable(path) }
