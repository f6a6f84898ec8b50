package verdict

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
)

// A value was discarded if the authoritative copy of its key later held an older value, and never held it
// again. The final reads show that copy, and so do the reads of a leader that took over after the value was
// written. A discarded value that had been acknowledged is a lost write, and one that had been read was
// rolled back.

// A valueHistory is what happened to one value of a key.
type valueHistory struct {
	written      bool
	rejected     bool          // a write of the value was rejected
	write        *bench.Sample // the value's last acknowledged write, or nil
	sent         time.Duration // when the value's first write was sent
	acknowledged time.Duration // when the value's last write was acknowledged; Never if a write got no response
	writes       int
	reads        int
	firstRead    time.Duration // when the first read of the value finished
	// authoritative is the last read or swap that found the value in the authoritative copy, or nil. leader is who had
	// that copy, and since when.
	authoritative *bench.Sample
	leader        record.LeaderTerm

	rolledBack bool
	lostIn     *bench.Sample // the read that shows the value to be lost, or nil
}

// valueHistories holds the values of each key.
type valueHistories map[uint64]map[uint64]*valueHistory

func (all valueHistories) of(key, value uint64) *valueHistory {
	if all[key] == nil {
		all[key] = map[uint64]*valueHistory{}
	}
	v := all[key][value]
	if v == nil {
		v = &valueHistory{sent: bench.Never, acknowledged: -bench.Never, firstRead: bench.Never}
		if value == bench.IdleValue {
			v.written, v.sent = true, -bench.Never
		}
		all[key][value] = v
	}
	return v
}

func (t *trial) valuesOf(ops []bench.Sample) valueHistories {
	all := valueHistories{}
	for i := range ops {
		s := &ops[i]
		if record.FoundValue(s) {
			v := all.of(s.Key, s.Result)
			if s.Kind == bench.Read && s.Class != bench.Final {
				v.reads, v.firstRead = v.reads+1, min(v.firstRead, s.Done)
			}
			if leader, ok := t.authorityOf(s); ok && !v.authoritativeAfter(s) {
				v.authoritative, v.leader = s, leader
			}
		}
		switch {
		case record.MayHaveWritten(s):
			v, done := all.of(s.Key, s.Arg), bench.Never
			if s.Outcome == bench.OK {
				v.write, done = s, s.Done
			}
			v.writes++
			v.written, v.sent, v.acknowledged = true, min(v.sent, s.Sent), max(v.acknowledged, done)
		case s.Kind != bench.Read && s.Outcome == bench.Rejected, bench.IsMismatch(s):
			all.of(s.Key, s.Arg).rejected = true
		}
	}
	for _, values := range all {
		t.markDiscarded(values)
	}
	return all
}

// appliedBy returns a time by which every write of the value had taken effect. A read shows that too, unless
// the value was written repeatedly.
func (v *valueHistory) appliedBy() time.Duration {
	if v.writes == 1 && v.sent > -bench.Never {
		return min(v.acknowledged, v.firstRead)
	}
	return v.acknowledged
}

// authoritativeAfter reports whether the authoritative copy held the value in a read that was not sent
// before the given one.
func (v *valueHistory) authoritativeAfter(read *bench.Sample) bool {
	return v.authoritative != nil && v.authoritative.Sent >= read.Sent
}

// authorityOf reports whether a read shows the authoritative copy, rather than a replica that lags or a
// leader that has been deposed. That copy has every surviving write that was sent before leader.from. For a
// final read, leader has no node.
func (t *trial) authorityOf(read *bench.Sample) (leader record.LeaderTerm, ok bool) {
	if read.Class == bench.Final {
		return record.LeaderTerm{From: read.Sent}, !t.FinalReadsMayLag()
	}
	leader, ok = t.leaderOf(read)
	return leader, ok && t.Facts.Guarantees.LeaderReads && !record.ThroughApplication(&t.Facts, read) // it may have a cache
}

