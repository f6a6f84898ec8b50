package verdict

import (
	"fmt"
	"slices"
	"time"

	"nines/analysis/internal/loss"
	"nines/analysis/internal/record"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results"
)

// blameApplication withdraws the waiver of a failed durability check if the database cannot have lost some of the writes.
// A failover or a restart loses the tail of a log. If one leader took a write and then a probe write, and the probe write
// survived, then the first was never in the log.
func (t *trial) blameApplication(c *Check, lost []loss.Write) {
	if c.Observed != VerdictIllegal || !t.Kind().HasApplication() || !t.losesOnlyTails() {
		return
	}
	final, began := map[uint64]*bench.Sample{}, bench.Never
	for i := range t.Samples {
		s := &t.Samples[i]
		if s.Class == bench.Final && s.Outcome == bench.OK {
			final[s.Key] = s
		} else if s.Outcome == bench.OK {
			began = min(began, s.Sent)
		}
	}
	var survivors, shown []bench.Sample
	for _, s := range t.Samples {
		if read := final[s.Key]; s.Class == bench.Probe && s.Kind == bench.Write && s.Outcome == bench.OK && read != nil && read.Result == s.Arg {
			survivors = append(survivors, s)
		}
	}
	for _, l := range lost {
		w, read := l.Write, final[l.Write.Key]
		if !record.ThroughApplication(&t.Facts, &w) || read == nil || read.Result != bench.IdleValue {
			continue
		}
		until := t.undisturbedUntil(began, w.Sent)
		if until > w.Done && slices.ContainsFunc(survivors, func(p bench.Sample) bool { return p.Sent > w.Done && p.Done < until }) {
			shown = append(shown, w, *read)
		}
	}
	if shown == nil {
		return
	}
	*c = Check{Name: c.Name, Verdict: VerdictIllegal, Anomaly: AnomalyLostWrite, Keys: c.Keys, Lost: c.Lost, Unstored: len(shown) / 2}
	c.Why = fmt.Sprintf("the application lost at least %s that no failover or restart explains: no fault was active, and the database kept later writes to the same leader",
		humanize.Count(c.Unstored, "acknowledged write"))
	witness := *t
	witness.Samples = shown[:2]
	witness.addWitnesses(c, registers{ops: witness.Samples}, []int{0, 1})
	c.Fault = "" // none caused it
}

// losesOnlyTails reports whether the system has a single log, and this trial cannot have left holes in it. Eviction and damaged
// files can, and so can a restart of a system whose storage is unknown.
func (t *trial) losesOnlyTails() bool {
	g := t.Facts.Guarantees
	needed, _ := t.worstFailure()
	return g.Led() && t.Facts.Shards == nil && g.Survives != "" && g.Survives != results.DurableNever && g.Declared.Durability != "none" &&
		needed != results.DurableOnCorruption && (g.Source != "" || g.Survives.Covers(needed))
}

// undisturbedUntil returns the end of the period around at in which the cluster had one leader and no fault. Such a period starts
// when the load began or the cluster had recovered. The result is not after at if there is none.
func (t *trial) undisturbedUntil(began, at time.Duration) time.Duration {
	until := bench.Never
	for _, f := range t.Spans {
		switch {
		case f.Recovered > 0 && max(f.Recovered, f.End) <= at:
			began = max(began, f.Recovered)
		case f.Staged > 0:
			until = min(until, f.Staged)
		default:
			until = min(until, f.Start)
		}
	}
	changes := []bench.EventKind{bench.EventLeader, bench.EventNoLeader, bench.EventKilled, bench.EventFailed, bench.EventRestarted, bench.EventLeft}
	for _, e := range t.Events {
		if e.At > began && slices.Contains(changes, e.Kind) {
			until = min(until, e.At-e.Within)
		}
	}
	return until
}
