package assembly

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/internal/humanize"
	"nines/workloads"
	"nines/workloads/balance"
)

// load warns of a load that does not take its shape within the measured period.
func (w *warnings) load(s *scenario.Scenario) {
	l := &s.Load
	end := humanize.Span(s.Duration)
	start := scenario.Rate{PerSecond: l.Rate, OfKnee: l.OfKnee}
	changes := func(c scenario.Change) bool { return c.Rate != start }
	switch b := l.Burst; {
	case b != nil && b.Every-b.For >= s.Duration:
		w.idleInCell("load.burst", "no burst happens, because the first would start at %s and the measured period ends at %s: shorten load.burst.every, or raise duration",
			humanize.Span(b.Every-b.For), end)
	case b != nil && b.Every > s.Duration:
		w.inCell("load.burst", "the only burst is cut off, because it would end at %s and the measured period ends at %s: shorten load.burst.every, or raise duration",
			humanize.Span(b.Every), end)
	case b != nil && b.Times == 1:
		w.idleInCell("load.burst", "a factor of 1 does not change the rate: want another, such as times: 4")
	case l.Ramp != nil && l.Ramp.To == start:
		w.idleInCell("load.ramp", "it ends at the rate at which it starts: want a final rate other than load.rate")
	case l.Ramp != nil && l.Ramp.Over > s.Duration:
		w.inCell("load.ramp", "it never reaches its final rate, because it takes %s and the measured period ends at %s: shorten load.ramp.over, or raise duration",
			humanize.Span(l.Ramp.Over), end)
	case l.Diurnal != nil && l.Diurnal.Amplitude == 0:
		w.idleInCell("load.diurnal", "an amplitude of 0 does not change the rate: want another, such as 50%%")
	case l.Diurnal != nil && l.Diurnal.Period > s.Duration:
		w.inCell("load.diurnal", "the wave is cut off, because it takes %s and the measured period ends at %s: shorten load.diurnal.period, or raise duration",
			humanize.Span(l.Diurnal.Period), end)
	case len(l.Schedule) > 1 && !slices.ContainsFunc(l.Schedule, changes):
		w.inCell("load.schedule", "all steps have the same rate: want different rates, or load.rate")
	}
	if p := l.Profile(); p.Steady() && l.Rate > 0 && l.Rate*s.Duration.Seconds() < 1 {
		w.inCell("load.rate", "%g per second is less than one operation in the measured period of %s: want a higher rate", l.Rate, end)
	}
	if s.Probes.Period() > s.Duration {
		w.inCell("probes.rate", "%g per second is less than one probe per node in the measured period of %s: want a higher rate, or 0 for none", s.Probes.Rate, end)
	}
}

// policy warns of the settings of a policy that never apply.
func (w *warnings) policy(s *scenario.Scenario) {
	p, err := balance.Parse(s.Load.Policy)
	if err != nil {
		return
	}
	r := p.Retry()
	h, hedges := p.Hedge()
	switch e := setup.WorkloadOf(s.Workload.Name); {
	case r.Timeout >= s.Load.Abandon:
		w.idleInCell("load.policy", "no attempt times out, because clients give up after %s and the timeout is %s: want a timeout below load.abandon",
			humanize.Span(s.Load.Abandon), humanize.Span(r.Timeout))
	case p.IdleRetry():
		w.idleInCell("load.policy", "tries=1 allows no retry, so only a timeout has an effect: raise tries, or set only a timeout, as in retry(tries=1, timeout=1s)")
	case !hedges:
	case h.After >= s.Load.Abandon:
		w.idleInCell("load.policy", "no read is hedged, because clients time out after %s and the hedge is due after %s: want a delay below load.abandon",
			humanize.Span(s.Load.Abandon), humanize.Span(h.After))
	case s.Workload.Reads == 0 || e.Txns():
		w.idleInCell("load.policy", "nothing is hedged, because the workload %s has no reads outside transactions here: remove hedge, or use another workload", e.Name)
	case !slices.ContainsFunc(s.Cast(), func(y scenario.System) bool { return NodesOf(s, y) > 1 }):
		w.idleInCell("load.policy", "nothing is hedged, because there is no second node: remove hedge, or add a replicated system")
	}
}

// rejections warns of a policy that keeps sending requests to followers which reject them.
func (w *warnings) rejections(s *scenario.Scenario) {
	p, err := balance.Parse(s.Load.Policy)
	if err == nil && p.Blind() && !s.Load.Forward && !s.Load.None() && hasFollowers(s) {
		w.inCell("load.forward", "followers reject their part of the workload, because load.policy is %s: set load.policy: leader", p)
	}
}

// hasFollowers reports whether some system of a cell has a single leader, and other nodes.
func hasFollowers(s *scenario.Scenario) bool {
	return slices.ContainsFunc(s.Cast(), func(y scenario.System) bool {
		sys, err := SystemOf(y)
		if err != nil || NodesOf(s, y) == 1 {
			return false
		}
		p, err := sys.Prepare(sys.Effective(y.Settings))
		return err == nil && p.Guarantees.Led()
	})
}

