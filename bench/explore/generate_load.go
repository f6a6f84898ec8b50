package explore

import (
	"slices"
	"strconv"
	"time"

	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
)

// maxRate returns the highest steady rate of a trial.
func (g *generator) maxRate() int {
	switch {
	case g.traits.Slow: // a shorter trial affords more, and needs more to have requests in each phase
		return max(30, int(30*time.Second/max(g.Unit, leastTimeScale)))
	case g.Virtual:
		return 100
	}
	return 200
}

// A loadStyle is what a schedule asks of its load.
type loadStyle struct {
	keys     int  // the number of registers, or 0 for any workload
	multiKey bool // the workload has transactions over several keys
	election bool // the workload is leader-election
	busy     bool // the rate is near the highest
	patient  bool // clients wait for a response until the faults are over
	burst    bool // the load bursts during the last step, and then pauses or resumes
	varies   bool // it pauses, resumes and bursts at random
	stops    bool // it ends early
	idle     bool // only the faults send requests

	timeout time.Duration // of the clients, if the schedule needs a particular one
}

// randomStyle draws a style. registers is the least probability of that workload, whose checks are the sharpest.
func (g *generator) randomStyle(registers float64) loadStyle {
	style := loadStyle{patient: g.Chance(0.25), varies: g.Chance(0.2), stops: g.Chance(0.25)}
	if g.Chance(registers) {
		style.keys = []int{fewKeys, someKeys, manyKeys}[g.IntN(3)]
	}
	return style
}

// load draws the workload, its rate and the probes.
func (g *generator) load(p *Plan, style loadStyle) {
	timeout := g.Around(1, 4)
	if !g.Virtual {
		timeout = max(500*time.Millisecond, min(timeout, 3*time.Second))
	}
	if style.patient {
		timeout = chaos.RoundDuration(g.window + g.tail())
	}
	timeout = max(timeout, style.timeout, g.options.Scenario.Load.Deadline)
	g.clientTimeout = timeout
	p.Required = append(append(p.Required, g.workload(style)...), scenario.Set{Path: abandonField, Value: timeout.String()})
	most := g.maxRate()
	if p.Rate = g.Between(max(2, most/20), most); style.busy {
		busy := min(most, max(30, int(400*time.Second/g.Unit))) // the trials of a slow system are long, and must share the CPUs
		p.Rate = g.Between(busy/3, busy)
	}
	if style.patient || style.timeout > 0 {
		g.limitConnections(p, timeout)
	}
	p.Probes = g.Between(1, max(3, most/20))
	thresholds := len(g.options.Scenario.Thresholds) > 0
	if g.Chance(0.5) && !thresholds {
		p.Optional = append(p.Optional, scenario.Set{Path: "probes.once", Value: "on"})
	}
	if len(p.Faults) > 0 && (style.burst || style.varies) {
		g.phases(p, style.burst)
	}
	if style.stops { // later writes can repair or hide the damage
		p.Quiet, p.Probes, p.Optional = max(time.Millisecond, g.within(g.window)), 0, nil
	}
	if style.idle {
		p.Quiet, p.Probes, p.Optional = time.Millisecond, 0, nil
	}
	if thresholds {
		p.Probes = max(p.Probes, outageProbes)
	}
}

const (
	abandonField = "load.abandon"
	// outageProbes is the least rate of the probes in a trial that measures outages.
	outageProbes = 5
)

// limitConnections lowers the rate for a real server, because each waiting request may hold a connection.
func (g *generator) limitConnections(p *Plan, timeout time.Duration) {
	const connections = 300
	if g.traits.Server && !g.traits.Scripted {
		p.Rate = min(p.Rate, max(2, int(connections/timeout.Seconds())))
	}
}

// workload picks one that fits the style, or any if there is none.
func (g *generator) workload(style loadStyle) []scenario.Set {
	if style.election {
		return g.election
	}
	wanted := []scenario.Set{{Path: "workload.name", Value: registers}, {Path: "workload.keys", Value: strconv.Itoa(style.keys)}}
	choices := slices.DeleteFunc(slices.Clone(g.workloads), func(w []scenario.Set) bool { return len(w) < 2 || !slices.Equal(w[:2], wanted) })
	if style.multiKey {
		choices = g.multiKeyWorkloads()
	}
	if len(choices) == 0 {
		choices = g.workloads
	}
	return choices[g.IntN(len(choices))]
}

// phases makes the load pause and burst from the start of a fault on. A node that is cut off during a burst falls far behind, or collects
// writes that it cannot commit. A leader that is elected during a pause has nothing to replicate.
func (g *generator) phases(p *Plan, burstFirst bool) {
	const steady, pause, burst = 0, 1, 2
	factors := [...]int{steady: 1, pause: 0, burst: min(g.Between(3, 10), 4*g.maxRate()/p.Rate)}
	current, at := steady, p.Faults[g.IntN(len(p.Faults))].At
	if burstFirst {
		from, length := g.burstDuring(p.Faults[len(p.Faults)-1])
		p.Phases = append(p.Phases, Phase{At: from, Factor: factors[burst]})
		current, at = burst, from+length
	}
	for range 1 + g.IntN(3) {
		current = (current + 1 + g.IntN(2)) % len(factors)
		p.Phases = append(p.Phases, Phase{At: at, Factor: factors[current]})
		at += g.brief(0.5, 4)
	}
	if current != steady {
		p.Phases = append(p.Phases, Phase{At: at, Factor: 1})
	}
}

// burstDuring returns the period in which a sequence is expected to keep a node away for longest, or else that of its first election.
func (g *generator) burstDuring(f Fault) (from, length time.Duration) {
	from, length = f.At, g.brief(1, 2)
	at := f.At
	for _, s := range f.Stages {
		if s.Election == 0 && s.For > length {
			from, length = at, s.For
		}
		at += s.For + s.Election/2
	}
	return from.Truncate(time.Millisecond), length
}

// The numbers of registers.
const (
	fewKeys  = 3
	someKeys = 30
	manyKeys = 300
)

const registers = "register"

// workloadVariants returns the settings with which a search runs a workload. Few keys make conflicts
// likely, and many keys keep the evidence of a lost write from being overwritten.
func (s *Space) workloadVariants(name string) (variants [][]scenario.Set) {
	add := func(fields ...string) {
		sets := []scenario.Set{{Path: "workload.name", Value: name}}
		for i := 0; i < len(fields); i += 2 {
			sets = append(sets, scenario.Set{Path: "workload." + fields[i], Value: fields[i+1]})
		}
		variants = append(variants, sets)
	}
	switch name {
	case registers:
		for _, keys := range []int{fewKeys, someKeys} {
			add("keys", strconv.Itoa(keys))
			add("keys", strconv.Itoa(keys), "cas", "50%")
		}
		add("keys", strconv.Itoa(fewKeys), "reads", "85%")
		add("keys", strconv.Itoa(manyKeys), "reads", "20%", "preload", "off")
	case "append":
		add()
	case setup.MessagesWorkload:
		add()
		add("consume", "off")
	case leaderElection:
		add("lease", s.chooseLease().String())
	case "bank":
		add("accounts", "8")
	default:
		add("keys", "8")
	}
	return variants
}
