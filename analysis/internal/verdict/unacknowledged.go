package verdict

import (
	"slices"

	"nines/analysis/internal/record"
	"nines/bench"
)

// Some products document that a commit which was never acknowledged can be read, and then be undone by a
// failover. That excuses the reads which saw such a commit, and no other anomaly.

// withoutUnacknowledgedReads runs a check of transactions. If it fails, but passes without the reads that the
// system is allowed, it is waived. If it fails without them too, that is the result.
func (t *trial) withoutUnacknowledgedReads(check func(*trial) Check) Check {
	g, c := t.Facts.Guarantees, check(t)
	if c.Verdict != VerdictIllegal || !g.UnacknowledgedReads || g.Declared.Isolation != "" || t.lossWaiver() != "" ||
		!t.FailedOver() && !t.Kind().OnExistingCluster() { // a proxy hides the failovers of an existing cluster
		return c
	}
	records, unacknowledged := t.txnsByID(), map[[2]uint64]bool{}
	for i := range t.Samples {
		for _, m := range microsOf(&t.Samples[i], records) {
			if t.Samples[i].Outcome == bench.Unknown && sendsValue(m) {
				unacknowledged[[2]uint64{m.Key, m.Arg}] = true
			}
		}
	}
	t.eachFound(records, func(s *bench.Sample, value [2]uint64) {
		if s.Class == bench.Final || writes(s, records) { // the value survived, or an acknowledged commit depends on it
			delete(unacknowledged, value)
		}
	})
	excused := map[*bench.Sample]bool{}
	t.eachFound(records, func(s *bench.Sample, value [2]uint64) { excused[s] = excused[s] || unacknowledged[value] })
	rest := *t
	rest.Samples, rest.Txns = nil, nil
	for i := range t.Samples {
		if s := &t.Samples[i]; !excused[s] {
			if rest.Samples = append(rest.Samples, *s); s.Kind == bench.Transact && records[s.TxnID()] != nil {
				rest.Txns = append(rest.Txns, *records[s.TxnID()])
			}
		}
	}
	if other := check(&rest); other.Verdict == VerdictIllegal || other.Verdict == VerdictUnknown {
		return other
	}
	return waive(c, "a commit that was not acknowledged may be read, and then be undone by a failover ("+g.Source+")")
}

// eachFound calls visit with the key and value of everything that a successful operation found.
func (t *trial) eachFound(records txnRecords, visit func(s *bench.Sample, value [2]uint64)) {
	for i := range t.Samples {
		s := &t.Samples[i]
		micros := microsOf(s, records)
		for n, found := range foundBy(s, records) {
			visit(s, [2]uint64{micros[n].Key, found.Value})
			for _, element := range found.List {
				visit(s, [2]uint64{micros[n].Key, element})
			}
		}
	}
}

// writes reports whether a successful operation changed anything.
func writes(s *bench.Sample, records txnRecords) bool {
	if s.Kind != bench.Transact {
		return record.MayHaveWritten(s)
	}
	return slices.ContainsFunc(microsOf(s, records), func(m bench.Micro) bool { return sendsValue(m) || m.Kind == bench.Add || m.Kind == bench.Pop })
}
