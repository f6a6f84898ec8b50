package plot

import (
	"fmt"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/redundancy"
)

// lagHeadroom is the top of a lag axis, relative to the highest lag.
const lagHeadroom = 1.05

// highestLag returns the highest lag of any replica of a trial, in ms.
func highestLag(t *analysis.Summary) (highest float64) {
	if t.ReplicaLag == nil {
		return 0
	}
	for _, n := range t.ReplicaLag.Nodes {
		highest = max(highest, float64(slices.Max(n.MS)))
	}
	return highest
}

func lagAlt(lag *redundancy.Lag) string {
	var highest []string
	for _, n := range lag.Nodes {
		highest = append(highest, sanitize(n.Node)+" "+formatMS(float64(slices.Max(n.MS))))
	}
	return "How far each replica was behind its leader. The highest lags: " + strings.Join(highest, ", ") + "."
}

// lagChart charts the lag of each replica in a system's typical trial, if some catch-up there was slow.
func lagChart(s System, steps []Step) (c Chart, ok bool) {
	t := s.Typical()
	slow := func(e analysis.Episode) bool { return e.Redundancy.Slow() }
	if highestLag(t) == 0 || !slices.ContainsFunc(t.Episodes, slow) {
		return c, false
	}
	lag, plan := t.ReplicaLag, schedule{spans(t, steps), seconds(t)}
	style := func(node int) draw.LineStyle { return stroke(palette[node%len(palette)], 1, 1.4) }
	return Chart{
		Name:  "lag-" + slug(s.Name),
		Title: s.label() + ": replica lag over time",
		Caption: "The lag is the age of the oldest write that a replica lacks. " +
			"A sawtooth means that each state transfer was out of date when it ended." + trialNote(s, t),
		Basis: singleTrialBasis(s, t, fmt.Sprintf("the highest lag in each %s", formatMS(float64(lag.Step)))),
		Alt:   s.label() + ": " + lagAlt(lag),
		keys: func(f Format) (keys []legendEntry) {
			for i, n := range lag.Nodes {
				keys = append(keys, lineKey(sanitize(n.Node), style(i)))
			}
			return append(keys, plan.keys(f)...)
		},
		axes:   axisNames{x: "time", y: "replica lag of " + s.label()},
		height: func(f Format) vg.Length { return f.pickHeight(180, 160) + plan.furtherLanes(f) },
		body: func(dc draw.Canvas, f Format) {
			p := timePlot(f, plan.seconds)
			p.Y.Min, p.Y.Max = 0, highestLag(t)*lagHeadroom
			ticks := linearTicks(4, formatMS)
			p.Y.Tick.Marker = withGutter(ticks)
			p.Add(gridLines(nil, ticks(0, p.Y.Max)), bands(plan.spans), plan.labels(f))
			for i, n := range lag.Nodes {
				p.Add(line(lagPoints(n.MS, lag.Step), style(i)))
			}
			dc.Max.Y -= plan.stripHeight(f)
			p.Draw(dc)
		},
	}.of(s), true
}

// lagPoints returns a point in the middle of each step, at seconds and ms.
func lagPoints(lags []int, step analysis.MS) []xy {
	all := make([]xy, len(lags))
	for i, ms := range lags {
		all[i] = xy{(float64(i) + 0.5) * float64(step) / 1000, float64(ms)}
	}
	return all
}
