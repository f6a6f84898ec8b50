package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// EpisodeStrips charts the typical episode of one fault step for each system, against the time since
// injection. It shows the offered load, the goodput, when a new leader was elected, and when probes
// failed on the cluster and on each node.
func EpisodeStrips(all []analysis.Summary, step Step) Chart {
	e := newStrips(all, step)
	return Chart{
		Name:  "episode-" + slug(step.Letter+"-"+step.Fault),
		Title: fmt.Sprintf("Fault %s, %s: each system", step.Letter, sanitize(step.Name())),
		Caption: "Time is in seconds from the injection, and is shaded until healing began. The area is the requests within the SLO, by scheduled send time. " +
			"Bars mark where no request succeeded, on " + e.whole + " and on each node." + e.note,
		Basis:  basis(e.episodeCounts(), noInterval+": one episode per system is shown", probePeriod(Systems(all))+" for the bars, and one time bucket for the area"),
		Alt:    e.alt(),
		keys:   func(Format) []legendEntry { return e.keys() },
		axes:   axisNames{x: "time since the injection"},
		height: e.height,
		body:   e.draw,
	}.of(Systems(all)...)
}

// strips is the data of an [EpisodeStrips] chart. Times are in seconds since injection.
type strips struct {
	panels   []panel
	from, to float64
	note     string
	whole    string // what the lanes above those of the nodes stand for
}

// A panel shows the typical episode of one system. It has none if na is set.
type panel struct {
	injectedSystem
	shown metric.Episode
	bins  []view.TimePoint // times are relative to the injection
	lanes []outageLane
}

type outageLane struct {
	label   string
	cluster bool
	list    []analysis.Outage
}

func newStrips(all []analysis.Summary, step Step) strips {
	e := strips{from: -1, to: 3, whole: "the whole cluster"}
	for _, s := range injectedSystems(Systems(all), step) {
		p := panel{injectedSystem: s}
		if s.na == "" {
			p.shown = view.TypicalEpisode(s.episodes)
			p.addLanes()
			if len(p.shown.Trial.ByShard) > 0 {
				e.whole = "the cluster or each shard,"
			}
			e.to = max(e.to, p.viewEnd())
		}
		if len(s.episodes) > 1 {
			e.note = " If a system has several episodes, the one with the median outage is shown."
		}
		e.panels = append(e.panels, p)
	}
	e.to = math.Ceil(e.to)
	e.from = -max(1, math.Round((e.to)/8))
	const margin = 3600 // seconds around the view, whose load also sets its scale
	for i := range e.panels {
		if p := &e.panels[i]; p.na == "" {
			p.addBins(e.from-margin, e.to+margin)
		}
	}
	return e
}

// episodeCounts describes how many times the step was injected into each system.
func (e strips) episodeCounts() string {
	var had []string
	for _, p := range e.panels {
		if p.na == "" {
			had = append(had, fmt.Sprintf("%d for %s", len(p.episodes), sanitize(p.Name)))
		}
	}
	if len(had) == 0 {
		return "0 episodes"
	}
	return strings.Join(had, ", ") + " (episodes)"
}

// addBins adds the timeline of a period, in seconds since the fault. That of a whole day would take 80 MB.
func (p *panel) addBins(from, to float64) {
	t, start := p.shown.Trial, float64(p.shown.Start)/1000
	width := float64(t.BinMS) / 1000
	for i, b := range t.Timeline {
		if at := (float64(i)+0.5)*width - start; from <= at && at <= to {
			p.bins = append(p.bins, view.MergeBins([]analysis.Bin{b}, at, float64(t.BinMS)))
		}
	}
}

func (p *panel) addLanes() {
	t := p.shown.Trial
	p.lanes = shardLanes(t, p.shown.Episode)
	if t.Gaps.Measured && p.lanes == nil {
		p.lanes = append(p.lanes, outageLane{serviceLabel(t), true, t.Gaps.List})
	}
	if t.Application != nil {
		p.lanes = slices.Insert(p.lanes, 0, outageLane{applicationLabel, true, t.Application.List})
	}
	for _, n := range t.ByNode {
		if n.Gaps.Measured {
			p.lanes = append(p.lanes, outageLane{sanitize(n.Node), false, ownOutages(t, &n)})
		}
	}
}

