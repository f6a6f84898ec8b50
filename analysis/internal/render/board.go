package render

import (
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/analysis/plot"
	"nines/internal/humanize"
	"nines/results/measure/faultexpr"
)

// A board is the bar chart of a page: the downtime of each system under each fault on
// one axis, and then the latency without faults.
type board struct {
	Title         string
	Ranking       []string
	Harmless      string  // a sentence on the faults that caused no outage, and so have no panel
	Panels, More  []panel // the panels in More are collapsed at first
	Notes, Legend []string
	LostWrites    bool // some panels have a column for lost writes
	NameWidth     int  // width of the system names, in characters
}

// A panel has a bar for each system.
type panel struct {
	Title, Metric string
	Fault         string // empty for latency
	LostWrites    bool
	Bars          []bar
	Ticks         []plot.TrackTick
}

// A bar is one value. Positions are percentages of the axis.
type bar struct {
	System, Tint          string
	Text, Range, Missing  string
	Lost                  string
	Best, Pale, Unbounded bool
	Left, Width           float64
	RangeLeft, RangeWidth float64
	LostWidth             float64
	Value, From, To       float64 // ms; for latency, Value is the p50 and the bar runs from there to the p99

	lost float64
}

const (
	unfoldedPanels = 24
	fewPanels      = 4 // with at most this many panels, faults without an outage also get a panel
)

func boardOf(run *view.Run, summaries []analysis.Summary) board {
	b := board{Title: "Latency of successful requests", Ranking: section.Ranking(run)}
	downtime := run.DowntimeMetric().Metric()
	var cells []section.Cell
	newBar := func(s *view.System, v view.Value) bar {
		cells = append(cells, section.Cell{Value: &v})
		b.NameWidth = min(max(b.NameWidth, length(s.Base())), 15)
		return bar{System: oneLine(s.Base()), Tint: plot.TintOf(summaries, s.Trials[0]), Text: marked(v), Value: v.Estimate, Pale: v.Validity.Status >= view.Invalid}
	}
	var faults, latencies []panel
	for _, f := range run.Faults {
		for _, systems := range run.Comparable() {
			p := panel{Title: section.FaultName(f) + settings(systems[0]), Metric: downtime.Label, Fault: oneLine(faultexpr.ShortName(f.Spec))}
			for _, s := range systems {
				if in := s.Under(f); in.Scheduled() {
					v := in.Value(downtime)
					x := newBar(s, v)
					x.setDowntime(v, in)
					x.Best = run.Wins(s, downtime.ID, f)
					p.Bars = append(p.Bars, x)
				}
			}
			faults = append(faults, p)
		}
	}
	ids := run.SpeedMetrics()
	p50, p99 := ids[len(ids)-2].Metric(), ids[len(ids)-1].Metric()
	for _, systems := range run.Comparable() {
		p := panel{Title: "Latency, p50 to p99" + settings(systems[0]), Metric: "p50 to p99"}
		if run.HasBaseline() {
			p.Title = "Latency before the first fault, p50 to p99" + settings(systems[0])
		}
		for _, s := range systems {
			low, high := s.Value(p50), s.Value(p99)
			x := newBar(s, low)
			if x.From, x.To, x.Best = low.Estimate, high.Estimate, run.Wins(s, p99.ID, view.Fault{}); high.Present() {
				x.Text = Value(low) + " to " + marked(high)
			} else {
				x.Text += " (p50)"
			}
			if low.Present() {
				p.Bars = append(p.Bars, x)
			}
		}
		latencies = append(latencies, p)
	}
	empty := func(p panel) bool { return len(p.Bars) == 0 }
	faults, latencies = slices.DeleteFunc(faults, empty), slices.DeleteFunc(latencies, empty)
	if len(faults) > 0 {
		b.Title = "Median " + downtime.Label + " per fault"
	}
	hasLine := func(p panel) bool { return slices.ContainsFunc(p.Bars, func(x bar) bool { return x.To > x.From }) }
	if slices.ContainsFunc(faults, hasLine) {
		b.Notes = []string{"The line on a bar is the 95% confidence interval or, with fewer than 6 injections, the range of the samples."}
	}
	if len(faults) > fewPanels {
		faults = b.dropNoImpact(faults)
	}
	b.LostWrites = scaleDowntime(faults)
	scaleLatency(latencies)
	all := append(faults, latencies...)
	b.Panels, b.More = all[:min(len(all), unfoldedPanels)], all[min(len(all), unfoldedPanels):]
	b.Legend = legend(cells)
	return b
}

