package runner

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// outline returns the lines that describe a run before it starts.
func outline(s *scenario.Scenario, jobs Jobs) []string {
	if assembly.HostOf(s.Host, "").Simulated {
		return []string{fmt.Sprintf("%s: %s in the simulator; each control has its own load, faults and seed", s.Name, humanize.Count(len(assembly.Plan(s)), "trial"))}
	}
	first := fmt.Sprintf("%s: %s; %s for %s each", s.Name, describeSystems(s), describeLoad(s), humanize.Span(s.Duration))
	if e := chaos.EpisodesOf(s.Faults); e != nil {
		var longest time.Duration
		for _, c := range s.Cells() {
			longest = max(longest, c.Duration)
		}
		first = fmt.Sprintf("%s: %s; %s for %s each, which take %s at most", s.Name, describeSystems(s), describeLoad(s), humanize.Count(e.Episodes, "episode"), humanize.Span(longest))
	}
	if s.Warmup > 0 {
		first += fmt.Sprintf(" after %s of warm-up", humanize.Span(s.Warmup))
	}
	if s.Repeat > 1 {
		first += fmt.Sprintf(", %d times", s.Repeat)
	}
	first += fmt.Sprintf("; %s in all", Estimate(Pending{Trials: assembly.Plan(s), Jobs: jobs}))
	lines := []string{first}
	for _, g := range scenario.Groups(s.Matrix) {
		lines = append(lines, "each with "+describeAxes(g))
	}
	lines = append(lines, Notices(s)...)
	if len(s.Faults) == 0 {
		return append(lines, "no faults")
	}
	faults := make([]string, len(s.Faults))
	var stages []string
	for i, f := range s.Faults {
		text := f.Fault.String()
		timing := strings.TrimPrefix(describeStep(f), text)
		if slices.ContainsFunc(s.Matrix, func(a scenario.Axis) bool { return a.Path == fmt.Sprintf("faults[%d].fault", i) }) {
			faults[i] = "each" + timing // the matrix replaces the step's own fault
			continue
		}
		faults[i] = faultexpr.ShortName(text) + timing
		for n, stage := range faultexpr.LongStages(text) {
			stages = append(stages, fmt.Sprintf("stage %d: %v", n+1, stage))
		}
	}
	if n := len(faults); n > manyFaults {
		return append(lines, fmt.Sprintf("%d faults, from %s to %s", n, faults[0], faults[n-1]))
	}
	return slices.Concat(lines, []string{"faults: " + strings.Join(faults, ", ")}, stages)
}

// describeAxes lists the values of one matrix axis, or of several that vary together.
func describeAxes(group []scenario.Axis) string {
	if len(group) == 1 {
		return fmt.Sprintf("%s: %s", group[0].Path, strings.Join(group[0].Values, ", "))
	}
	var all []string
	for i := range group[0].Values {
		var one []string
		for _, a := range group {
			one = append(one, a.Path+"="+a.Values[i])
		}
		all = append(all, strings.Join(one, " "))
	}
	return strings.Join(all, ", or ")
}

// Notices returns the warnings and notes to show before a run, a search or a dry run.
func Notices(s *scenario.Scenario) (lines []string) {
	for _, text := range assembly.Warnings(s) {
		lines = append(lines, "warning: "+text)
	}
	return slices.Concat(lines, TimeoutWarnings(s), assembly.Notices(s))
}

