package assembly

import (
	"cmp"
	"math"
	"math/rand/v2"
	"time"

	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/results"
)

// A Trial is one planned trial of a scenario.
type Trial = setup.Trial

// List returns every trial in the order of the report: by repeat, and then as the scenario lists them.
func List(s *scenario.Scenario) []Trial {
	all := setup.List(s)
	for i, p := range all {
		all[i].Scenario = withEpisodePerNode(p.Scenario, p.System)
	}
	return all
}

// Plan returns the trials in the order in which they run. It goes repeat by repeat, so that drift in the
// machine's speed affects every system and cell alike. Within a repeat the order is random by seed, so
// that no trial always follows the same one and no matrix axis correlates with time. A single repeat
// without a matrix keeps the scenario's order.
func Plan(s *scenario.Scenario) []Trial {
	all := List(s)
	if s.Repeat == 1 && len(s.Matrix) == 0 {
		return all
	}
	ordered := make([]Trial, 0, len(all))
	once := len(all) / s.Repeat
	for r := 1; r <= s.Repeat; r++ {
		for _, i := range rand.New(rand.NewPCG(s.Seed, uint64(r))).Perm(once) {
			ordered = append(ordered, all[(r-1)*once+i])
		}
	}
	return ordered
}

// NodesOf returns the number of nodes of a system in the scenario.
func NodesOf(s *scenario.Scenario, y scenario.System) int {
	if sys, err := SystemOf(y); err == nil {
		return s.SizeOf(&scenario.SystemEntry{Nodes: sys.Nodes, Resizable: sys.Resizable})
	}
	return s.Nodes
}

// trialOverhead is the typical overhead of a trial for start-up, preload, read-back and analysis.
const trialOverhead = 2 * time.Second

// virtualSpeedup is how many times faster than real time a lightly loaded cluster typically runs in virtual time.
const virtualSpeedup = 100

// virtualOverhead replaces [trialOverhead] in virtual time, where no election or settling is waited for.
const virtualOverhead = 300 * time.Millisecond

// Duration estimates the duration of a trial that runs all its remaining episodes.
func Duration(p Trial) time.Duration { return durationFor(p, math.MaxInt) }

// DurationOfPart estimates the duration of a trial that ran only these episodes, and left the rest to a
// continuation.
func DurationOfPart(p Trial, e *results.Episodes) time.Duration {
	if e == nil {
		return Duration(p)
	}
	return durationFor(p, e.Planned-e.Left-e.First)
}

// virtualRate is a high estimate of the operations that a trial in virtual time performs per real
// second.
const virtualRate = 100_000

func durationFor(p Trial, episodes int) time.Duration {
	d := loadTime(p, episodes)
	if p.Virtual() && p.Scenario.Load.Arrivals != scenario.Closed { // a closed loop has no idle time to skip
		const longest = 365 * 24 * time.Hour // prevents overflow
		busy := min(operationsIn(p, d).Total()/virtualRate, longest.Seconds())
		return d/virtualSpeedup + time.Duration(busy*float64(time.Second)) + virtualOverhead
	}
	return d + costTime(p) + trialOverhead
}

// costTime estimates how long the workload runs alone at the end of a trial, to measure its cost.
func costTime(p Trial) time.Duration {
	const typical = 2 * time.Second
	s := p.Scenario
	mixed := s.Probes.Rate > 0 || len(s.Faults) > 0
	loaded := s.Load.Rate > 0 || s.Load.Arrivals == scenario.Closed
	separate := mixed && loaded && !HostFor(p).Shared
	if !separate || p.Virtual() {
		return 0
	}
	return min(typical, s.Duration)
}

// loadTime estimates the length of the warm-up and the measured period, with at most this many episodes.
func loadTime(p Trial, episodes int) time.Duration {
	s := p.Scenario
	d := s.Duration
	if e := chaos.EpisodesOf(s.Faults); e != nil {
		const recovers = 2 * time.Second
		n := min(episodes, e.Episodes-p.First)
		d = min(d, e.At+time.Duration(n)*(faultDuration(p, e)+recovers+e.Rest+cmp.Or(e.Jitter, e.Rest)/2))
	}
	return d + s.Warmup
}

// faultDuration estimates the duration of one fault. A fault that is healed after failover lasts for the
// system's detection time, its reaction time and the hold time. In planned maintenance, it may react for each node.
func faultDuration(p Trial, e *chaos.Step) time.Duration {
	if e.Hold == 0 {
		return e.For
	}
	notices := p.Scenario.Timing.Election
	if sys, err := SystemOf(p.System); err == nil {
		if r, err := sys.Prepare(sys.Effective(p.System.Settings)); err == nil && r.Notices > 0 {
			notices = r.Notices
		}
	}
	acts := 2 * time.Second
	if chaos.IsMaintenance(e.Fault) {
		acts *= time.Duration(p.Scenario.Nodes)
	}
	return min(e.For, notices+acts+e.Hold)
}
