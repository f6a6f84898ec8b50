package loss

import (
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// deposingFault returns the fault after whose start a write was acknowledged by a leader that had been
// replaced, or was replaced before the next fault. It returns nil if there is none.
func deposingFault(t *record.Trial, write *bench.Sample) *record.Span {
	node := t.NodeName(write.Node)
	leader := t.Leaders.RoleAt(node, write.Sent).Leader
	for i := range slices.Backward(t.Spans) {
		f, next := &t.Spans[i], bench.Never
		if f.Limit < t.End {
			next = f.Limit
		}
		if write.Done <= f.Injected || write.Done > max(f.End, next) {
			continue
		}
		// The old leader's own status may change before it stops accepting writes.
		if old := t.Leaders.DeposedBy(f); old != "" && (leader == old || node == old && write.Sent < f.End+t.Facts.Election) {
			return f
		}
		// The new leader may itself be replaced, for example when the old leader returns.
		if leader != "" && t.Leaders.Replaced(leader, write.Done, next) {
			return f
		}
	}
	return nil
}

// precedes reports whether a write was acknowledged before a fault took effect.
func precedes(write *bench.Sample, f *record.Span) bool {
	effective := max(f.Start, f.Injected)
	if stopsNodes(f) {
		effective += 100 * time.Millisecond // a response may arrive after its sender has died
	}
	return write.Done <= effective
}

func stopsNodes(f *record.Span) bool {
	return record.DurabilityNeeded(&f.Interval).Covers(results.DurableOnCrash)
}

// Cause returns the likeliest cause of a lost write: the fault that deposed the leader which
// acknowledged it, or else the next fault that stopped nodes or replaced the leader. If there is
// neither, it returns the latest fault before the write, or nil.
func Cause(t *record.Trial, write *bench.Sample) *record.Span {
	if f := deposingFault(t, write); f != nil {
		return f
	}
	if latest := t.LatestFault(write); latest != nil && len(t.Leaders.Terms) == 0 {
		return latest // without leader events, that fault may have deposed the write's leader unnoticed
	}
	for i := range t.Spans {
		f := &t.Spans[i]
		if precedes(write, f) && (stopsNodes(f) || t.Leaders.DeposedBy(f) != "") {
			return f
		}
	}
	return t.LatestFault(write)
}
