package plot

import (
	"fmt"
	"math"
	"strings"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"nines/analysis"
	"nines/analysis/internal/metric"
)

// maxLanes is the largest number of episodes that are drawn per system.
const maxLanes = 60

// EveryEpisode charts each episode of a step as one lane, in chronological order and aligned at the
// injection. ok is false if no system has more than one episode.
func EveryEpisode(all []analysis.Summary, step Step) (c Chart, ok bool) {
	e := newEveryEpisode(all, step)
	most := 0
	for i := range e.systems {
		s := &e.systems[i]
		most = max(most, len(s.episodes))
		e.omitted += max(0, len(s.episodes)-maxLanes)
		s.episodes = s.episodes[:min(len(s.episodes), maxLanes)]
	}
	if most < 2 {
		return Chart{}, false
	}
	return Chart{
		Name:    "episodes-" + slug(step.Letter+"-"+step.Fault),
		Title:   fmt.Sprintf("Fault %s, %s: every episode", step.Letter, sanitize(step.Name())),
		Caption: e.caption(),
		Basis:   basis(episodesEach(Systems(all), step), noInterval+": every episode is shown", probePeriod(Systems(all))),
		Alt:     e.alt(),
		keys:    func(Format) []legendEntry { return episodeLaneKeys() },
		axes:    axisNames{x: "time since the injection"},
		height:  func(f Format) vg.Length { return f.length(1.6) + e.rows(f) },
		body:    e.draw,
	}.of(Systems(all)...), true
}

// everyEpisode holds the episodes of a step. Times are in seconds since injection.
type everyEpisode struct {
	systems  []systemEpisodes
	from, to float64
	omitted  int // number of episodes that are not drawn
}

type systemEpisodes struct {
	System
	episodes []Occurrence
}

func newEveryEpisode(all []analysis.Summary, step Step) everyEpisode {
	e := everyEpisode{from: -0.5, to: 2}
	for _, s := range Systems(all) {
		s, occurrences := s.under(step)
		of := systemEpisodes{System: s}
		for _, o := range occurrences {
			if o.Episode.NA != "" {
				continue
			}
			of.episodes = append(of.episodes, o)
			p := panel{occurrence: &o}
			e.to = max(e.to, p.viewEnd())
		}
		if len(of.episodes) > 0 {
			e.systems = append(e.systems, of)
		}
	}
	e.to = math.Ceil(e.to)
	return e
}

func (e everyEpisode) caption() string {
	text := "Each lane is one episode, in chronological order, in seconds from the injection. A dark bar is a full outage. " +
		"A lighter bar means that some nodes were unavailable, and is darker for more nodes. The lane is shaded until healing began."
	if e.omitted > 0 {
		text += fmt.Sprintf(" Another %d episodes are not drawn.", e.omitted)
	}
	return text
}

func episodeLaneKeys() []legendEntry {
	return []legendEntry{
		areaKey("full outage", ink, 0.85),
		areaKey("some nodes unavailable", ink, 0.25),
		faultKey("fault injected"),
		{"new leader", func(c draw.Canvas) { tick(c, muted, c.Center(), 4) }},
		{"goodput recovered", func(c draw.Canvas) { dot(c, muted, c.Center()) }},
	}
}

// The heights of a system's name and of one lane, in multiples of the text size.
const (
	nameRows = 1.7
	thinRows = 0.62
)

func (e everyEpisode) rows(f Format) vg.Length {
	n := 0.0
	for _, s := range e.systems {
		n += nameRows + thinRows*float64(len(s.episodes))
	}
	return f.length(n)
}

func (e everyEpisode) draw(dc draw.Canvas, f Format) {
	p := secondsAxis(f, e.from, e.to)
	p.Add(gridLines(ticksOf(p.X), nil), plotter(func(c draw.Canvas, x, y func(float64) vg.Length) {
		top := c.Max.Y
		for _, s := range e.systems {
			drawWithin(c, textStyle(s.tint(), f.Text, font.WeightBold), vg.Point{X: c.Min.X, Y: top - f.length(1.15)}, s.label(), c.Size().X-f.length(4))
			says := aligned(textStyle(muted, f.Text*0.95, font.WeightNormal), text.XRight)
			drawText(c, says, vg.Point{X: c.Max.X, Y: top - f.length(1.15)}, fmt.Sprintf("n = %d", len(s.episodes)))
			top -= f.length(nameRows)
			for _, o := range s.episodes {
				o.draw(c, s.tint(), f.length(thinRows), top, x)
				top -= f.length(thinRows)
			}
		}
	}))
	p.Draw(dc)
}

// draw draws one episode as a horizontal lane with the given height and upper edge.
func (o Occurrence) draw(c draw.Canvas, t tint, high, top vg.Length, x func(float64) vg.Length) {
	e := o.Episode
	at := func(ms analysis.MS) vg.Length { return clampX(c, x(float64(ms-e.Start)/1000)) }
	fill := func(t tint, alpha float64, from, to analysis.MS) {
		x0, x1 := at(from), at(to)
		if x1 <= x0 {
			return
		}
		inset := 0.14 * high
		c.SetColor(t.alpha(alpha))
		c.Fill(box(x0, top-high+inset, x1, top-inset))
	}
	shadeFault(c, around(at(e.Start), top-high, at(max(e.Start, e.HealFrom)), top, 0), 0.16)
	nodes := float64(max(1, len(o.Trial.ByNode)))
	for _, n := range o.Trial.ByNode {
		for _, g := range n.Gaps.List {
			fill(ink, 0.5/nodes, g.Start, g.Start+g.Length)
		}
	}
	for _, shard := range metric.Shards(o.Trial) {
		for _, g := range shard.Gaps.List {
			fill(ink, 0.85, g.Start, g.Start+g.Length)
		}
	}
	middle := top - high/2
	if d := e.Start + e.Detect; finite(float64(d)) {
		tick(c, t, vg.Point{X: at(d), Y: middle}, high*0.55)
	}
	if b := e.Start + e.Back95; finite(float64(b)) && !e.Censored && e.Back95 > 0 && at(b) < c.Max.X {
		dot(c, t, vg.Point{X: at(b), Y: middle})
	}
}

func tick(c draw.Canvas, t tint, at vg.Point, half vg.Length) {
	if sheetOf(c).printed() { // in grey, it would vanish on an outage
		c.StrokeLine2(stroke(paper, 1, 3.2), at.X, at.Y-half, at.X, at.Y+half)
	}
	c.StrokeLine2(stroke(t, 1, 1.6), at.X, at.Y-half, at.X, at.Y+half)
}

func dot(c draw.Canvas, t tint, at vg.Point) {
	c.DrawGlyphNoClip(draw.GlyphStyle{Color: t.solid(), Radius: 1.7, Shape: draw.CircleGlyph{}}, at)
}

func (e everyEpisode) alt() string {
	var alt strings.Builder
	alt.WriteString("A lane for each episode, from injection.")
	for _, s := range e.systems {
		fmt.Fprintf(&alt, " %s: longest outage after the injection: %s.", s.label(), GapSpread(s.episodes, OnInject).Text())
	}
	return alt.String()
}
