package loss

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
)

// A Write is an acknowledged write that the history shows to be lost.
type Write struct {
	Write    bench.Sample
	Read     *bench.Sample // for a register, the read that found an older value
	Unproven bool          // only a final read shows it, and that may have come from a node that lags
}

// AddProven adds what the consistency checks have shown: the lost writes other than the probes that write each key once.
func (t *Fates) AddProven(losses []Write) {
	for i := range losses {
		w := &losses[i].Write
		if t.writeOf(w.Key) != nil && w.Kind != bench.Transact {
			continue
		}
		f := fate{acknowledged: w.Done, end: unread, write: w, ofWorkload: true}
		if !losses[i].Unproven {
			f.end = missing
			f.lostTo = t.causeOf(w)
		}
		t.workloadLost = append(t.workloadLost, f)
	}
}

// Writes counts lost writes. It applies when probes write each key once, so that the final read of a key
// shows whether its write survived. Other writes are counted only if they are shown to be lost, because
// most are overwritten before anything shows whether they survived. In an imported history with final reads, it
// counts all writes.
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
	// Workload is the part of Lost that are not probes. Acknowledged has them too, and an application's other writes.
	Workload int `json:"lost_workload,omitempty"`
	// Ambiguous is the part of Lost that several faults could have lost. Such a write counts for the first of them,
	// and is in AlsoPossible of the others.
	Ambiguous    int `json:"lost_ambiguous,omitempty"`
	AlsoPossible int `json:"lost_also_possible,omitempty"`
}

// Add adds the counts of o to w.
func (w *Writes) Add(o *Writes) {
	w.Acknowledged, w.Lost, w.Unread = w.Acknowledged+o.Acknowledged, w.Lost+o.Lost, w.Unread+o.Unread
	w.Reads, w.Missed = w.Reads+o.Reads, w.Missed+o.Missed
	w.Before, w.Deposed, w.Queued = w.Before+o.Before, w.Deposed+o.Deposed, w.Queued+o.Queued
	w.Workload += o.Workload
	w.Ambiguous += o.Ambiguous
	w.AlsoPossible += o.AlsoPossible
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
	lostTo       cause // empty if it survived
	ofWorkload   bool
}

// lostAfterFault reports whether the write was acknowledged after the start of the fault that lost it.
func (f fate) lostAfterFault() bool {
	return f.lostTo.fault != nil && f.acknowledged >= f.lostTo.fault.Start
}

