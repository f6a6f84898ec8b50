package bench

import "slices"

// HolderTarget is the target that stands for the contender that holds the lock in the workload leader-election. A contender
// is an instance of the application, and no node.
const HolderTarget = "holder"

// The kinds that act on the holder. They are written like faults of nodes, as in crash(holder), but have names of their
// own, so that nothing takes them for those. Their class is the zero value, because they leave every node alone.
const (
	KindCrashHolder   = "crash-holder"
	KindPauseHolder   = "pause-holder"
	KindIsolateHolder = "isolate-holder"
)

// KindOnHolder returns the kind that a call with this name and these targets stands for, or "" if it is no fault of the
// holder. A contender has no disk, so kill is the same as crash.
func KindOnHolder(name string, targets []string) string {
	alone := slices.Equal(targets, []string{HolderTarget})
	fromRest := len(targets) == 2 && slices.Contains(targets, HolderTarget) && slices.Contains(targets, "rest")
	switch {
	case alone && (name == "crash" || name == "kill"):
		return KindCrashHolder
	case alone && name == "pause":
		return KindPauseHolder
	case alone && name == "isolate", fromRest && name == "partition":
		return KindIsolateHolder
	}
	return ""
}

// EffectOnHolder returns what a kind does to the holder: [EffectStopped], [EffectPaused] or [EffectCutOff]. It is "" for other kinds.
func EffectOnHolder(kind string) FaultEffect {
	switch kind {
	case KindCrashHolder:
		return EffectStopped
	case KindPauseHolder:
		return EffectPaused
	case KindIsolateHolder:
		return EffectCutOff
	}
	return ""
}

// HitsHolder reports whether a kind acts on the holder.
func HitsHolder(kind string) bool { return EffectOnHolder(kind) != "" }
