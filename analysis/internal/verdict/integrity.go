package verdict

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
)

// No consistency level permits a read of an invented value, or of another key's value. Every system is
// therefore checked for these, whatever it guarantees. The numbers of counters and accounts are not values.

// An invention is a read of a value that no client had sent for that key.
type invention struct {
	read       bench.Sample
	key, value uint64
	scan       bool // the value is that of some key from key on
}

// integrity returns a check if the history has a read of an invented value. Otherwise ok is false. others
// are the results of the other checks.
func (t *trial) integrity(others []Check) (c Check, ok bool) {
	g := t.Facts.Guarantees
	passed := func(c Check) bool { return c.Name == "linearizable" && c.result() == VerdictOK }
	switch {
	case !t.Kind().KnowsWorkload(), g.Reads == storesNothing, t.messages != nil: // an imported history may begin with unknown data, and messages have their own check
		return c, false
	case !t.Facts.Txns && slices.ContainsFunc(others, passed):
		return c, false
	case t.lacksTxnRecords():
		return c, false
	}
	var (
		mu    sync.Mutex
		count int
		first invention
	)
	_ = t.eachPart(t.Samples, func(ops []bench.Sample) { // the other checks report the error
		found := t.inventions(ops)
		mu.Lock()
		defer mu.Unlock()
		for _, x := range found {
			if count++; count == 1 || x.read.Done < first.read.Done {
				first = x
			}
		}
	})
	if count == 0 {
		return c, false
	}
	c = Check{Name: "integrity", Verdict: VerdictIllegal, Anomaly: AnomalyUnwritten, Reads: &ReadAnomalies{Unwritten: count}}
	t.explainInvention(&c, first)
	if count > 1 {
		c.Why += fmt.Sprintf("; %s returned such a value", humanize.Count(count, "read"))
	}
	return waive(c, t.integrityWaiver(&first.read)), true
}

// lacksTxnRecords reports whether it is unknown what some transaction wrote. The other checks report that.
func (t *trial) lacksTxnRecords() bool {
	records := t.txnsByID()
	return slices.ContainsFunc(t.Samples, func(s bench.Sample) bool { return s.Outcome != bench.Dropped && microsOf(&s, records) == nil })
}

// integrityWaiver says why the system may have invented the first such value, or returns "".
func (t *trial) integrityWaiver(read *bench.Sample) string {
	g := t.Facts.Guarantees
	corrupts := func(f record.Span) bool {
		return f.Begins() <= read.Done && record.DurabilityNeeded(&f.Interval) == results.DurableOnCorruption
	}
	switch i := slices.IndexFunc(t.Spans, corrupts); {
	case g.Declared.Reads == "none":
		return turnedOff("reads")
	case g.Declared.Isolation == "none" && t.Facts.Txns:
		return turnedOff("isolation")
	case i >= 0 && !g.Survives.Covers(results.DurableOnCorruption):
		return t.Spans[i].Fault + " damaged its files on purpose"
	}
	return ""
}

// inventions returns the first invented value of each operation that found one.
func (t *trial) inventions(ops []bench.Sample) (all []invention) {
	records, sent := t.txnsByID(), newSentValues()
	for i := range ops {
		for _, m := range microsOf(&ops[i], records) {
			sent.add(m, &ops[i])
		}
	}
	for i := range ops {
		s := &ops[i]
		micros := microsOf(s, records)
		for n, found := range foundBy(s, records) {
			if value, ok := sent.invented(micros[n], found, s.Done); ok {
				all = append(all, invention{*s, micros[n].Key, value, micros[n].Kind == bench.Scan})
				break
			}
		}
	}
	return all
}

// sentValues records when each value was first sent, whatever the outcome of its write.
type sentValues struct {
	at      map[[2]uint64]time.Duration // by key and value
	highest map[uint64]uint64           // by value, the highest key that it was sent for
	numbers map[uint64]bool             // the keys that hold numbers
}

func newSentValues() sentValues {
	return sentValues{map[[2]uint64]time.Duration{}, map[uint64]uint64{}, map[uint64]bool{}}
}

func (v sentValues) add(m bench.Micro, by *bench.Sample) {
	switch {
	case m.Kind == bench.Add:
		v.numbers[m.Key] = true
	case sendsValue(m) && by.Outcome != bench.Dropped:
		if at, ok := v.at[[2]uint64{m.Key, m.Arg}]; !ok || by.Sent < at {
			v.at[[2]uint64{m.Key, m.Arg}] = by.Sent
		}
		v.highest[m.Arg] = max(v.highest[m.Arg], m.Key)
	}
}

func sendsValue(m bench.Micro) bool {
	return m.Kind == bench.Write || m.Kind == bench.CAS || m.Kind == bench.Append
}

// invented returns a value that a micro-operation found although it had not been sent for its key by then.
func (v sentValues) invented(m bench.Micro, found bench.Found, by time.Duration) (value uint64, ok bool) {
	if m.Kind == bench.Write || m.Kind == bench.Append || v.numbers[m.Key] {
		return 0, false
	}
	unsent := func(value uint64) bool {
		key := m.Key
		if m.Kind == bench.Scan {
			if value == bench.UntrackedValue {
				return false
			}
			key = max(key, v.highest[value])
		}
		at, ok := v.at[[2]uint64{key, value}]
		return !ok || at > by
	}
	if i := slices.IndexFunc(found.List, unsent); i >= 0 {
		return found.List[i], true
	}
	return found.Value, found.Value != bench.IdleValue && unsent(found.Value)
}

// explainInvention adds the read to a check, and the write of its value if there was one to another key or
// at a later time.
func (t *trial) explainInvention(c *Check, x invention) {
	shown, records, place := *t, t.txnsByID(), t.names().Place
	shown.Samples = []bench.Sample{x.read}
	where := place(x.key)
	if x.scan {
		where = "a scan from " + where
	}
	how, mu := "which no client had written", sync.Mutex{}
	_ = t.eachPart(t.Samples, func(ops []bench.Sample) { // without the write, the explanation is only shorter
		for i := range ops {
			for _, m := range microsOf(&ops[i], records) {
				if !sendsValue(m) || m.Arg != x.value || ops[i].Outcome == bench.Dropped {
					continue
				}
				mu.Lock()
				if len(shown.Samples) == 1 || ops[i].Sent < shown.Samples[1].Sent {
					shown.Samples, how = append(shown.Samples[:1], ops[i]), "which was written to "+place(m.Key)
					if ops[i].Sent > x.read.Done {
						how += " only afterwards"
					}
				}
				mu.Unlock()
			}
		}
	})
	c.Why = fmt.Sprintf("%s: the read at %s found %s, %s", where, t.formatInstant(x.read.Sent), t.names().Value(x.value), how)
	shown.addWitnesses(c, registers{ops: shown.Samples}, []int{0, 1}[:len(shown.Samples)])
}