// allFates yields the fates of the probe writes and of the workload's lost writes.
func (t *Fates) allFates(yield func(fate) bool) {
	for _, w := range t.once {
		f, lost := t.onceLost[w.key]
		if !lost {
			f = fate{acknowledged: w.acknowledged, end: w.end}
		}
		if f.end == unread { // only its shard is of interest
			f.write = &bench.Sample{Key: w.key, Node: w.node, Kind: bench.Write, Class: t.Facts.ProbeClass()}
		}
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

// An onceWritten is the part of a [fate] that is kept for each of the millions of keys that probes may write.
type onceWritten struct {
	key          uint64
	acknowledged time.Duration
	node         uint16
	end          finalState
}

// writeOf returns the probe that wrote a key once, or nil.
func (t *Fates) writeOf(key uint64) *onceWritten {
	i, found := slices.BinarySearchFunc(t.once, key, func(w onceWritten, key uint64) int { return cmp.Compare(w.key, key) })
	if !found {
		return nil
	}
	return &t.once[i]
}

// compareFinalReads finds the fate of each key that probes wrote, unless they overwrote keys. The keys that were written
// once through an application count too.
func (t *Fates) compareFinalReads() {
	if !t.Facts.Once || t.Kind().UsesBroker() {
		return
	}
	isKeyed := func(s *bench.Sample) bool { return record.ThroughApplication(&t.Facts, s) && t.Facts.Application.Keyed }
	writes := record.Select(&t.Input, func(s *bench.Sample) bool {
		return (t.IsProbe(s) || isKeyed(s) && s.Class != bench.Attempt) && s.Kind == bench.Write
	})
	t.once = make([]onceWritten, 0, writes.Len())
	for s := range writes.All {
		w := onceWritten{key: s.Key, acknowledged: bench.Never, node: s.Node}
		if s.Outcome == bench.OK {
			w.acknowledged = s.Done
		}
		t.once = append(t.once, w)
	}
	slices.SortFunc(t.once, func(a, b onceWritten) int { return cmp.Compare(a.key, b.key) })
	if t.Kind().HasApplication() {
		t.once = withoutOverwritten(t.once)
	}
	for s := range t.Each {
		if s.Class != bench.Final || s.Outcome != bench.OK {
			continue
		}
		switch w := t.writeOf(s.Key); {
		case w == nil:
		case s.Result != bench.IdleValue:
			w.end = present
		case !t.FinalReadsMayLag():
			w.end = missing
		}
	}
	t.onceLost = make(map[uint64]fate)
	for s := range writes.All {
		if w := t.writeOf(s.Key); s.Outcome == bench.OK && w != nil && w.end == missing {
			t.onceLost[s.Key] = fate{acknowledged: s.Done, end: missing, write: new(*s), lostTo: t.causeOf(s), ofWorkload: isKeyed(s)}
		}
	}
}

// withoutOverwritten removes the keys that a sorted list has several times.
func withoutOverwritten(all []onceWritten) []onceWritten {
	kept := make([]onceWritten, 0, len(all))
	for i, w := range all {
		if (i == 0 || all[i-1].key != w.key) && (i+1 == len(all) || all[i+1].key != w.key) {
			kept = append(kept, w)
		}
	}
	return kept
}

// LostAfterFault reports whether a probe is a write that was acknowledged after the start of the fault that lost it.
// Such a write does not count as service. An earlier write does, even if the fault undid it.
func (t *Fates) LostAfterFault(s *bench.Sample) bool {
	if s.Kind != bench.Write || s.Outcome != bench.OK {
		return false
	}
	if t.Messages != nil {
		return t.Messages.lostAfter[s.Arg]
	}
	return t.onceLost[s.Key].lostAfterFault()
}

// beforeFault is how long before a fault a lost write is still attributed to it. Such a write had not
// been replicated beyond the node that was hit.
const beforeFault = time.Second

// OfFault counts the writes and reads of the k-th fault, from shortly before it until shortly before
// the next fault, or the end. The first fault also gets everything before it. A lost write counts for
// the fault that lost it, because a power loss drops unsynced writes of any age.
func (t *Fates) OfFault(k int) *Writes {
	if t.imported != nil {
		return &t.importedByFault[k]
	}
	from, until := t.Spans[k].Start-beforeFault, bench.Never
	if k == 0 {
		from = -bench.Never
	}
	if next := t.Spans[k].Limit; next < t.End {
		until = next - beforeFault
	}
	w := t.writesIn(from, until)
	if w != nil {
		w.AlsoPossible = t.alsoPossible(k)
	}
	return w
}

// alsoPossible counts the writes that the k-th fault could have lost, and that count for an earlier one.
func (t *Fates) alsoPossible(k int) (writes int) {
	lost := slices.AppendSeq(slices.Clone(t.workloadLost), maps.Values(t.onceLost))
	if t.Messages != nil {
		lost = t.Messages.fates
	}
	for _, f := range lost {
		if slices.Contains(f.lostTo.others, k) {
			writes++
		}
	}
	return writes
}

// writesIn counts the writes that were acknowledged, and the reads that were sent, in [from, until).
func (t *Fates) writesIn(from, until time.Duration) *Writes {
	if t.Messages != nil {
		return t.messagesIn(from, until)
	}
	if t.once == nil {
		return nil
	}
	w := t.countFates(t.allFates, from, until)
	for s := range t.Each {
		if !t.IsProbe(s) || s.Kind != bench.Read || s.Outcome != bench.OK || s.Sent < from || s.Sent >= until {
			continue
		}
		if f := t.writeOf(s.Key); f != nil && f.acknowledged < s.Sent {
			w.Reads++
			if s.Result == bench.IdleValue {
				w.Missed++
			}
		}
	}
	return w
}

// countFates counts the writes that were acknowledged in [from, until), or lost by a fault in that period.
func (t *Fates) countFates(all iter.Seq[fate], from, until time.Duration) *Writes {
	w := new(Writes)
	for f := range all {
		at := f.acknowledged
		fault := f.lostTo.fault
		if fault != nil {
			at = fault.Start - beforeFault // where that fault's period begins, however soon the next one follows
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
			if len(f.lostTo.others) > 0 {
				w.Ambiguous++
			}
			if f.lostTo.deposed {
				w.Deposed++
				if f.write.Service() > t.Facts.Deadline {
					w.Queued++
				}
			} else if fault != nil && precedes(f.write, fault) {
				w.Before++
			}
		case unread:
			w.Unread++
		}
	}
	w.setUpperBound()
	return w
}
