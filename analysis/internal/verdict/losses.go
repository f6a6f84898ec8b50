package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"nines/analysis/internal/loss"
	"nines/analysis/txn"
	"nines/bench"
	"nines/internal/humanize"
)

// losses returns the lost writes, the proven ones first and in the order in which they were sent. It records
// their number in the durability check. A lost write fails some check, or leaves the durability check
// inconclusive if the final reads may lag, so other histories are not searched.
func (t *trial) losses(checks []Check) []loss.Write {
	at := slices.IndexFunc(checks, func(c Check) bool { return c.Name == "durable" })
	if at < 0 || t.messages != nil || checks[at].result() == VerdictNA {
		return nil
	}
	durable := &checks[at]
	*durable = t.unlessLagging(*durable)
	doubtful := t.FinalReadsMayLag() && durable.result() == VerdictUnknown
	if !doubtful && !slices.ContainsFunc(checks, func(c Check) bool { return c.result() == VerdictIllegal }) {
		return nil
	}
	all := t.lostValues()
	if !t.FinalReadsMayLag() {
		all = append(all, t.lostUpdates()...)
	}
	slices.SortFunc(all, func(a, b loss.Write) int {
		return cmp.Or(cmp.Compare(a.Write.Sent, b.Write.Sent), cmp.Compare(a.Write.Arg, b.Write.Arg))
	})
	if len(all) > 0 && durable.result() == VerdictOK {
		*durable = waive(t.overwrittenLoss(all), durable.Waiver)
	}
	durable.Lost = len(all)
	t.blameApplication(durable, all)
	if doubtful {
		all = append(all, t.unprovenLosses(all)...)
	}
	return all
}

// unlessLagging makes a failed durability check inconclusive if a lagging node would explain it.
func (t *trial) unlessLagging(c Check) Check {
	if c.result() != VerdictIllegal || !t.FinalReadsMayLag() {
		return c
	}
	why := "some nodes may not have caught up, and a lagging node would explain this: " + c.Finding()
	return waive(Check{Name: c.Name, Verdict: VerdictUnknown, Why: why}, c.Waiver)
}

// unprovenLosses returns the further writes that would be lost if the final reads did not lag.
func (t *trial) unprovenLosses(proven []loss.Write) (all []loss.Write) {
	known := make(map[bench.Sample]bool)
	for _, l := range proven {
		known[l.Write] = true
	}
	trusting := *t
	trusting.Facts.MayLag = false
	for _, l := range append(trusting.lostValues(), trusting.lostUpdates()...) {
		if !known[l.Write] {
			l.Unproven = true
			all = append(all, l)
		}
	}
	return all
}

// lostValues returns the lost writes of registers.
func (t *trial) lostValues() (all []loss.Write) {
	r, err := t.registers()
	if err != nil { // the checks report the error
		return nil
	}
	var mu sync.Mutex
	_ = t.eachPart(r.ops, func(ops []bench.Sample) { // the count is a lower bound, and the checks report the error
		keys := t.valuesOf(ops)
		mu.Lock()
		defer mu.Unlock()
		for _, values := range keys {
			for _, v := range values {
				if v.lostIn != nil {
					all = append(all, loss.Write{Write: *v.write, Read: new(*v.lostIn)})
				}
			}
		}
	})
	return all
}

// lostUpdates returns the lost appends to lists and queues, and the lost adds to counters.
func (t *trial) lostUpdates() (all []loss.Write) {
	var lost []int
	switch own := t.objectCheck(); {
	case !t.Facts.Txns:
	case own == nil:
		lost = txn.Durable(t.Samples, t.Txns, t.txnOptions()).Lost
	case own.durable != nil:
		lost = own.durable(t.Samples, t.Txns, t.registerOptions(nil)).Lost
	}
	for _, i := range lost {
		all = append(all, loss.Write{Write: t.Samples[i]})
	}
	return all
}

// overwrittenLoss is the durability check of a history whose lost writes were all overwritten before the
// final reads. It cannot pass. Nor is it a violation, because a leader that applied the writes very late
// would have left the same history.
func (t *trial) overwrittenLoss(all []loss.Write) Check {
	first, shown := all[0], *t
	c := Check{Name: "durable", Verdict: VerdictUnknown, Anomaly: AnomalyLostWrite}
	c.Why = fmt.Sprintf("a new leader did not have %s; the final reads cannot confirm that, because the keys were written again",
		humanize.Count(len(all), "acknowledged write"))
	if first.Read != nil {
		shown.Samples = []bench.Sample{first.Write, *first.Read}
		shown.addWitnesses(&c, registers{ops: shown.Samples}, []int{0, 1})
	}
	return c
}

// Durability reports whether the final reads were checked for lost writes, and whether that check passed or
// identified the lost writes.
func (r *Result) Durability() (ran, conclusive bool) {
	for _, c := range r.Checks {
		if c.Name != "durable" {
			continue
		}
		if c.result() == VerdictIllegal {
			identified := len(r.Lost) >= max(1, c.Keys)
			return identified, identified
		}
		return c.result() != VerdictNA, c.result() == VerdictOK
	}
	return false, false
}
