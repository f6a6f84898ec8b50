package results

// A WatchLevel is what a system guarantees about the events of a watch. At every level, each event is a real write.
type WatchLevel string

// The levels.
const (
	// EveryChange means that each change arrives once, in the order of the revisions, unless the server reports
	// that it has compacted its history.
	EveryChange WatchLevel = "every-change"
	// LatestValue means that a watcher may skip values of a key, but never goes back. It is notified of a change
	// before it can read that change or a later one.
	LatestValue WatchLevel = "latest-value"
	// UncheckedWatches turns the checks of an imported history off.
	UncheckedWatches WatchLevel = "none"
)
