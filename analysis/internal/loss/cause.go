package loss

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
	"nines/results/measure/faultrecord"
	"nines/results/measure/shard"
)

// deposingFault returns the fault after whose start a write was acknowledged by a leader of its shard that had been
// replaced, or was replaced before the next fault. It returns nil if there is none.
func deposingFault(t *record.Trial, l *record.Leadership, write *bench.Sample) *record.Span {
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
	if record.DurabilityNeeded(&f.Interval).Covers(results.DurableOnCrash) {
		effective += lastResponse
	}
	return write.Done <= effective
}

// lastResponse is how long after its sender's death a response may arrive.
const lastResponse = 100 * time.Millisecond

// A restart is a part of a fault that ends the processes of some nodes.
type restart struct {
	nodes         []string      // empty if they are unknown
	until         time.Duration // it cannot have lost a write that was acknowledged later
	ofApplication bool          // it ends instances, which can lose only what they acknowledged
}

func (t *Fates) collectRestarts() [][]restart {
	all := make([][]restart, len(t.Spans))
	for i := range t.Spans {
		f := &t.Spans[i]
		for _, p := range faultrecord.Own(&f.Interval) {
			if p.Class().Restart == "" {
				continue
			}
			last := max(p.From, f.Injected)
			if p.Effect != bench.EffectStopped { // it may end them at any time, or repeatedly
				last = max(last, min(p.To, t.End))
			}
			all[i] = append(all[i], restart{nodes: p.Nodes, until: last + lastResponse, ofApplication: len(p.Instances) > 0})
		}
	}
	return all
}

// restartsAfter returns the restarts of a fault that can have lost a write, if the write went to a shard.
func (t *Fates) restartsAfter(write *bench.Sample, fault, shard int) (found []restart) {
	for _, r := range t.restarts()[fault] {
		if write.Done <= r.until && t.MayHit(r.nodes, shard) && (!r.ofApplication || record.ThroughApplication(&t.Facts, write)) {
			found = append(found, r)
		}
	}
	return found
}

// A suspect is a fault that can have lost a write, if the write went to this shard.
type suspect struct {
	fault, shard int // indexes into [record.Trial].Spans, and of the shard
	// during is set if the write was acknowledged after the fault began, by a leader that may have been replaced.
	during bool
}

// A cause is the fault for which a lost write counts.
type cause struct {
	fault   *record.Span // nil if no fault is to blame
	deposed bool         // it replaced the leader that acknowledged the write after it began
	// others are the injections of other faults that could have lost it too, as indexes into [record.Trial].Spans.
	others []int
}

// Cause returns the first fault that could have lost a write. If there is none, it returns the latest fault before
// the write, or nil.
func (t *Fates) Cause(write *bench.Sample) *record.Span { return t.causeOf(write).fault }

func (t *Fates) causeOf(write *bench.Sample) cause {
	suspects := t.suspects(write)
	if len(suspects) == 0 {
		return cause{fault: t.LatestFault(write)}
	}
	if len(suspects) > 1 {
		e := t.evidence()
		suspects = narrow(suspects, func(s suspect) bool { return !e.goneBefore(write, s) })
		suspects = narrow(suspects, func(s suspect) bool { return !e.survived(write, s) })
		suspects = narrow(suspects, func(s suspect) bool { return t.mayHitLeader(write, s) })
	}
	first := suspects[0]
	c := cause{fault: &t.Spans[first.fault], deposed: first.during && len(t.leadersOf(first.shard).Terms) > 0}
	for _, s := range suspects {
		// A repetition of the same fault is no other explanation, and the first injection had the first chance.
		if t.Spans[s.fault].Fault != c.fault.Fault {
			c.others = append(c.others, s.fault)
		}
	}
	c.others = slices.Compact(c.others)
	return c
}

// narrow keeps the suspects that meet a condition. If none does, the condition does not hold for this system, and
// all are kept.
func narrow(suspects []suspect, keep func(suspect) bool) []suspect {
	if !slices.ContainsFunc(suspects, keep) {
		return suspects
	}
	return slices.DeleteFunc(suspects, func(s suspect) bool { return !keep(s) })
}

// suspects returns the faults that hit a shard to which a write may have gone: the one during which it was
// acknowledged, and the later ones that stopped nodes or replaced the leader. They are sorted by time.
func (t *Fates) suspects(write *bench.Sample) (all []suspect) {
	for _, shard := range t.possibleShards(write) {
		leaders := t.leadersOf(shard)
		active := t.activeAt(write, shard)
		for i := range t.Spans {
			switch f := &t.Spans[i]; {
			case faultrecord.HitsOnlyHolder(&f.Interval): // it neither stopped a node nor deposed a leader
			case f == active:
				all = append(all, suspect{fault: i, shard: shard, during: true})
			case len(t.restartsAfter(write, i, shard)) > 0, leaders.DeposedBy(f) != "" && precedes(write, f):
				all = append(all, suspect{fault: i, shard: shard})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b suspect) int { return cmp.Compare(a.fault, b.fault) })
	return all
}

// activeAt returns the fault that can have deposed the leader which acknowledged a write, or nil.
func (t *Fates) activeAt(write *bench.Sample, shard int) *record.Span {
	if leaders := t.leadersOf(shard); len(leaders.Terms) > 0 {
		return deposingFault(t.Trial, leaders, write)
	}
	// Without leader events, any fault may have deposed the leader unnoticed.
	f := t.LatestFault(write)
	if f != nil && write.Sent < f.End+t.Facts.Election && t.MayHit(f.Nodes, shard) {
		return f
	}
	return nil
}

// shardOf is like [record.Trial.ShardOf], but also knows the recorded keys of the workload.
func (t *Fates) shardOf(s *bench.Sample) (index int, known bool) {
	if index, known = t.ShardOf(s); known || s.Kind == bench.Transact {
		return index, known
	}
	return shard.OfKey(&t.Facts, s.Key)
}

// possibleShards returns the indexes of the shards that a write may have gone to.
func (t *Fates) possibleShards(write *bench.Sample) (all []int) {
	if shard, known := t.shardOf(write); known {
		return []int{shard}
	}
	for i := range shard.Of(&t.Facts) {
		all = append(all, i)
	}
	return all
}

func (t *Fates) leadersOf(shard int) *record.Leadership {
	if shard < len(t.Leaders) {
		return t.Leaders[shard]
	}
	return new(record.Leadership)
}

// mayHitLeader is false for a fault that restarted only followers. It loses no write, because the leader still has them all.
func (t *Fates) mayHitLeader(write *bench.Sample, s suspect) bool {
	f, leaders := &t.Spans[s.fault], t.leadersOf(s.shard)
	leader := leaders.LeaderAt(f.Start).Node
	if s.during || leader == "" || leaders.DeposedBy(f) != "" {
		return true
	}
	hitsLeader := func(r restart) bool { return len(r.nodes) == 0 || slices.Contains(r.nodes, leader) }
	return slices.ContainsFunc(t.restartsAfter(write, s.fault, s.shard), hitsLeader)
}
