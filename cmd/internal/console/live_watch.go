package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/analysis"
	"nines/bench/watch"
	"nines/cmd/internal/prober"
	"nines/internal/humanize"
)

// UpdateWatch shows the current view of a watch and its ongoing outages.
func (l *LivePage) UpdateWatch(at time.Duration, going []prober.Outage, v *watch.View) {
	if l == nil {
		return
	}
	var says strings.Builder
	fmt.Fprintf(&says, "Watching for %v.", at.Round(time.Second))
	for _, o := range v.Outages {
		if o.Count > 0 {
			fmt.Fprintf(&says, " %s: %s, the longest %s.", o.What, humanize.Count(int(o.Count), "outage"), FormatSeconds(o.Longest.Seconds()))
		}
	}
	for _, down := range going {
		l.ShowOutage(down)
		fmt.Fprintf(&says, " DOWN for %v: %s.", down.Length().Round(100*time.Millisecond), strings.TrimSpace(down.Shard+" "+down.What))
	}
	l.showMarks()
	l.update(TrialStatus{At: at, View: v}, says.String())
}

// showMarks shows the annotations that the user has typed.
func (l *LivePage) showMarks() {
	all := l.Marks()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.now == nil {
		return
	}
	l.now.Episodes = nil
	for _, f := range all {
		at := inMS(f.Start)
		l.now.Episodes = append(l.now.Episodes, analysis.Episode{Step: f.Step, Fault: f.Fault, Start: at, HealFrom: at, End: at, Until: at})
	}
}

// ShowOutage shows an outage, replacing any earlier state of the same outage.
func (l *LivePage) ShowOutage(o prober.Outage) {
	if l == nil || o.Excluded != "" {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.now != nil {
		l.now.down(o)
	}
}

// down adds an outage to the timeline row of its node or shard, or of the whole service.
func (g *liveTrial) down(o prober.Outage) {
	name := cmp.Or(o.Node, o.Shard, o.What)
	if !slices.Contains(g.Facts.Nodes, name) {
		g.Facts.Nodes = append(g.Facts.Nodes, name)
	}
	i := slices.IndexFunc(g.ByNode, func(n analysis.NodeOut) bool { return n.Node == name })
	if i < 0 {
		i = len(g.ByNode)
		g.ByNode = append(g.ByNode, analysis.NodeOut{Node: name})
	}
	from, to := inMS(o.From), inMS(o.To)
	before := slices.DeleteFunc(slices.Clone(g.ByNode[i].Gaps.List), func(x analysis.Outage) bool { return x.Start < to && from < x.Start+x.Length })
	g.ByNode[i].Gaps = analysis.Outages{Measured: true, List: append(before, analysis.Outage{Start: from, Length: to - from, Censored: o.Censored})}
}
