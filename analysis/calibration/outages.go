package calibration

import (
	"fmt"
	"math"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/results/measure/outage"
)

// Outages is the experiment that checks outage detection. Probes must find stalls of known length and
// time, in one virtual-time trial per probe rate.
type Outages struct {
	Stalls   []Stall
	Rates    []float64 // probes per node per second
	Nodes    int
	Deadline time.Duration
	Duration time.Duration
}

// StandardOutages returns full stalls of four lengths and a stall of one node, each at five phase
// offsets from the probes.
func StandardOutages() Outages {
	o := Outages{Rates: []float64{10, 50, 100, 200}, Nodes: 3, Deadline: 100 * time.Millisecond}
	const apart = 2500 * time.Millisecond
	at := time.Second
	for _, s := range []Stall{
		{For: 30 * time.Millisecond}, {For: 80 * time.Millisecond}, {For: 250 * time.Millisecond},
		{For: time.Second}, {For: time.Second, Node: "n2"},
	} {
		for phase := range 5 {
			// Multiples of the golden ratio spread evenly over any probe period.
			_, f := math.Modf(float64(phase) * math.Phi)
			s.At = at + time.Duration(f*1000)*100*time.Microsecond
			o.Stalls = append(o.Stalls, s)
			at += apart
		}
	}
	o.Duration = at
	return o
}

// Title returns the experiment's heading.
func (o Outages) Title() string {
	return "Outages of known length at each probe rate, in virtual time"
}

// Bound explains how the bounds are derived.
func (o Outages) Bound() string {
	return "Worst of five phase offsets from the probes. Bound: the spacing p of the cluster's probes (a node's probe period P if only that node stalls), which is within the stated resolution " +
		"of one period. A stall of length L gives a gap between L-p and L, which is detected if L is at least three periods and 100 ms, and an SLO outage of the same length. A shorter stall gives an SLO outage of at least L minus the deadline and p."
}

// Judge checks the trials, one per rate.
func (o Outages) Judge(trials []Trial) []Check {
	out := []Check{completeAndLegal(trials, len(o.Rates))}
	for i := range min(len(trials), len(o.Rates)) {
		out = append(out, o.judge(o.Rates[i], &trials[i])...)
	}
	return out
}

func (o Outages) judge(rate float64, t *Trial) []Check {
	period := time.Duration(float64(time.Second) / rate)
	step := period / time.Duration(o.Nodes)
	shortest := max(3*period, min(outage.ShortSilence, o.Deadline))
	of := fmt.Sprintf("%g probes/s", rate)
	p := inMS(period)
	out := []Check{check(of, "probe period", "ms", p, inMS(spacing(t.Samples)), p-inMS(tick), p+inMS(tick))}
	gaps, slo := newReportedOutages(t.Gaps), newReportedOutages(t.SLO)
	for _, same := range groupStalls(o.Stalls) {
		s := same[0]
		if s.Node != "" {
			node := newReportedOutages(nodeGaps(t, s.Node))
			node.skip(o.Stalls, s.Node)
			figure := fmt.Sprintf("gap, %v stall of %s", s.For, s.Node)
			out = append(out, node.worst(of, figure, same, expectedOutage{s.For, -period, 0, shortest - period}), node.unexplained(of, "other gaps of "+s.Node))
			continue
		}
		expected := expectedOutage{s.For, -step, 0, shortest - step}
		out = append(out, gaps.worst(of, fmt.Sprintf("gap, %v stall", s.For), same, expected))
		if s.For > o.Deadline {
			if s.For <= shortest { // the probes may only have been late, for the stall less the deadline
				expected = expectedOutage{s.For, -o.Deadline - step, 0, period}
			}
			out = append(out, slo.worst(of, fmt.Sprintf("SLO outage, %v stall", s.For), same, expected))
		}
	}
	return append(out, gaps.unexplained(of, "other gaps"), slo.unexplained(of, "other SLO outages"))
}

// groupStalls splits stalls into consecutive groups with the same length and node.
func groupStalls(stalls []Stall) [][]Stall {
	var out [][]Stall
	for _, s := range stalls {
		last := len(out) - 1
		if last >= 0 && out[last][0].For == s.For && out[last][0].Node == s.Node {
			out[last] = append(out[last], s)
		} else {
			out = append(out, []Stall{s})
		}
	}
	return out
}

func nodeGaps(t *Trial, node string) analysis.Outages {
	for _, n := range t.ByNode {
		if n.Node == node {
			return n.Gaps
		}
	}
	return analysis.Outages{}
}

// spacing returns the mean interval between the scheduled times of the first node's probes.
func spacing(samples []bench.Sample) time.Duration {
	first, last, n := bench.Never, time.Duration(math.MinInt64), 0
	for i := range samples {
		if s := &samples[i]; s.Class == bench.Probe && s.Node == 0 {
			first, last = min(first, s.Due), max(last, s.Due)
			n++
		}
	}
	if n < 2 {
		return 0
	}
	return (last - first) / time.Duration(n-1)
}

// reportedOutages are a trial's outages, and which of them a stall explains.
type reportedOutages struct {
	list      []analysis.Outage
	explained []bool
}

func newReportedOutages(o analysis.Outages) *reportedOutages {
	return &reportedOutages{o.List, make([]bool, len(o.List))}
}

// lengthDuring returns the length in ms of the outage that begins during a stall, and marks it as
// explained. It returns 0 unless there is exactly one.
func (f *reportedOutages) lengthDuring(s Stall) float64 {
	length, n := 0.0, 0
	for i, o := range f.list {
		if at := float64(o.Start); at >= inMS(s.At-tick) && at < inMS(s.At+s.For) {
			length = float64(o.Length)
			f.explained[i] = true
			n++
		}
	}
	if n != 1 {
		return 0
	}
	return length
}

// skip marks the outages of all stalls as explained, except for the stalls of the given node.
func (f *reportedOutages) skip(stalls []Stall, node string) {
	for _, s := range stalls {
		if s.Node != node {
			f.lengthDuring(s)
		}
	}
}

// expectedOutage is an outage's expected length, its allowed deviation, and the floor that it must
// exceed to be distinguishable from normal service.
type expectedOutage struct{ length, low, high, floor time.Duration }

// worst checks the outage that deviates most among the stalls of one length. A stall that cannot exceed
// the floor must cause no outage.
func (f *reportedOutages) worst(of, figure string, stalls []Stall, r expectedOutage) Check {
	want, least, most := inMS(r.length), inMS(r.length+r.low-tick), inMS(r.length+r.high+tick)
	switch {
	case r.length+r.high <= r.floor:
		want, least, most = 0, 0, 0
		figure = "no " + figure
	case r.length+r.low < r.floor: // whether the outage is detected depends on its offset from the probes
		least = 0
	}
	measured := want
	for _, s := range stalls {
		if got := f.lengthDuring(s); math.Abs(got-want) > math.Abs(measured-want) {
			measured = got
		}
	}
	return check(of, figure, "ms", want, measured, least, most)
}

// unexplained counts the outages that no stall explains.
func (f *reportedOutages) unexplained(of, figure string) Check {
	n := 0
	for _, ok := range f.explained {
		if !ok {
			n++
		}
	}
	return exactly(of, figure, 0, n)
}
