package loss

import (
	"nines/analysis/internal/record"
	"nines/bench"
)

// CountHistory counts the acknowledged writes of an imported history whose final reads were checked. lost
// are the writes that the check missed, and conclusive is whether it reached a verdict. No loss is attributed to a
// fault, because a history does not record its leaders.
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
	for s := range t.Each {
		if s.Outcome != bench.OK || record.ChangesNothing(s) {
			continue
		}
		for _, step := range stepsOf(s, txns) {
			if !storesValue(step.Kind) {
				continue
			}
			w.Acknowledged++
			accountedFor := passed || conclusive && readBack[step.Key]
			if losses[*s] > 0 {
				losses[*s]--
				w.Lost++
			} else if !accountedFor {
				w.Unread++
			}
		}
	}
	w.setUpperBound()
	t.imported = w
}

// stepsOf returns the steps of a transaction, or any other operation as one step.
func stepsOf(s *bench.Sample, txns map[uint64]*bench.Txn) []bench.Micro {
	if s.Kind == bench.Transact && txns[s.Arg] != nil {
		return txns[s.Arg].Micros
	}
	return []bench.Micro{{Kind: s.Kind, Key: s.Key}}
}

func storesValue(k bench.Kind) bool {
	return k == bench.Write || k == bench.CAS || k == bench.Append || k == bench.Add
}
