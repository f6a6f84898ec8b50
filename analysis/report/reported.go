package report

import (
	"fmt"
	"math"
	"time"

	"nines/analysis"
	"nines/analysis/episodes"
	"nines/analysis/plot"
	"nines/analysis/stats"
	"nines/bench"
)

// reportedFigures are what others report, and what an episode here has of it.
var reportedFigures = []struct {
	name string
	of   func(*bench.Reported) bench.Figure
	here func(*analysis.Episode) float64
}{
	{"new leader", func(r *bench.Reported) bench.Figure { return r.NewLeader }, func(e *analysis.Episode) float64 { return float64(e.Detect) }},
	{"out", func(r *bench.Reported) bench.Figure { return r.Out }, func(e *analysis.Episode) float64 { return float64(e.Inject.Gap.Length) }},
	{"out on healing", func(r *bench.Reported) bench.Figure { return r.OnHealing }, func(e *analysis.Episode) float64 { return float64(e.Heal.Gap.Length) }},
}

// reported answers: does a run find what others have reported? It is there only if its scenario
// says what they have.
func reported(summaries []analysis.Summary) table {
	t := table{Title: "Reported by others, and found here", Keys: 2, Columns: []column{
		{"system", word}, {"figure", word}, {"reported", figure}, {"found", figure}, {"difference", figure}, {"source", prose},
	}}
	for _, s := range plot.Systems(summaries) {
		for _, r := range s.Trials[0].Facts.Reported {
			t.addReported(s, &r)
		}
	}
	if len(t.Rows) > 0 {
		t.note(fmt.Sprintf("[lo, hi]: %g %% interval over episodes. ✓: it holds what was reported.", 100*episodes.Level))
	}
	return t
}

func (t *table) addReported(s plot.System, r *bench.Reported) {
	all := endured(s, r.Fault)
	var outcomes []analysis.Outcome
	for _, e := range all {
		outcomes = append(outcomes, e.Outcome)
	}
	one := total{System: s, mark: s.Mark()}
	if r.Outcome != "" {
		t.add(oneLine(s.Name), "outcome", oneLine(r.Outcome), one.marked(orDash(episodes.SumUp(outcomes).String())), "", oneLine(r.Source))
		// The keys of a dead node are out whatever the protocol does: whether that blocks is told by this.
		if doubts := valuesOf(all, func(e *analysis.Episode) float64 { return float64(e.InDoubt.Max) }); len(doubts) > 0 && partitioned([]plot.System{s}) {
			t.add(oneLine(s.Name), "others in doubt, median", dash, one.marked(plot.Time(analysis.MS(stats.Median(doubts)))), "", "")
		}
	}
	for _, f := range reportedFigures {
		for _, sum := range summed(f.of(r), valuesOf(all, f.here)) {
			t.add(oneLine(s.Name), f.name+", "+sum.name, plot.Time(sum.reported), one.marked(sum.text()), sum.difference(), oneLine(r.Source))
		}
	}
	t.explain(one.mark)
}

// A sum is a figure that others report, and the same of what was found here.
type sum struct {
	name     string
	reported analysis.MS
	here     float64
	within   stats.Interval
	ok       bool // there is an interval
}

// summed has those that are reported. Of the greatest there is no interval.
func summed(f bench.Figure, here []float64) (all []sum) {
	add := func(name string, d time.Duration, here float64, i stats.Interval, ok bool) {
		if d > 0 {
			all = append(all, sum{name, analysis.MS(d.Seconds() * 1000), here, i, ok})
		}
	}
	if len(here) == 0 {
		here = []float64{math.NaN()}
	}
	i, ok := stats.QuantileInterval(here, 0.5, episodes.Level)
	add("median", f.Median, stats.Median(here), i, ok)
	mean, i := stats.Mean(here, episodes.Level)
	add("mean", f.Mean, mean, i, len(here) > 1)
	add("longest", f.Max, here[len(here)-1], stats.Interval{}, false)
	return all
}

func (s *sum) text() string {
	scale, unit := 1.0, " ms"
	if s.here >= 1000 {
		scale, unit = 1000, " s"
	}
	text := number(s.here / scale)
	if s.ok {
		text += fmt.Sprintf(" [%s, %s]", number(s.within.Lo/scale), number(s.within.Hi/scale))
	}
	return text + unit
}

func (s *sum) difference() string {
	if math.IsNaN(s.here) {
		return dash
	}
	text := fmt.Sprintf("%+.0f %%", math.Round(100*(s.here/float64(s.reported)-1))+0)
	if r := float64(s.reported); s.ok && s.within.Lo <= r && r <= s.within.Hi {
		text += " ✓"
	}
	return text
}
