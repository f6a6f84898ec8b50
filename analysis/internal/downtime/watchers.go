package downtime

import (
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/watches"
	"nines/results/measure/outage"
)

// A watcher is silently behind while it lacks an acknowledged write, and no error has told it so. Its writes are no
// stream for the meter, because they pause whenever the cluster is down. The stream is a regular question instead:
// does the watcher have all writes that were acknowledged by now? It succeeds when the watcher has them or gets an
// error, and fails at the deadline.

// lagPeriod is the time between two of these probes.
const lagPeriod = 10 * time.Millisecond

// Watchers describes the watchers of a trial.
type Watchers struct {
	Behind Outages      `json:"silently_behind"` // the periods in which at least one of them was silently behind
	ByNode []WatcherOut `json:"by_node"`
}

// WatcherOut describes the watcher on one node.
type WatcherOut struct {
	Node        string  `json:"node"`
	Events      int     `json:"events"`
	Errors      int     `json:"errors"`      // how often its stream failed, other than by a compaction
	Compactions int     `json:"compactions"` // how often the server had compacted the changes that it asked for
	Behind      Outages `json:"silently_behind"`
}

// OfWatchers measures when the watchers were silently behind, and adds that to the episodes.
func OfWatchers(load *record.Load, h *watches.History, episodes []Episode) *Watchers {
	t := &trial{Load: load}
	lags := h.Lags()
	all := &Watchers{Behind: t.silentlyBehind(lags)}
	for i, w := range h.Watchers {
		all.ByNode = append(all.ByNode, WatcherOut{
			Node: t.NodeName(w.Node), Events: w.Events, Errors: w.Errors, Compactions: w.Compactions, Behind: t.silentlyBehind(lags[i : i+1]),
		})
	}
	for _, f := range t.MeasuredSpans() {
		// A write that was acknowledged just before a fault may be the first that a watcher lacks.
		parts, _ := all.Behind.during(f, number.Millis(t.Facts.Deadline))
		behind := Sum(parts)
		behind.Censored = behind.Censored || t.InterruptedDuring(f)
		episodes[f.Index].SilentlyBehind = &behind
	}
	return all
}

// silentlyBehind returns the periods in which any of some watchers was.
func (t *trial) silentlyBehind(lags []watches.Lag) Outages {
	if len(lags) == 0 || t.ClientFailed() {
		return notMeasured
	}
	probes := func(yield func(outage.Probe) bool) {
		for at := time.Duration(0); at < t.End; at += lagPeriod {
			p := outage.Probe{Sent: at, Done: at, Outcome: outage.Succeeded}
			for i := range lags {
				p.Done = max(p.Done, lags[i].Until(at))
			}
			if timeout := at + t.Facts.Deadline; p.Done > timeout {
				p.Done, p.Outcome = timeout, outage.Failed
			}
			if !yield(p) {
				return
			}
		}
	}
	st := &probeStream{Period: lagPeriod, Step: lagPeriod}
	rule := outage.RuleOfRun(st.Cadence)
	rule.MinLength = max(rule.MinLength, t.Facts.Deadline)
	rule.Faults = t.faultPeriods()
	gaps := outage.NewMeter(rule, new(outage.BlindSpots)).Replay(probes, t.End)
	return st.summarize(gaps, rule.Shortest())
}
