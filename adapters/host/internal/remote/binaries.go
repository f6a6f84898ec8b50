//go:build linux

package remote

import (
	"cmp"
	"debug/elf"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"nines/adapters/host"
	"nines/adapters/host/internal/agent"
)

// self is the path of this binary, even if its file has been replaced.
const self = "/proc/self/exe"

// IsPortable reports whether a binary can be copied to another machine because it links only to the C
// library, as Go binaries do. Otherwise the other machine must have a binary of the same name.
func IsPortable(path string) bool {
	f, err := elf.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	libraries, err := f.ImportedLibraries()
	return err == nil && !slices.ContainsFunc(libraries, func(name string) bool {
		return !slices.Contains([]string{"libc.so.6", "libpthread.so.0", "libdl.so.2", "libresolv.so.2"}, name)
	})
}

// Provide prepares all machines for these processes: it checks that their ports are free, and copies
// the binaries that the machines lack. A path names a binary on this machine.
func (s *Site) Provide(all []host.Process) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.reserve(all); err != nil {
		return err
	}
	for _, p := range all {
		path := p.Argv[0]
		if p.Installed || !strings.Contains(path, "/") || s.provided[path] {
			continue
		}
		if err := s.install(path); err != nil {
			return fmt.Errorf("copy %s: %w", path, err)
		}
		s.provided[path] = true
	}
	return nil
}

func (s *Site) install(path string) error {
	own, err := os.Stat(self)
	if err != nil {
		return err
	}
	wanted, err := os.Stat(path)
	if err != nil {
		return err
	}
	name := fmt.Sprintf("%s.%d", filepath.Base(path), len(s.provided))
	switch {
	case os.SameFile(own, wanted):
		return s.setBinaryPath(path, func(m *machine) (there string, err error) {
			err = m.call("Own", name, &there)
			return there, err
		})
	case !IsPortable(path):
		return s.setBinaryPath(path, func(*machine) (string, error) { return filepath.Base(path), nil })
	}
	packed, err := Compress(path)
	if err != nil {
		return err
	}
	return s.setBinaryPath(path, func(m *machine) (string, error) { return m.put(name, packed) })
}

// setBinaryPath calls the given function for every machine, and records the result as the path of a
// local binary on that machine.
func (s *Site) setBinaryPath(path string, how func(*machine) (there string, err error)) error {
	return Each(s.machines, func(i int) (err error) {
		m := s.machines[i]
		m.binaries[path], err = how(m)
		return err
	})
}

// binaryPath returns the path on m of a local binary.
func (s *Site) binaryPath(m *machine, path string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return cmp.Or(m.binaries[path], path)
}

// put copies a binary to the machine in chunks, so that heartbeats can be sent between them.
func (m *machine) put(name string, packed []byte) (there string, err error) {
	const piece = 1 << 20
	for rest := packed; there == "" && err == nil; {
		n := min(piece, len(rest))
		err = m.call("Put", agent.Chunk{Program: name, Text: rest[:n], Last: n == len(rest)}, &there)
		rest = rest[n:]
	}
	return there, err
}
