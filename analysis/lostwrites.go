package analysis

import (
	"iter"
	"slices"
	"time"

	"nines/bench"
	"nines/results"
)

// Writes counts lost writes. It applies when probes write each key once, so that the final read of a key
// shows whether its write survived. Other writes are counted only if they are shown to be lost, because
// most are overwritten before anything shows whether they survived.
type Writes struct {
	Acknowledged int `json:"acknowledged"`
	Lost         int `json:"lost"` // acknowledged, and proven to be missing afterwards
	// Unread were acknowledged, and their fate is unknown: the final read failed, or missed them on a node that
	// may lag, or a broker may still hold them. If there are any, Lost is only a lower bound, and LostUpper is
	// the sum of both. Otherwise LostUpper is 0.
	Unread    int `json:"unread,omitempty"`
	LostUpper int `json:"lost_upper,omitempty"`
	// Reads counts the successful reads that were sent after their key's write was acknowledged. Missed
	// counts those that did not find the write.
	Reads  int `json:"reads"`
	Missed int `json:"missed"`
	// Of the lost writes, Before were acknowledged before the fault that lost them, and Deposed after it
	// had begun, by a leader that was then replaced. Queued is the part of Deposed that had waited for longer
	// than the deadline, as at a paused node. It grows with the client timeout.
	Before  int `json:"lost_before,omitempty"`
	Deposed int `json:"lost_deposed,omitempty"`
	Queued  int `json:"lost_queued,omitempty"`
	// Workload is the part of Lost, and of Acknowledged, that are not probes.
	Workload int `json:"lost_workload,omitempty"`
}

// Add adds the counts of o to w.
func (w *Writes) Add(o *Writes) {
	w.Acknowledged, w.Lost, w.Unread = w.Acknowledged+o.Acknowledged, w.Lost+o.Lost, w.Unread+o.Unread
	w.Reads, w.Missed = w.Reads+o.Reads, w.Missed+o.Missed
	w.Before, w.Deposed, w.Queued = w.Before+o.Before, w.Deposed+o.Deposed, w.Queued+o.Queued
	w.Workload += o.Workload
	w.setUpperBound()
}

func (w *Writes) setUpperBound() {
	if w.Unread > 0 {
		w.LostUpper = w.Lost + w.Unread
	}
}

// A fate is what happened to a write.
type fate struct {
	acknowledged time.Duration // [bench.Never] if it was not acknowledged
	end          finalState
	write        *bench.Sample
	lostTo       *span // the fault that lost the write; nil if it survived or no fault is to blame
	ofWorkload   bool
}

// allFates yields the fates of the probe writes and of the workload's lost writes.
func (t *trial) allFates(yield func(fate) bool) {
	for _, f := range t.fates {
		if !yield(f) {
			return
		}
	}
	slices.Values(t.workloadLost)(yield)
}

type finalState uint8

const (
	unread finalState = iota // nothing proves either of the others
	present
	missing
)

// finalReadsMayLag reports whether a write that a final read did not find may still exist on another node.
func (t *trial) finalReadsMayLag() bool {
	return t.Facts.MayLag && !t.Facts.Guarantees.Linearizable()
}

// writtenOnce returns the fate of each key that probes wrote, or nil if they overwrote keys.
func (t *trial) writtenOnce() map[uint64]fate {
	if !t.Facts.Once || t.kind().UsesBroker() {
		return nil
	}
	all := make(map[uint64]fate)
	for i := range t.Samples {
		if s := &t.Samples[i]; t.isProbe(s) && s.Kind == bench.Write {
			f := fate{acknowledged: bench.Never, write: s}
			if s.Outcome == bench.OK {
				f.acknowledged = s.Done
			}
			all[s.Key] = f
		}
	}
	for i := range t.Samples {
		s := &t.Samples[i]
		if f, ok := all[s.Key]; ok && s.Class == bench.Final && s.Outcome == bench.OK {
			if s.Result != bench.IdleValue {
				f.end = present
			} else if !t.finalReadsMayLag() {
				f.end = missing
			}
			all[s.Key] = f
		}
	}
	for key, f := range all {
		if f.end == missing && f.acknowledged != bench.Never {
			f.lostTo = t.faultThatLost(f.write)
			all[key] = f
		}
	}
	return all
}

// lost reports whether a probe is a write that was acknowledged after the start of the fault that lost it.
// Such a write does not count as service. An earlier write does, even if the fault undid it.
func (t *trial) lost(s *bench.Sample) bool {
	if s.Kind != bench.Write || s.Outcome != bench.OK {
		return false
	}
	if t.messages != nil {
		return t.messages.lostAfter[s.Arg]
	}
	f := t.fates[s.Key].lostTo
	return f != nil && s.Done >= f.Start
}