// hadCaughtUp reports whether the authoritative copy was complete when a read was sent. Until it acknowledges
// writes, a new leader may still be applying those that its predecessor acknowledged.
func (t *trial) hadCaughtUp(leader record.LeaderTerm, read *bench.Sample) bool {
	first, ok := t.firstWrites[leader]
	return read.Class == bench.Final || ok && first < read.Sent
}

// leaderOf returns the newest leader when an operation was sent, and whether the operation went to it.
func (t *trial) leaderOf(s *bench.Sample) (leader record.LeaderTerm, ok bool) {
	l := t.LeadersOf(s)
	if leader = l.LeaderAt(s.Sent); leader.Node == "" {
		return leader, false
	}
	if t.isPinned(s) {
		return leader, l.RoleAt(t.AnsweredBy(s), s.Sent).Leader == leader.Node
	}
	return leader, !slices.ContainsFunc(l.Nodes, func(n string) bool { return n != leader.Node && l.RoleAt(n, s.Sent).Leads })
}

// isPinned reports whether an operation went to the leader that its node followed, rather than along an
// application's route or to the shard of its key.
func (t *trial) isPinned(s *bench.Sample) bool {
	return !record.HasShardGroups(&t.Facts) && (t.Kind().LoadChoosesNodes() || s.Class == bench.Probe)
}

// firstWritesOfLeaders returns when each leader first acknowledged a write. It returns nil unless leaders
// serve the reads.
func (t *trial) firstWritesOfLeaders() map[record.LeaderTerm]time.Duration {
	if !t.Facts.Guarantees.LeaderReads {
		return nil
	}
	first := map[record.LeaderTerm]time.Duration{}
	for s := range t.Each {
		if s.Outcome != bench.OK || !record.MayHaveWritten(s) || record.ThroughApplication(&t.Facts, s) {
			continue
		}
		if leader, ok := t.leaderOf(s); ok && (first[leader] == 0 || s.Done < first[leader]) {
			first[leader] = s.Done
		}
	}
	return first
}

// predates reports whether a value was written before a leader took over, or at a leader before it.
func (t *trial) predates(v *valueHistory, leader record.LeaderTerm) bool {
	if v.sent < leader.From {
		return true
	}
	if v.write == nil || !t.isPinned(v.write) {
		return false
	}
	followed := t.LeadersOf(v.write).RoleAt(t.AnsweredBy(v.write), v.write.Done).Leader
	return followed != "" && followed != leader.Node
}

// markDiscarded finds the values of one key that were lost or rolled back.
func (t *trial) markDiscarded(values map[uint64]*valueHistory) {
	written := slices.DeleteFunc(slices.Collect(maps.Values(values)), func(v *valueHistory) bool { return !v.written })
	slices.SortFunc(written, func(a, b *valueHistory) int { return cmp.Compare(a.sent, b.sent) })
	for _, older := range written {
		read := older.authoritative
		if read == nil {
			continue
		}
		for _, v := range written[sort.Search(len(written), func(i int) bool { return written[i].sent > older.appliedBy() }):] {
			if v.sent >= read.Sent {
				break
			}
			if v == older || v.authoritativeAfter(read) || !t.predates(v, older.leader) {
				continue
			}
			v.rolledBack = v.rolledBack || v.firstRead < read.Sent
			if v.write != nil && v.acknowledged < read.Sent && t.hadCaughtUp(older.leader, read) && (v.lostIn == nil || v.lostIn.Sent < read.Sent) {
				v.lostIn = read
			}
		}
	}
}

// rolledBackReads counts the reads of values that were rolled back.
func (all valueHistories) rolledBackReads() (reads int) {
	for _, values := range all {
		for _, v := range values {
			if v.rolledBack {
				reads += v.reads
			}
		}
	}
	return reads
}

// unwrittenReads counts the reads of values that were not written, and those among them of a value whose
// write was rejected.
func (all valueHistories) unwrittenReads() (reads, rejected int) {
	for _, values := range all {
		for _, v := range values {
			if !v.written {
				reads += v.reads
			}
			if !v.written && v.rejected {
				rejected += v.reads
			}
		}
	}
	return reads, rejected
}