// retries warns of the limits of the load generator that would leave out attempts, and so hide a retry storm.
func (w *warnings) retries(s *scenario.Scenario) {
	l := &s.Load
	p, err := balance.Parse(l.Policy)
	r := p.Retry()
	if err != nil || r.Timeout >= l.Abandon { // policy warns of the latter
		return
	}
	longest := r.Longest()
	if longest > l.Abandon {
		w.inCell("load.abandon", "clients give up a request after %s, but its attempts can take %s: raise load.abandon, or lower the tries, the timeout or the backoff of load.policy",
			humanize.Span(l.Abandon), humanize.Span(longest))
	}
	profile := l.Profile()
	needed := bench.MaxInFlight(profile.Peak(s.Duration), min(longest, l.Abandon))
	if r.Timeout > 0 && l.MaxInFlight > 0 && l.MaxInFlight < needed {
		w.inCell("load.max_in_flight", "the load generator drops requests beyond %d in flight, which can hide a retry storm of %d: remove it", l.MaxInFlight, needed)
	}
}

// settings warns of the settings of systems that their other settings, or the workload, leave without an effect.
func (w *warnings) settings(s *scenario.Scenario) {
	for i, y := range s.Systems {
		sys, err := SystemOf(y)
		if err != nil || sys.Ignores == nil {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(y.Settings)) {
			if why := sys.Ignores(name, y.Settings, setup.WorkloadOf(s.Workload.Name).Txns()); why != "" {
				w.idleInCell(fmt.Sprintf("systems[%d].%s", i, name), "it has no effect %s: remove it", why)
			}
		}
	}
}

// faults warns of the injections that the end of the measured period prevents, and of arguments that have no effect.
func (w *warnings) faults(s *scenario.Scenario) {
	end := humanize.Span(s.Duration)
	for i, step := range s.Faults {
		path := fmt.Sprintf("faults[%d]", i)
		if text := step.IdleArgument(s.CPU.Limit); text != "" {
			w.idleInCell(path+".fault", "%s", text)
		}
		w.quota(path+".fault", step.HighestQuota())
		injections := step.Episodes
		if step.Episodes == 0 {
			injections = len(chaos.Expand([]chaos.Step{step}, s.Seed, s.Duration))
		}
		switch fit, choices := episodesWithin(step, s.Duration), alternatives(step.Fault); {
		case fit < step.Episodes:
			w.inCell(path+".episodes", "only about %d of %d fit into the measured period of %s: remove duration, whose default fits all, or lower episodes",
				fit, step.Episodes, end)
		case step.Every > 0 && injections == 1:
			w.idleInCell(path+".every", "the fault is never repeated, because the second injection, at %s for %s, does not fit into the measured period of %s: "+
				"want a shorter interval or a longer duration", humanize.Span(step.At+step.Every), humanize.Span(step.For), end)
		case injections < choices:
			w.inCell(path+".fault", "each-of has %d faults, but a trial has only %s, so some never happen: want one injection for each, with every or episodes",
				choices, humanize.Count(injections, "injection"))
		}
	}
}

// quota warns of a CPU quota that is probably meant in millicores or as a percentage.
func (w *warnings) quota(field string, cpus float64) {
	const implausible = 32 // nodes of a benchmark hardly ever use that many
	if cpus > implausible {
		w.inCell(field, "a quota of %g CPUs is unlikely to limit a node: if you meant millicores, write %[1]gm", cpus)
	}
}

// episodesWithin estimates how many episodes of a step start in a measured period, if the system recovers
// at once. An episode starts only if its recovery timeout fits too.
func episodesWithin(s chaos.Step, period time.Duration) int {
	if s.Episodes == 0 {
		return 0
	}
	jitter := cmp.Or(s.Jitter, s.Rest)
	usual := cmp.Or(s.Hold, s.For) + s.Rest + jitter/2
	longest := s.For + s.Recover + s.Rest + jitter
	return 1 + int(max(0, period-s.At-longest)/usual)
}

// alternatives counts the different faults that a step cycles through. A schedule has each of them once
// before it repeats any.
func alternatives(f chaos.Fault) int {
	most := time.Duration(1 + strings.Count(f.String(), ","))
	seen := map[string]bool{}
	for _, o := range chaos.Expand([]chaos.Step{{Every: 1, Fault: f}}, 0, most) {
		seen[o.Fault.String()] = true
	}
	return len(seen)
}

// fractions warns of the fractions that are probably in the wrong unit, or have no effect at their value.
func (w *warnings) fractions(s *scenario.Scenario) {
	const percent = 0.01
	var amplitude float64
	if s.Load.Diurnal != nil {
		amplitude = s.Load.Diurnal.Amplitude
	}
	k := &s.Workload
	for _, f := range []struct {
		field string
		value float64
	}{
		{"load.rate", s.Load.OfKnee},
		{"load.diurnal.amplitude", amplitude},
		{"workload.reads", k.Reads},
		{"workload.cas", k.CAS},
	} {
		if f.value > 0 && f.value < percent {
			w.inCell(f.field, "%.6g%% is less than one in a hundred: if you meant the fraction %.6[1]g, write %.6g%%", f.value/percent, f.value/percent/percent)
		}
	}
	if hint := humanize.LowTarget(s.SLO.Target); hint != "" {
		w.inCell("slo.target", "%s", hint)
	}
	if k.Distribution != string(workloads.Hotspot) {
		return
	}
	if k.HotOps > 0 && k.HotOps <= k.HotKeys {
		w.inCell("workload.hot_ops", "%.6g%% of the operations on %.6g%% of the keys makes them no hotter than the others: want more than hot_keys",
			k.HotOps/percent, k.HotKeys/percent)
	}
}
