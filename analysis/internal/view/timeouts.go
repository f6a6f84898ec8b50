package view

import (
	"cmp"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/results"
)

// A TimeoutSweep has the results of one system at several election timeouts.
type TimeoutSweep struct {
	Sweep
	Points []TimeoutPoint // by ascending timeout
}

// A TimeoutPoint has the results at one election timeout.
type TimeoutPoint struct {
	Election, Heartbeat time.Duration
	ElectionMax         time.Duration // upper end of the timeout's range; 0 if it has no range

	Downtime  Value       // of the injections that stopped a leader
	Elections Value       // unnecessary ones per hour; absent without leaders
	Hours     float64     // the measured time behind Elections
	Stall     analysis.MS // the longest time for which a running leader was isolated
}

// TimeoutSweeps returns a sweep for each system whose election timeout a matrix varies. It returns nil unless the
// run stopped nodes, and shows a cost of a long or of a short timeout.
func (r *Run) TimeoutSweeps() (all []TimeoutSweep) {
	varies := func(s *System) bool { return Setting(s.Facts(), "timing", "election") != "" }
	var several, crashes, elections bool
	for _, w := range r.sweeps(varies, "timing", "election", "heartbeat") {
		var points []TimeoutPoint
		for _, s := range w.Cells {
			p := s.timeoutPoint()
			points = append(points, p)
			crashes = crashes || p.Downtime.Present()
			elections = elections || p.unstable()
		}
		slices.SortStableFunc(points, byTimeout)
		several = several || len(points) > 1
		all = append(all, TimeoutSweep{w, points})
	}
	showsCost := crashes || elections && r.StoppedNodes()
	if !several || !showsCost {
		return nil
	}
	return all
}

func byTimeout(a, b TimeoutPoint) int {
	return cmp.Or(cmp.Compare(a.Election, b.Election), cmp.Compare(a.ElectionMax, b.ElectionMax))
}

func (p TimeoutPoint) unstable() bool { return p.Elections.Estimate > 0 }

func (s *System) timeoutPoint() TimeoutPoint {
	f := s.Facts()
	crashes := map[*analysis.Episode]bool{}
	for _, e := range s.episodes() {
		crashes[e.Episode] = e.LeaderDown
	}
	p := TimeoutPoint{
		Election: f.Election, ElectionMax: f.ElectionMax, Heartbeat: f.Heartbeat,
		Downtime:  s.Select(func(e *analysis.Episode) bool { return crashes[e] }).Value(worstDowntime()),
		Elections: s.Value(unnecessaryElections()),
	}
	trials, _ := s.Behind(unnecessaryElections())
	for _, t := range trials {
		p.Hours += t.Facts.Duration.Hours()
		p.Stall = max(p.Stall, longestLeaderStall(t))
	}
	p.Elections.Floor = 3 / p.Hours // the rule of three
	return p
}

// worstDowntime is the downtime of reads, of writes or of both together, whichever is the longest.
func worstDowntime() metric.Metric {
	kinds := []metric.Metric{metric.Downtime.Metric(), metric.ReadDowntime.Metric(), metric.WriteDowntime.Metric()}
	m := kinds[0]
	m.Episode = func(e *metric.Episode) metric.Sample {
		worst := metric.None()
		censored := false
		for _, kind := range kinds {
			x := kind.Episode(e)
			censored = censored || x.Censored
			if !worst.Present() || x.Estimate > worst.Estimate {
				worst = x
			}
		}
		worst.Value = worst.CensoredIf(censored)
		return worst
	}
	return m
}

// unnecessaryElections is a rate per hour. Each election is a short outage, so the same flaws affect both counts.
func unnecessaryElections() metric.Metric {
	return metric.Metric{
		Better: results.Less, Aggregate: metric.Pooled, Group: flaws.OutageCount, Missing: metric.NotApplicable,
		Trial: func(t *analysis.Summary) metric.Sample {
			hours := t.Facts.Duration.Hours()
			if t.Changes == nil || hours <= 0 {
				return metric.None()
			}
			x := metric.Of(float64(t.UnnecessaryElections) / hours)
			x.Base = hours
			return x
		},
	}
}

func longestLeaderStall(t *analysis.Summary) (longest analysis.MS) {
	for _, node := range t.Roles {
		for _, cut := range node.Cut {
			runningLeader := hadRole(node, analysis.RoleLeads, cut.From, cut.From) && !hadRole(node, analysis.RoleDown, cut.From, cut.To)
			if runningLeader && !cut.Partly {
				longest = max(longest, cut.To-cut.From)
			}
		}
	}
	return longest
}

// Status is the worst status of the sweep's values.
func (w TimeoutSweep) Status() (worst Status) {
	for _, p := range w.Points {
		worst = max(worst, p.Downtime.Validity.Status, p.Elections.Validity.Status)
	}
	return worst
}

// Stability is what a sweep shows about the timeout at which unnecessary elections stop.
type Stability int

// The results of a sweep.
const (
	StabilityUnknown Stability = iota // the elections were not counted reliably, or all timeouts were the same
	NeverUnstable                     // nothing shows that the run was able to cause an unnecessary election
	StableFromPoint                   // they occurred, but only below some timeout
	NeverStable                       // they occurred at the longest timeout
)

// Stability returns the sweep's result. For [StableFromPoint] it also returns the index of the shortest stable
// timeout, and otherwise -1. A timeout counts as stable only if a shorter one failed under the same conditions.
func (w TimeoutSweep) Stability() (Stability, int) {
	unreliable := func(p TimeoutPoint) bool { return !p.Elections.Present() || p.Elections.Validity.Status >= Invalid }
	if slices.ContainsFunc(w.Points, unreliable) || byTimeout(w.Points[0], w.Points[len(w.Points)-1]) == 0 {
		return StabilityUnknown, -1
	}
	for _, failed := range slices.Backward(w.Points) {
		if !failed.unstable() {
			continue
		}
		// The next point may differ only in its heartbeat.
		if at := slices.IndexFunc(w.Points, func(p TimeoutPoint) bool { return byTimeout(p, failed) > 0 }); at >= 0 {
			return StableFromPoint, at
		}
		return NeverStable, -1
	}
	return NeverUnstable, -1
}
