package faultkind

import "slices"

// Holder is the target that stands for the contender that holds the lock in the workload leader-election. A contender
// is an instance of the application, and no node.
const Holder = "holder"

// The kinds that act on the holder. They are written like faults of nodes, as in crash(holder), but have names of their
// own, so that nothing takes them for those. Their class is the zero value, because they leave every node alone.
const (
	CrashHolder   = "crash-holder"
	PauseHolder   = "pause-holder"
	IsolateHolder = "isolate-holder"
)

// OnHolder returns the kind that a call with this name and these targets stands for, or "" if it is no fault of the
// holder. A contender has no disk, so kill is the same as crash.
func OnHolder(name string, targets []string) string {
	alone := slices.Equal(targets, []string{Holder})
	fromRest := len(targets) == 2 && slices.Contains(targets, Holder) && slices.Contains(targets, "rest")
	switch {
	case alone && (name == "crash" || name == "kill"):
		return CrashHolder
	case alone && name == "pause":
		return PauseHolder
	case alone && name == "isolate", fromRest && name == "partition":
		return IsolateHolder
	}
	return ""
}

// EffectOnHolder returns what a kind does to the holder: [Stopped], [Paused] or [CutOff]. It is "" for other kinds.
func EffectOnHolder(kind string) Effect {
	switch kind {
	case CrashHolder:
		return Stopped
	case PauseHolder:
		return Paused
	case IsolateHolder:
		return CutOff
	}
	return ""
}

// HitsHolder reports whether a kind acts on the holder.
func HitsHolder(kind string) bool { return EffectOnHolder(kind) != "" }
