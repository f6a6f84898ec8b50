package loss

import (
	"slices"
	"sort"

	"nines/analysis/internal/record"
	"nines/bench"
)

// CountHistory counts the acknowledged writes of an imported history whose final reads were checked. lost
// are the writes that the check missed, and conclusive is whether it reached a verdict.
func (t *Fates) CountHistory(lost []Write, conclusive bool) {
	losses := map[bench.Sample]int{} // a transaction can lose several writes
	for _, l := range lost {
		losses[l.Write]++
	}
	txns := map[uint64]*bench.Txn{}
	for _, r := range t.Txns {
		txns[r.ID] = r.Txn
	}
	readBack := map[uint64]bool{}
	for s := range t.Each {
		if s.Class == bench.Final && s.Outcome == bench.OK {
			for _, step := range stepsOf(s, txns) {
				readBack[step.Key] = true
			}
		}
	}
	passed := conclusive && len(lost) == 0
	w := new(Writes)
	byFault := make([]Writes, len(t.Spans))
	for s := range t.Each {
		if s.Outcome != bench.OK || record.ChangesNothing(s) {
			continue
		}
		for _, step := range stepsOf(s, txns) {
			if !storesValue(step.Kind) {
				continue
			}
			one := Writes{Acknowledged: 1}
			accountedFor := passed || conclusive && readBack[step.Key]
			if losses[*s] > 0 {
				losses[*s]--
				one.Lost = 1
			} else if !accountedFor {
				one.Unread = 1
			}
			if w.Add(&one); len(byFault) > 0 {
				byFault[t.likeliestFault(s, one.Lost > 0)].Add(&one)
			}
		}
	}
	w.setUpperBound()
	t.imported, t.importedByFault = w, t.withAmbiguity(byFault)
}

// likeliestFault returns the index of the fault for which a write of a history counts.
func (t *Fates) likeliestFault(write *bench.Sample, lost bool) int {
	at := write.Done + beforeFault
	if lost {
		if cause := t.Cause(write); cause != nil {
			at = cause.Start
		}
	}
	return max(0, sort.Search(len(t.Spans), func(k int) bool { return t.Spans[k].Start > at })-1)
}

// withAmbiguity allows for any other fault to have lost a write, because a history does not record its leaders. A
// repetition of the same fault is no other explanation.
func (t *Fates) withAmbiguity(byFault []Writes) []Writes {
	total, ofFault := 0, map[string]int{} // the writes that are or may be lost
	for k, w := range byFault {
		if total += w.Lost + w.Unread; k < len(t.MeasuredSpans()) { // a later one has no results of its own
			ofFault[t.Spans[k].Fault] += w.Lost + w.Unread
		}
	}
	several := slices.ContainsFunc(t.Spans, func(f record.Span) bool { return f.Fault != t.Spans[0].Fault })
	for k := range byFault {
		w := &byFault[k]
		if w.AlsoPossible = total - ofFault[t.Spans[k].Fault]; several {
			w.Ambiguous = w.Lost
		}
	}
	return byFault
}

// stepsOf returns the steps of a transaction, or any other operation as one step.
func stepsOf(s *bench.Sample, txns map[uint64]*bench.Txn) []bench.Micro {
	if s.Kind == bench.Transact && txns[s.TxnID()] != nil {
		return txns[s.TxnID()].Micros
	}
	return []bench.Micro{{Kind: s.Kind, Key: s.Key}}
}

func storesValue(k bench.Kind) bool {
	return k == bench.Write || k == bench.CAS || k == bench.Append || k == bench.Add
}