// shardLanes returns a lane for each shard. If there are too many, it keeps those that an episode cost most.
func shardLanes(t *analysis.Summary, e *analysis.Episode) (lanes []outageLane) {
	if !t.Gaps.Measured || len(e.ByShard) != len(t.ByShard) {
		return nil
	}
	var order []int
	for i := range t.ByShard {
		order = append(order, i)
	}
	if len(order) > maxRoleLanes {
		slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(e.ByShard[b].Out.Total, e.ByShard[a].Out.Total) })
		order = order[:maxRoleLanes]
	}
	for _, i := range order {
		shard := &t.ByShard[i]
		lanes = append(lanes, outageLane{sanitize(shardLabel(t, shard)), true, shard.Gaps.List})
	}
	return lanes
}

// viewEnd returns where the time axis can end, in seconds since injection. That is 1.5 s after healing,
// recovery and the episode's last outage are all over. The wait for those is capped at four times the
// fault's length (at least 4 s), and the result at the end of the trial.
func (p *panel) viewEnd() float64 {
	e := p.shown.Episode
	end := float64(e.End)
	windows := []downtime.Window{e.Inject, e.Heal}
	for _, n := range e.ByNode {
		windows = append(windows, n.Inject, n.Heal)
	}
	for _, w := range windows {
		if over := float64(w.Gap.Start + w.Gap.Length); finite(over) {
			end = max(end, over)
		}
	}
	if b := float64(e.Back95); finite(b) {
		end = max(end, float64(e.Start)+b)
	}
	fault := float64(e.End - e.Start)
	end = min(end, float64(e.Start)+4*max(fault, 1000)) + 1500
	last := seconds(p.shown.Trial) * 1000
	return (min(end, last) - float64(e.Start)) / 1000
}

// The heights of the parts of a panel, in multiples of the text size.
const (
	graphRows = 4.2
	laneRows  = 1.15
	padRows   = 1.1
)

// headRows returns the height of the name and the headline. In the narrow format, the headline is on a
// separate line.
func headRows(f Format) float64 {
	if f.Narrow {
		return 2.7
	}
	return 1.5
}

func (p *panel) rows(f Format) float64 {
	if p.na != "" {
		return headRows(f) + 0.4
	}
	return headRows(f) + graphRows + 0.3 + laneRows*float64(len(p.lanes)) + padRows
}

func (e strips) height(f Format) vg.Length {
	rows := 1.4
	for _, p := range e.panels {
		rows += p.rows(f)
	}
	return f.length(rows)
}

func (e strips) keys() []legendEntry {
	return []legendEntry{
		areaKey("within SLO", muted, 0.4),
		lineKey("offered load", stroke(muted, 0.8, 1, 2, 1.5)),
		areaKey("unavailable", ink, 0.85),
		faultKey("fault injected"),
		{"new leader", func(c draw.Canvas) { detectMark(c, c.Center().X, c.Center().Y-2) }},
	}
}

func (e strips) draw(dc draw.Canvas, f Format) {
	axes := newPlot(f)
	axes.X.Min, axes.X.Max = e.from, e.to
	axes.X.Tick.Marker = linearTicks(f.ticks(10), func(s float64) string { return formatCount(s) + " s" })
	axes.HideY()
	axes.Y.Min, axes.Y.Max = 0, 1
	axes.Add(plotter(func(c draw.Canvas, x, _ func(float64) vg.Length) {
		for _, p := range e.panels {
			c.Min.Y = c.Max.Y - f.length(p.rows(f))
			p.drawHeading(c, f)
			if p.na == "" {
				body := draw.Crop(c, 0, 0, f.length(padRows), -f.length(headRows(f)))
				p.draw(body, f, x)
				start := float64(p.shown.Start) / 1000
				addTimeRegion(c, body.Rectangle, p.shown.Trial, start+e.from, start+e.to)
			}
			c.Max.Y = c.Min.Y
		}
	}))
	axes.Draw(draw.Crop(dc, f.length(4.2), 0, 0, 0))
}

func (p *panel) drawHeading(c draw.Canvas, f Format) {
	left := c.Min.X - f.length(4.2)
	base := c.Max.Y - f.length(1.05)
	bold := textStyle(p.tint(), f.Text, font.WeightBold)
	room := c.Size().X / 2
	if f.Narrow {
		room = c.Max.X - left
	}
	bold, name := squeeze(bold, p.label(), room)
	drawText(c, bold, vg.Point{X: left, Y: base}, name)
	says := vg.Point{X: left + bold.Width(name) + f.length(0.8), Y: base}
	if f.Narrow {
		says = vg.Point{X: left, Y: base - f.length(1.2)}
	}
	drawWithin(c, valueStyle(f), says, p.headline(), c.Max.X-says.X)
}