// TimeoutWarnings warns about election timeouts that are too short for the round-trip times.
func TimeoutWarnings(s *scenario.Scenario) (lines []string) {
	for _, c := range s.Cells() {
		g, short := analysis.ShortElection(c.Timing.Election, setup.RoundTrip(c.Scenario, c.Nodes))
		line := fmt.Sprintf("Warning: %s %s", g.Saw, g.Do)
		if short && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// manyFaults is the largest number of faults that the outline lists one by one.
const manyFaults = 12

// describeSystems lists the systems with their sizes, as in "single (1 node), etcdraft and hashiraft (3
// nodes)".
func describeSystems(s *scenario.Scenario) string {
	var parts, group []string
	for i, y := range s.Systems {
		group = append(group, y.Label)
		size := sizeOf(s, y)
		if i+1 < len(s.Systems) && sizeOf(s, s.Systems[i+1]) == size {
			continue
		}
		parts = append(parts, fmt.Sprintf("%s (%s)", strings.Join(group, ", "), size))
		group = nil
	}
	return strings.Join(parts, ", ")
}

// sizeOf formats the cluster size of a system, or its sizes if a matrix varies them.
func sizeOf(s *scenario.Scenario, y scenario.System) string {
	var sizes []int
	for _, c := range s.Cells() {
		n := assembly.NodesOf(c.Scenario, y)
		takesPart := slices.ContainsFunc(c.Cast(), func(z scenario.System) bool { return z.Label == y.Label })
		if takesPart && !slices.Contains(sizes, n) {
			sizes = append(sizes, n)
		}
	}
	switch last := len(sizes) - 1; {
	case last == 0:
		return humanize.Count(sizes[0], "node")
	case last > 2 && sizes[last]-sizes[0] == last:
		return humanize.Counts(sizes[0], sizes[last], "node")
	default:
		return humanize.Either(strings.Fields(strings.Trim(fmt.Sprint(sizes), "[]"))) + " nodes"
	}
}

// describeLoad describes everything that a system receives: the workload and the probes.
func describeLoad(s *scenario.Scenario) string { return describeWorkload(s) + plusProbes(s) }

// plusProbes returns the words that add the probes, summed over the nodes, to a description of the workload.
func plusProbes(s *scenario.Scenario) string {
	least, most := math.Inf(1), 0.0
	for _, c := range s.Cells() {
		for _, y := range c.Cast() {
			rate := c.Probes.Rate * float64(assembly.NodesOf(c.Scenario, y))
			least, most = min(least, rate), max(most, rate)
		}
	}
	if s.Load.None() || most == 0 {
		return ""
	}
	return " plus " + humanize.DigitsRange(least, most) + " probes/s"
}

func describeWorkload(s *scenario.Scenario) string {
	if s.Load.Arrivals == scenario.Closed {
		return fmt.Sprintf("%s in a closed loop of %s", s.Workload.Name, humanize.Count(s.Load.Sessions, "session"))
	}
	if s.Load.None() {
		return fmt.Sprintf("%.4g probes per second on each node, and no other load,", s.Probes.Rate)
	}
	if s.Load.OfKnee > 0 {
		return fmt.Sprintf("%s at %.4g %% of each system's knee%s", s.Workload.Name, 100*s.Load.OfKnee, describeProfile(&s.Load))
	}
	if p := s.Load.Profile(); !p.Steady() {
		if p.Mean(s.Duration)*s.Duration.Seconds() < 1 { // faults may send requests of their own
			return s.Workload.Name + " without a steady rate"
		}
		return fmt.Sprintf("%s at %s", s.Workload.Name, p.String())
	}
	return fmt.Sprintf("%s at %s op/s", s.Workload.Name, strconv.FormatFloat(s.Load.Rate, 'f', -1, 64))
}

// describeProfile returns ", at first" if the load's rate changes over time, and otherwise "". It is for
// rates relative to the knee, whose absolute values differ by system.
func describeProfile(l *scenario.Load) string {
	if IsSteady(l) {
		return ""
	}
	return ", at first"
}

func describeStep(f chaos.Step) string {
	when := "at " + humanize.Span(f.At)
	if f.Every > 0 {
		when = fmt.Sprintf("from %s every %s", humanize.Span(f.At), humanize.Span(f.Every))
	}
	if f.Episodes > 1 {
		when = "repeatedly from " + humanize.Span(f.At)
	}
	if f.Hold > 0 && f.Fault.Needs() == chaos.CanReplace && !slices.Contains(chaos.ReplacementsOf(f.Fault), chaos.Drained) {
		return fmt.Sprintf("%s %s until the pods are replaced and requests succeed again", f.Fault, when)
	}
	if f.Hold > 0 && chaos.IsMaintenance(f.Fault) {
		return fmt.Sprintf("%s %s until %s after it has finished, for %s at most", f.Fault, when, humanize.Span(f.Hold), humanize.Span(f.For))
	}
	if f.Hold > 0 {
		event := "the other nodes serve again"
		if chaos.TargetsHolder(f.Fault) {
			event = "a new holder writes"
		}
		return fmt.Sprintf("%s %s until %s after %s, for %s at most", f.Fault, when, humanize.Span(f.Hold), event, humanize.Span(f.For))
	}
	return fmt.Sprintf("%s %s for %s", f.Fault, when, humanize.Span(f.For))
}

// IsSteady reports whether the rate of a load is constant.
func IsSteady(l *scenario.Load) bool {
	p := l.Profile()
	return p.Steady()
}

// SearchOutline returns the lines that describe a search before it starts.
func SearchOutline(s *scenario.Scenario, p results.Search) []string {
	limit := time.Duration(len(s.Systems)) * p.TimeLimit
	return []string{
		fmt.Sprintf("%s: %s; %s, no faults", s.Name, describeSystems(s), s.Workload.Name+plusProbes(s)),
		fmt.Sprintf("SLO: p99 latency within %s; trials of %s after %s of warm-up; up to %s in all",
			humanize.Span(p.SLO), humanize.Span(s.Duration), humanize.Span(s.Warmup), humanize.Span(limit)),
	}
}
