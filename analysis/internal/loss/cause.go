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
	for _, l := range possibleLeaders(t, write) {
		if f := deposingFaultIn(t, l, write); f != nil {
			return f
		}
	}
	return nil
}

// possibleLeaders returns the leaders of each shard that a write may have gone to.
func possibleLeaders(t *record.Trial, write *bench.Sample) []*record.Leadership {
	if _, known := t.ShardOf(write); known {
		return []*record.Leadership{t.LeadersOf(write)}
	}
	return t.Leaders
}

// deposingFaultIn is [deposingFault] for a write to the shard with the given leaders.
func deposingFaultIn(t *record.Trial, l *record.Leadership, write *bench.Sample) *record.Span {
	node := t.AnsweredBy(write)
	leader := l.RoleAt(node, write.Sent).Leader
	routed := record.HasShardGroups(&t.Facts) // by the client, or by the node that the write names
	if routed {
		leader = l.LeaderAt(write.Sent).Node
	}
	for i := range slices.Backward(t.Spans) {
		f, next := &t.Spans[i], bench.Never
		if f.Limit < t.End {
			next = f.Limit
		}
		if write.Done <= f.Injected || write.Done > max(f.End, next) {
			continue
		}
		// The old leader's own status may change before it stops accepting writes.
		old := l.DeposedBy(f)
		atOld := node == old && write.Sent < f.End+t.Facts.Election
		if routed {
			atOld = l.RoleAt(old, write.Sent).Leads && write.Sent < f.End+t.Facts.Election
		}
		if old != "" && (leader == old || atOld) {
			return f
		}
		// The new leader may itself be replaced, for example when the old leader returns.
		if leader != "" && l.Replaced(leader, write.Done, next) {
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
// acknowledged it, or else the next fault that stopped nodes of its shard or replaced its leader. If there is
// neither, it returns the latest fault before the write, or nil.
func Cause(t *record.Trial, write *bench.Sample) *record.Span {
	if f := deposingFault(t, write); f != nil {
		return f
	}
	leaders := possibleLeaders(t, write)
	led := slices.ContainsFunc(leaders, func(l *record.Leadership) bool { return len(l.Terms) > 0 })
	if latest := t.LatestFault(write); latest != nil && !led {
		return latest // without leader events, that fault may have deposed the write's leader unnoticed
	}
	shard, known := t.ShardOf(write)
	for i := range t.Spans {
		f := &t.Spans[i]
		stops := stopsNodes(f) && (!known || t.MayHit(f, shard))
		deposes := func(l *record.Leadership) bool { return l.DeposedBy(f) != "" }
		if precedes(write, f) && (stops || slices.ContainsFunc(leaders, deposes)) {
			return f
		}
	}
	return t.LatestFault(write)
}
