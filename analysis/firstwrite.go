package analysis

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"nines/bench"
)

// A writeLog returns the write probes that succeeded, sorted by completion time. Few trials need it.
type writeLog func() []*bench.Sample

func (t *trial) writeLog() writeLog {
	return sync.OnceValue(func() (all []*bench.Sample) {
		for i := range t.Samples {
			if s := &t.Samples[i]; t.isProbe(s) && s.Kind != bench.Read && s.Outcome == bench.OK && !t.lost(s) {
				all = append(all, s)
			}
		}
		slices.SortFunc(all, func(a, b *bench.Sample) int { return cmp.Compare(a.Done, b.Done) })
		return all
	})
}

// firstWrite returns the time from the injection until a write succeeded again: the end of the first
// outage of writes, however long the later ones are. It is 0 if no such outage began while the fault was
// active. In a sharded system, it uses the shard with the longest outage.
func (t *trial) firstWrite(f span, shards []outages, writes writeLog) Phase {
	healed := ms(f.HealFrom)
	if f.HealFrom-f.Injected <= t.Facts.Probe { // an annotation, or another fault without a duration, has its effect later
		healed = ms(f.limit)
	}
	var worst []Outage
	for _, o := range shards {
		if !o.gaps.Measured {
			return Phase{After: MS(nan)}
		}
		parts, _ := o.gaps.during(f, ms(o.gapSlack))
		// An outage that healing caused may appear to start earlier, but not as early as a brief fault.
		slack := min(ms(o.gapSlack), (healed-ms(f.Start))/2)
		if len(parts) > 0 && !parts[0].since(healed, slack) && sum(parts).Longest > sum(worst).Longest {
			worst = parts
		}
	}
	if worst == nil {
		return Phase{}
	}
	effective := max(f.Start, min(f.Injected, worst[0].Start.duration()))
	for len(worst) > 1 && writes.onlySentBefore(effective, middle(worst[0]), middle(worst[1])) {
		worst = worst[1:]
	}
	return Phase{worst[0].Start + worst[0].Length - ms(f.Start), worst[0].Censored}
}

func middle(o Outage) time.Duration { return (o.Start + o.Length/2).duration() }

// onlySentBefore reports whether writes completed in [from, to), and all of them were sent before a
// given time. The late response to a write that preceded the fault does not show that writes work again.
func (log writeLog) onlySentBefore(sent, from, to time.Duration) bool {
	all := log()
	at := func(t time.Duration) int {
		i, _ := slices.BinarySearchFunc(all, t, func(s *bench.Sample, t time.Duration) int { return cmp.Compare(s.Done, t) })
		return i
	}
	completed := all[at(from):at(to)]
	return len(completed) > 0 && !slices.ContainsFunc(completed, func(s *bench.Sample) bool { return s.Sent >= sent })
}
