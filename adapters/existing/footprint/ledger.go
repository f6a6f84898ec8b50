package footprint

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// A Ledger keeps the names of the data that nines has created, on this machine, for a protocol that cannot
// list them. Its value is the directory with one file for each name. The zero value keeps nothing.
type Ledger string

// LedgerOf returns the user's ledger for a protocol.
func LedgerOf(protocol string) Ledger {
	cache, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return Ledger(filepath.Join(cache, "nines", "created", protocol))
}

// Add notes that data is about to be created at a place. It does nothing if the directory is not writable, as
// in many containers: the user can still name the data.
func (l Ledger) Add(name, place string) {
	if l != "" && os.MkdirAll(string(l), 0o700) == nil {
		_ = os.WriteFile(filepath.Join(string(l), name), []byte(place), 0o600)
	}
}

// Remove notes that the data is gone.
func (l Ledger) Remove(name string) {
	if l != "" {
		_ = os.Remove(filepath.Join(string(l), name)) // an entry that remains costs only a lookup
	}
}

// Missing notes that a place does not have the data. The entry stays if the data was created elsewhere, or if
// its owner is running and may be about to create it.
func (l Ledger) Missing(name, place string) {
	noted, err := os.ReadFile(filepath.Join(string(l), name))
	if prefix, _ := PrefixOf(name); err == nil && string(noted) == place && !claimed(prefix) {
		l.Remove(name)
	}
}

// Names returns the names of all places, because a cluster can have many addresses.
func (l Ledger) Names() (names []string, err error) {
	entries, err := os.ReadDir(string(l))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		if _, ok := PrefixOf(e.Name()); ok {
			names = append(names, e.Name())
		}
	}
	return names, err
}
