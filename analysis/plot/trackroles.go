package plot

import (
	"cmp"
	"fmt"
	"html"
	"html/template"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
)

// nodesTrack returns a track with one lane for the cluster and one per node. The lanes show outages, and
// when each node was leader, down or isolated. It returns false if there is nothing to draw.
func nodesTrack(t *analysis.Summary, steps []Step, s Scales) (Track, bool) {
	c := Track{Kind: "nodes", Title: "Node roles and availability", Seconds: s.seconds, PerSecond: 1000, Unit: 1, X: timeTicks(s.seconds)}
	paths := map[string]*strings.Builder{}
	box := func(class string, row int, from, to analysis.MS, top, high float64) {
		if to = min(to, analysis.MS(s.seconds*1000)); !(to > from) {
			return
		}
		if paths[class] == nil {
			paths[class] = &strings.Builder{}
		}
		fmt.Fprintf(paths[class], "M%s %gh%sv%gh-%sz", formatCoord(float64(from)), float64(row*laneUnits)+top, formatCoord(float64(to-from)), high, formatCoord(float64(to-from)))
	}
	out := func(row int, o analysis.Outages) {
		for _, g := range o.List {
			box("out", row, g.Start, g.Start+g.Length, 6, 3)
		}
	}
	if t.Gaps.Measured {
		c.Rows = append(c.Rows, "cluster")
		for _, g := range t.Gaps.List {
			box("out", 0, g.Start, g.Start+g.Length, 1, 8)
		}
		for _, g := range metric.Unobserved(&t.Gaps) {
			box("unobserved", 0, g.Start, g.Start+g.Length, 1, 8)
		}
	}
	for i, node := range t.Facts.Nodes {
		if i == maxRoleLanes {
			break
		}
		row := len(c.Rows)
		c.Rows = append(c.Rows, sanitize(node))
		for _, n := range t.ByNode {
			if n.Node == node {
				out(row, n.Gaps)
			}
		}
		for _, n := range t.Roles {
			if n.Node == node {
				for _, r := range n.Spans {
					box(roleClass[r.Role], row, r.From, r.To, 1, 5)
				}
				for _, r := range n.Cut {
					box("cut", row, r.From, r.To, 1, 5)
				}
			}
		}
	}
	if len(paths) == 0 {
		return c, false
	}
	c.Alt = sanitize(nodesAlt(t))
	var b strings.Builder
	fmt.Fprintf(&b, `<svg viewBox="0 0 %s %d" preserveAspectRatio="none" role="img" aria-label="%s">`, formatCoord(s.seconds*1000), len(c.Rows)*laneUnits, html.EscapeString(c.Alt))
	b.WriteString(trackBands(spans(t, steps), c.PerSecond))
	for _, k := range laneKeys {
		if p := paths[k.Class]; p != nil {
			fmt.Fprintf(&b, `<path class="%s" data-of="%s" d="%s"/>`, k.Class, k.Text, p)
			c.Keys = append(c.Keys, k)
		}
	}
	b.WriteString("</svg>")
	c.SVG = template.HTML(b.String())
	return c, true
}

// nodesAlt lists the full outages and the leaders.
func nodesAlt(t *analysis.Summary) string {
	var out, led []string
	for _, g := range t.Gaps.List {
		out = append(out, fmt.Sprintf("%s at %s", Time(g.Length), Time(g.Start)))
	}
	type term struct {
		node string
		from analysis.MS
	}
	var terms []term
	for _, n := range t.Roles {
		for _, r := range n.Spans {
			if r.Role == analysis.RoleLeads {
				terms = append(terms, term{n.Node, r.From})
			}
		}
	}
	slices.SortStableFunc(terms, func(a, b term) int { return cmp.Compare(a.from, b.from) })
	for _, r := range terms {
		led = append(led, fmt.Sprintf("%s from %s", r.node, Time(r.from)))
	}
	says := "No full outage."
	switch {
	case len(out) > 0:
		says = "Full outages: " + joinFirstFew(out) + "."
	case !t.Gaps.Measured:
		says = "The role of each node."
	}
	if len(led) > 0 {
		says += " Leaders: " + joinFirstFew(led) + "."
	}
	return says
}

// joinFirstFew joins the first few items, and counts the rest.
func joinFirstFew(all []string) string {
	const most = 4
	if len(all) > most {
		return strings.Join(all[:most], ", ") + fmt.Sprintf(" and %d more", len(all)-most)
	}
	return strings.Join(all, ", ")
}

// roleClass maps each role to its CSS class.
var roleClass = map[analysis.NodeRole]string{
	analysis.RoleLeads: "leads", analysis.RoleFollows: "follows", analysis.RoleUp: "follows", analysis.RoleNoLeader: "lost", analysis.RoleDown: "down",
}

// laneKeys are the legend entries of the lanes, in drawing order.
var laneKeys = []TrackKey{
	{"follows", "up"}, {"leads", "leader"}, {"lost", "knows no leader"}, {"down", "down"}, {"cut", "isolated"},
	{"unobserved", "not observed"}, {"out", "unavailable"},
}