// draw fills c with the graph and, below it, the lanes.
func (p *panel) draw(c draw.Canvas, f Format, x func(float64) vg.Length) {
	e := p.shown
	bands([]span{{healFrom: float64(e.HealFrom-e.Start) / 1000, to: float64(e.End-e.Start) / 1000}})(c, x, nil)
	c.Min.Y = c.Max.Y - f.length(graphRows)
	p.graph(c, f, x)
	for i, l := range p.lanes {
		l.draw(c, f, c.Min.Y-f.length(0.3+laneRows*(float64(i)+0.5)), float64(e.Start), x)
	}
}

// headline returns the text above a panel, which gives the length of the episode's outages.
func (p *panel) headline() string {
	if p.na != "" {
		return p.na
	}
	e := p.shown.Episode
	line := "outage: " + outageText(outagesOf(view.Injections{Episodes: []metric.Episode{p.shown}}, metric.OutageBeforeHealing))
	if h := e.Heal.Gap; h.Length > 0 {
		line += ", after healing " + boundedTime(view.Single(metric.Milliseconds, metric.Observed(h.Length, h.Censored)))
	}
	if d := float64(e.Detect); finite(d) {
		line += ", new leader after " + Time(e.Detect)
	}
	switch {
	case e.Out.Censored || e.OutWrites.Censored || e.OutReads.Censored:
		line += ", not recovered"
	case e.Censored:
		line += ", goodput stayed low"
	}
	return line
}

// graph draws the goodput as an area, and the offered load as a dashed line.
func (p *panel) graph(c draw.Canvas, f Format, x func(float64) vg.Length) {
	due := points(p.bins, func(b view.TimePoint) float64 { return b.Due })
	good := points(p.bins, func(b view.TimePoint) float64 { return b.Good })
	top := 1.0
	for _, d := range due {
		if d.X >= -2 {
			top = max(top, d.Y)
		}
	}
	y := func(v float64) vg.Length { return c.Min.Y + vg.Length(v/(top*1.05))*c.Size().Y }
	c.StrokeLine2(stroke(axis, 1, 0.6), c.Min.X, c.Min.Y, c.Max.X, c.Min.Y)
	area(horizontalLine(good, 0), good, p.tint(), 0.4)(c, x, y)
	line(good, stroke(p.tint(), 1, 0.9))(c, x, y)
	line(due, stroke(muted, 0.8, 0.8, 2, 1.5))(c, x, y)
	scale := aligned(textStyle(muted, f.Text*0.85, font.WeightNormal), text.XRight)
	drawText(c, scale, vg.Point{X: c.Min.X - f.length(0.4), Y: c.Max.Y - f.length(0.6)}, formatCount(roundTo(top, 2))+"/s")
	if d := float64(p.shown.Detect); finite(d) {
		detectMark(c, x(d/1000), c.Min.Y)
	}
}

// detectMark draws the small flag that marks the election of a new leader.
func detectMark(c draw.Canvas, x, y vg.Length) {
	c.StrokeLine2(stroke(ink, 1, 0.9), x, y-1, x, y+8)
	c.SetColor(ink.solid())
	c.Fill(polygon(vg.Point{X: x, Y: y + 8}, vg.Point{X: x + 6, Y: y + 5.8}, vg.Point{X: x, Y: y + 3.6}))
}

func (l outageLane) draw(c draw.Canvas, f Format, y vg.Length, startMS float64, x func(float64) vg.Length) {
	label := aligned(textStyle(muted, f.Text*0.85, font.WeightNormal), text.XRight)
	drawWithin(c, label, vg.Point{X: c.Min.X - f.length(0.4), Y: y - f.length(0.3)}, l.label, f.length(3.8))
	c.StrokeLine2(stroke(axis, 0.5, 0.4), c.Min.X, y, c.Max.X, y)
	half := f.length(0.25)
	if l.cluster {
		half = f.length(0.4)
	}
	for _, o := range l.list {
		x0 := x((float64(o.Start) - startMS) / 1000)
		x1 := x((float64(o.Start+o.Length) - startMS) / 1000)
		if x1 < c.Min.X || x0 > c.Max.X {
			continue
		}
		c.SetColor(ink.solid())
		if !l.cluster {
			c.SetColor(ink.alpha(0.6))
		}
		x0, x1 = clampX(c, x0), clampX(c, x1)
		c.Fill(box(x0, y-half, max(x1, x0+0.8), y+half))
		if o.Censored {
			c.Fill(polygon(vg.Point{X: x1, Y: y + half}, vg.Point{X: x1 + half*1.5, Y: y}, vg.Point{X: x1, Y: y - half}))
		}
	}
}

func (e strips) alt() string {
	var alt strings.Builder
	alt.WriteString("Timelines from injection.")
	for _, p := range e.panels {
		fmt.Fprintf(&alt, " %s: %s.", p.label(), p.headline())
	}
	return alt.String()
}
