package analyze

import (
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/history"
)

// LeaseOf returns the lease of a trial's locks, or 0 if its workload has none.
func LeaseOf(f *results.Facts) time.Duration {
	if f.Object != bench.Locks {
		return 0
	}
	return f.Lease
}

// WatchesOf returns what the events of a trial's history are checked for, or "" if it has none.
func WatchesOf(f *results.Facts) string {
	switch {
	case f.Object != bench.Watches:
		return ""
	case f.Cut:
		return string(results.UncheckedWatches)
	}
	return string(f.Guarantees.Watches)
}

// CheckOf returns the consistency check that applies to a trial's history. None applies if operations
// are missing.
func CheckOf(f *results.Facts) history.Check {
	switch level := history.Check(f.Guarantees.Txns); {
	case f.Cut, !f.Guarantees.Linearizable():
		return history.Nothing
	case f.Txns && (level == history.Serializable || level == history.Snapshot || level == history.ReadCommitted):
		return level
	}
	return history.Strict
}
