package plot

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
)

// trackLanes collects the lanes of [nodesTrack] from top to bottom.
type trackLanes struct {
	trial *analysis.Summary
	end   analysis.MS
	rows  []string
	paths map[string]*strings.Builder // by CSS class
}

// A stripe is the part of a lane's height that a box covers, in units of the SVG.
type stripe struct{ top, height float64 }

var (
	wholeLane        = stripe{1, 8}
	servingStripe    = stripe{4, 2}
	roleStripe       = stripe{1, 5}
	nodeOutageStripe = stripe{6, 3}
)

// box draws a period in the last lane.
func (l *trackLanes) box(class string, from, to analysis.MS, s stripe) {
	if to = min(to, l.end); !(to > from) {
		return
	}
	if l.paths[class] == nil {
		l.paths[class] = &strings.Builder{}
	}
	top := float64((len(l.rows)-1)*laneUnits) + s.top
	width := formatCoord(float64(to - from))
	fmt.Fprintf(l.paths[class], "M%s %gh%sv%gh-%sz", formatCoord(float64(from)), top, width, s.height, width)
}

func (l *trackLanes) outages(class string, list []analysis.Outage, s stripe) {
	for _, o := range list {
		l.box(class, o.Start, o.Start+o.Length, s)
	}
}

// addService adds a lane for the full outages of the cluster or a shard.
func (l *trackLanes) addService(name string, gaps *analysis.Outages) {
	l.rows = append(l.rows, sanitize(name))
	l.outages("out", gaps.List, wholeLane)
	l.outages("unobserved", metric.Unobserved(gaps), wholeLane)
}

func (l *trackLanes) addNode(node string) {
	l.rows = append(l.rows, sanitize(node))
	for _, n := range l.trial.ByNode {
		if n.Node == node {
			l.outages("out", ownOutages(l.trial, &n), nodeOutageStripe)
		}
	}
	for _, n := range l.trial.Roles {
		if n.Node != node {
			continue
		}
		for _, r := range slices.Concat(n.Spans, n.Paused) {
			l.box(roleClass[r.Role], r.From, r.To, roleStripe)
		}
		for _, r := range n.Cut {
			l.box("cut", r.From, r.To, roleStripe)
		}
	}
}

func (l *trackLanes) addCluster() {
	t := l.trial
	if t.Gaps.Measured {
		l.addService(serviceLabel(t), &t.Gaps)
	}
	if t.Gaps.Measured && t.Application != nil { // the application fails while the database serves only reads
		l.outages("one-kind", outagesOfOneKind(&t.Gaps, metric.WriteProbes.In(t), metric.ReadProbes.In(t)), wholeLane)
	}
	for _, node := range t.Facts.Nodes[:min(len(t.Facts.Nodes), maxRoleLanes)] {
		l.addNode(node)
	}
	for _, c := range contenderLanes(t) {
		l.rows = append(l.rows, sanitize(c.Node))
		for _, r := range c.Spans {
			l.box(roleClass[r.Role], r.From, r.To, roleStripe)
		}
	}
	if w := t.Watchers; w != nil {
		for _, n := range w.ByNode[:min(len(w.ByNode), maxRoleLanes)] {
			l.rows = append(l.rows, sanitize(watcherLabel(n.Node)))
			l.outages("behind", n.Behind.List, wholeLane)
		}
	}
}

const applicationLabel = "app"

// serviceLabel names the lane of the full outages.
func serviceLabel(t *analysis.Summary) string {
	switch {
	case t.Holders != nil: // the servers may be up while no holder works
		return applicationLabel
	case t.Application != nil:
		return "database"
	}
	return "cluster"
}

func watcherLabel(node string) string { return node + " watch" }

// addShards adds the nodes that belong to no shard, and then a lane for each shard above those of its nodes.
func (l *trackLanes) addShards() {
	t := l.trial
	shown := nodesWithLanes(t)
	var inShards []string
	for i := range t.ByShard {
		inShards = append(inShards, t.ByShard[i].Nodes...)
	}
	for _, node := range shown {
		if !slices.Contains(inShards, node) {
			l.addNode(node)
		}
	}
	for i := range t.ByShard {
		shard := &t.ByShard[i]
		if shard.Gaps.Measured {
			l.addService(shardLabel(t, shard), &shard.Gaps)
			oneKind := outagesOfOneKind(&shard.Gaps, &shard.Writes, &shard.Reads)
			l.outages("one-kind", oneKind, wholeLane)
			l.servesExcept(slices.Concat(shard.Gaps.List, metric.Unobserved(&shard.Gaps), oneKind))
		}
		for _, node := range shard.Nodes {
			if slices.Contains(shown, node) {
				l.addNode(node)
			}
		}
	}
}

// servesExcept draws a line in the last lane outside some periods.
func (l *trackLanes) servesExcept(periods []analysis.Outage) {
	slices.SortFunc(periods, func(a, b analysis.Outage) int { return cmp.Compare(a.Start, b.Start) })
	var from analysis.MS
	for _, o := range periods {
		l.box("serves", from, o.Start, servingStripe)
		from = max(from, o.Start+o.Length)
	}
	l.box("serves", from, analysis.MS(l.trial.Facts.Duration.Milliseconds()), servingStripe)
}

// ownOutages returns the outages to draw for a node. If each node is a shard, they include those of the shards that
// its clients needed, which have lanes of their own.
func ownOutages(t *analysis.Summary, n *analysis.NodeOut) []analysis.Outage {
	if record.HasShardGroups(&t.Facts) {
		return n.Gaps.List
	}
	return slices.DeleteFunc(slices.Clone(n.Gaps.List), func(o analysis.Outage) bool {
		explains := func(shard analysis.ShardOut) bool { return metric.Explains(shard.Gaps.List, o, n.Gaps.Threshold) }
		return slices.ContainsFunc(t.ByShard, explains)
	})
}

// shardLabel tells the lane of a shard from that of a node with the same name.
func shardLabel(t *analysis.Summary, shard *analysis.ShardOut) string {
	if record.HasShardGroups(&t.Facts) {
		return shard.Name
	}
	return "shard " + shard.Name
}

// outagesOfOneKind returns the outages of reads or of writes that a full outage does not explain.
func outagesOfOneKind(full *analysis.Outages, kinds ...*analysis.Outages) (all []analysis.Outage) {
	for _, kind := range kinds {
		for _, o := range kind.List {
			if !metric.Explains(full.List, o, kind.Threshold) {
				all = append(all, o)
			}
		}
	}
	return all
}

// nodesWithLanes returns the nodes that get a lane. If there are too many, only those whose role changed do.
func nodesWithLanes(t *analysis.Summary) []string {
	if len(t.Facts.Nodes) <= maxRoleLanes {
		return t.Facts.Nodes
	}
	var changed []string
	for _, n := range t.Roles {
		if len(n.Spans) > 1 || len(n.Cut) > 0 || len(n.Paused) > 0 {
			changed = append(changed, n.Node)
		}
	}
	return changed[:min(len(changed), maxRoleLanes)]
}
