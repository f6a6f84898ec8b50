// Package buildid identifies a binary whose revision is unknown, or whose sources had uncommitted changes.
package buildid

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
)

// Module is the name under which results list the ID among the versions of modules. Every release compares those
// before it resumes a run, so even a release without build IDs notices a run of another binary.
const Module = "nines binary"

// Unknown is the ID of a binary that cannot be read.
const Unknown = "unknown"

// headerSize covers the hash of the binary's content, which the Go linker puts near the start of the file. The go
// command looks for it in the first 32 KiB (cmd/internal/buildid).
const headerSize = 32 << 10

// Self returns the ID of the running binary.
func Self() string {
	path, err := os.Executable()
	if err != nil {
		return Unknown
	}
	return of(path)
}

// Differs reports whether recorded module versions have an ID that is not known to be that of the running binary.
func Differs(modules map[string]string) bool {
	id, recorded := modules[Module]
	return recorded && (id == Unknown || id != Self())
}

func of(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return Unknown
	}
	defer f.Close()
	header, err := io.ReadAll(io.LimitReader(f, headerSize))
	if err != nil {
		return Unknown
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(header))
}