func marked(v view.Value) string {
	return (&formatter{inline: true}).cell(section.Cell{Value: &v}).String()
}

func settings(s *view.System) (text string) {
	for _, v := range s.Variant() {
		text += ", " + v.Name + "=" + v.Value
	}
	if s.Peers() != "" {
		text += ", in " + s.Peers()
	}
	return text
}

func (b *bar) setDowntime(v view.Value, in view.Injections) {
	b.From, b.To, b.Unbounded = v.Lo, v.Hi, v.Censored || math.IsInf(v.Hi, 1)
	if !v.HasInterval() && v.N > 1 {
		b.From, b.To = v.Samples[0].Estimate, v.Max().Estimate
	}
	b.Range = (&formatter{inline: true, spread: section.IntervalOrRange}).uncertainty(v, false)
	if !v.Present() {
		if b.Missing = b.Text; in.Unsupported != "" {
			b.Missing += ": " + oneLine(in.Unsupported)
		}
	}
	if lost := in.Value(metric.LostWrites.Metric()); lost.Present() {
		b.lost, b.Lost = lost.Estimate, (&formatter{}).cell(section.Cell{Value: &lost, OfBase: true}).String()
	}
	if longest := v.Max().Estimate; v.Estimate == 0 && longest > 0 {
		b.From, b.To = 0, longest
	}
}

// dropNoImpact replaces the panels of faults that caused no outage and no lost writes with one sentence.
func (b *board) dropNoImpact(panels []panel) []panel {
	var harmless []string
	panels = slices.DeleteFunc(panels, func(p panel) bool {
		measured := slices.ContainsFunc(p.Bars, func(x bar) bool { return x.Value == 0 })
		if !measured || slices.ContainsFunc(p.Bars, func(x bar) bool { return x.Value > 0 || x.To > 0 || x.lost > 0 || x.Unbounded }) {
			return false
		}
		harmless = append(harmless, p.Title)
		return true
	})
	if len(harmless) > 0 {
		b.Harmless = "No downtime was detected under " + humanize.Either(harmless) + "."
	}
	return panels
}

// scaleDowntime puts the panels on one linear axis, and reports whether any write was lost.
func scaleDowntime(panels []panel) bool {
	top, mostLost := 0.0, 0.0
	for _, p := range panels {
		for _, b := range p.Bars {
			for _, x := range []float64{b.Value, b.To} {
				if finite(x) {
					top = max(top, x)
				}
			}
			mostLost = max(mostLost, b.lost)
		}
	}
	if top == 0 {
		top = 1000
	}
	for i := range panels {
		p := &panels[i]
		p.Ticks = plot.LinearTicks(top)
		for j := range p.Bars {
			b := &p.Bars[j]
			if b.LostWidth, p.LostWrites = 100*b.lost/max(1, mostLost), p.LostWrites || mostLost > 0 && b.Lost != ""; finite(b.Value) {
				b.Width = 100 * b.Value / top
			}
			if to := min(b.To, top); to > b.From {
				b.RangeLeft, b.RangeWidth = 100*b.From/top, 100*(to-b.From)/top
			}
		}
	}
	return mostLost > 0
}

// scaleLatency puts the panels on one logarithmic axis.
func scaleLatency(panels []panel) {
	low, top := math.Inf(1), 0.0
	for _, p := range panels {
		for _, b := range p.Bars {
			for _, x := range []float64{b.From, b.To} {
				if x > 0 {
					low, top = min(low, x), max(top, x)
				}
			}
		}
	}
	if top == 0 {
		return
	}
	low, top = plot.LogRange(low, top)
	at := func(x float64) float64 { return 100 * math.Log(max(x, low)/low) / math.Log(top/low) }
	for i := range panels {
		panels[i].Ticks = plot.LogTicks(low, top)
		for j := range panels[i].Bars {
			b := &panels[i].Bars[j]
			if b.Left, b.Width = at(b.From), 0.7; finite(b.To) {
				b.Width = max(at(b.To)-b.Left, b.Width)
			}
		}
	}
}
