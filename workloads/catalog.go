package workloads

import (
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/suggest"
)

// An Entry describes one workload of the catalog.
type Entry struct {
	Name     string
	About    string       // one line
	Object   bench.Object // what its keys hold
	Verifies string       // what the checks of its history verify, in words
	// Primitive is the server's own feature that the workload needs, or "" if it needs none.
	Primitive bench.Primitive

	Keys  uint64  // default number of keys
	Reads float64 // default fraction of reads
	CAS   bool    // whether Config.CAS is supported

	Distribution Distribution // default key distribution

	// Defaults for transactional workloads. Zero means that the workload does not take the setting. See
	// [Config].
	Accounts  uint64
	Initial   uint64
	Span      int
	Micros    int
	MaxWrites uint64

	ScanLength int           // default scan length; 0 if there are no scans
	Lease      time.Duration // default lease; 0 if there are no locks

	ReadsAll  bool   // whether a read covers all accounts instead of Span of them
	maxAmount uint64 // maximum amount transferred to each account

	swaps  bool                       // whether the workload always uses compare-and-swap
	source func(*source) bench.Source // wraps the basic source; nil means plain reads and writes
}

// Txns reports whether the workload uses transactions, including ones with a single micro-operation.
func (e *Entry) Txns() bool { return !slices.Contains(nonTxnObjects, e.Object) }

// nonTxnObjects are the object types that need no transactions.
var nonTxnObjects = []bench.Object{bench.Registers, bench.Locks, bench.Messages, bench.Watches, bench.Election}

// Preloads reports whether [Workload.Preload] writes the keys. Otherwise they are initially absent.
func (e *Entry) Preloads() bool {
	return e.Object == bench.Registers || e.Object == bench.Accounts || e.Object == bench.Ranges || e.Object == bench.Watches
}

// Names returns the names of all workloads.
func Names() []string {
	var names []string
	for _, e := range Catalog() {
		names = append(names, e.Name)
	}
	return names
}

// New returns the workload with the given name.
func New(name string, cfg Config) (*Workload, error) {
	e, cfg, err := complete(name, cfg)
	if err != nil {
		return nil, err
	}
	w, err := newWorkload(e, cfg)
	if err != nil {
		return nil, fmt.Errorf("workload %s: %w", name, err)
	}
	return w, nil
}

// Check validates the configuration of the named workload without allocating its tables. It reports the
// same errors as New, except for those that depend on the results of Config.Owner.
func Check(name string, cfg Config) error {
	_, _, err := complete(name, cfg)
	return err
}

// complete looks up the workload, applies its defaults and validates the configuration.
func complete(name string, cfg Config) (Entry, Config, error) {
	for _, e := range Catalog() {
		if e.Name != name {
			continue
		}
		cfg = cfg.withDefaults(&e)
		if err := cfg.validate(&e); err != nil {
			return Entry{}, Config{}, fmt.Errorf("workload %s: %w", name, err)
		}
		return e, cfg, nil
	}
	return Entry{}, Config{}, suggest.Unknown("workload", name, Names())
}

// Kinds returns the kinds of operation and micro-operation that a trial of the workload performs, including
// those of its probes. cas is [Config].CAS.
func (e *Entry) Kinds(cas float64) []bench.Kind {
	if e.Object == bench.Messages {
		return []bench.Kind{bench.Write, bench.Receive}
	}
	kinds := []bench.Kind{bench.Read, bench.Write}
	if e.swaps || cas > 0 {
		kinds = append(kinds, bench.CAS)
	}
	if e.Txns() {
		kinds = append(kinds, bench.Transact)
	}
	switch e.Object {
	case bench.Accounts, bench.Counters:
		return append(kinds, bench.Add)
	case bench.Lists, bench.Sets:
		return append(kinds, bench.Append, bench.List)
	case bench.Queues:
		return append(kinds, bench.Append, bench.List, bench.Pop)
	case bench.Ranges:
		return append(kinds, bench.Scan)
	case bench.Watches:
		return append(kinds, bench.Watch)
	case bench.Election:
		return append(kinds, bench.Campaign)
	}
	return kinds
}