// beforeFault is how long before a fault a lost write is still attributed to it. Such a write had not
// been replicated beyond the node that was hit.
const beforeFault = time.Second

// writesOf counts the writes and reads of the k-th fault, from shortly before it until shortly before
// the next fault, or the end. The first fault also gets everything before it. A lost write counts for
// the fault that lost it, because a power loss drops unsynced writes of any age.
func (t *trial) writesOf(k int) *Writes {
	from, until := t.faults[k].Start-beforeFault, bench.Never
	if k == 0 {
		from = -bench.Never
	}
	if next := t.faults[k].limit; next < t.end {
		until = next - beforeFault
	}
	return t.writesIn(from, until)
}

// writesIn counts the writes that were acknowledged, and the reads that were sent, in [from, until).
func (t *trial) writesIn(from, until time.Duration) *Writes {
	if t.messages != nil {
		return t.messagesIn(from, until)
	}
	if t.fates == nil {
		return nil
	}
	w := t.countFates(t.allFates, from, until)
	for i := range t.Samples {
		s := &t.Samples[i]
		if !t.isProbe(s) || s.Kind != bench.Read || s.Outcome != bench.OK || s.Sent < from || s.Sent >= until {
			continue
		}
		if f, ok := t.fates[s.Key]; ok && f.acknowledged < s.Sent {
			w.Reads++
			if s.Result == bench.IdleValue {
				w.Missed++
			}
		}
	}
	return w
}

// countFates counts the writes that were acknowledged in [from, until), or lost by a fault in that period.
func (t *trial) countFates(all iter.Seq[fate], from, until time.Duration) *Writes {
	w := new(Writes)
	for f := range all {
		at := f.acknowledged
		if f.lostTo != nil {
			at = f.lostTo.Start - beforeFault // where that fault's period begins, however soon the next one follows
		}
		if at == bench.Never || at < from || at >= until {
			continue
		}
		w.Acknowledged++
		switch f.end {
		case missing:
			if w.Lost++; f.ofWorkload {
				w.Workload++
			}
			if t.deposingFault(f.write) != nil {
				w.Deposed++
				if f.write.Service() > t.Facts.Deadline {
					w.Queued++
				}
			} else if f.lostTo != nil && precedes(f.write, f.lostTo) {
				w.Before++
			}
		case unread:
			w.Unread++
		}
	}
	w.setUpperBound()
	return w
}

// deposingFault returns the fault after whose start a write was acknowledged by a leader that had been
// replaced, or was replaced before the next fault. It returns nil if there is none.
func (t *trial) deposingFault(write *bench.Sample) *span {
	node := t.node(write.Node)
	leader := t.leaders.roleAt(node, write.Sent).Leader
	for i := range slices.Backward(t.faults) {
		f, next := &t.faults[i], bench.Never
		if f.limit < t.end {
			next = f.limit
		}
		if write.Done <= f.Injected || write.Done > max(f.End, next) {
			continue
		}
		// The old leader's own status may change before it stops accepting writes.
		if old := t.leaders.deposedBy(f); old != "" && (leader == old || node == old && write.Sent < f.End+t.Facts.Election) {
			return f
		}
		// The new leader may itself be replaced, for example when the old leader returns.
		if leader != "" && t.leaders.replaced(leader, write.Done, next) {
			return f
		}
	}
	return nil
}

// precedes reports whether a write was acknowledged before a fault took effect.
func precedes(write *bench.Sample, f *span) bool {
	effective := max(f.Start, f.Injected)
	if stopsNodes(f) {
		effective += 100 * time.Millisecond // a response may arrive after its sender has died
	}
	return write.Done <= effective
}

func stopsNodes(f *span) bool { return durabilityNeeded(&f.Interval).Covers(results.DurableOnCrash) }

// faultThatLost returns the likeliest cause of a lost write: the fault that deposed the leader which
// acknowledged it, or else the next fault that stopped nodes or replaced the leader. If there is
// neither, it returns the latest fault before the write, or nil.
func (t *trial) faultThatLost(write *bench.Sample) *span {
	if f := t.deposingFault(write); f != nil {
		return f
	}
	if latest := t.latestFault(write); latest != nil && len(t.leaders.terms) == 0 {
		return latest // without leader events, that fault may have deposed the write's leader unnoticed
	}
	for i := range t.faults {
		f := &t.faults[i]
		if precedes(write, f) && (stopsNodes(f) || t.leaders.deposedBy(f) != "") {
			return f
		}
	}
	return t.latestFault(write)
}
