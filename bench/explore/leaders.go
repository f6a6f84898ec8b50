package explore

import (
	"fmt"
	"strings"

	"nines/analysis"
	"nines/bench"
	"nines/internal/humanize"
)

// describeLeaders returns a sentence that says which nodes led in a trial, or "" if that is not known.
func describeLeaders(in *analysis.Input) string {
	f := &in.Facts
	leaderless := f.Guarantees.Leaderless && f.Virtual             // a process that reports no leader may have one all the same
	if leaderless || f.Guarantees.Partitioned && f.Shards == nil { // every node reports itself
		return ""
	}
	if elected := electedLeaders(in); elected != nil {
		return "The leader was " + inTurn(elected) + "."
	}
	var seen []string
	add := func(node string) {
		if len(seen) == 0 || seen[len(seen)-1] != node {
			seen = append(seen, node)
		}
	}
	for _, f := range in.Faults {
		if len(f.Leaders) > 1 {
			return fmt.Sprintf("At %.2f s, the leaders of the shards were %s.", f.Start.Seconds(), humanize.All(f.Leaders))
		}
		if len(f.Leaders) == 0 {
			continue
		}
		add(f.Leaders[0])
		for _, t := range f.Targets {
			if t.Name == "leader" {
				add(t.Nodes[0])
			}
		}
	}
	if seen == nil {
		return ""
	}
	return "When the faults began, the leader appeared to be " + inTurn(seen) + "."
}

// electedLeaders returns the leaders that a cluster without shards reported, each after the first with its time.
func electedLeaders(in *analysis.Input) (all []string) {
	last := ""
	for _, e := range in.Events {
		switch {
		case e.Kind != bench.EventLeader || e.Node == last || !in.Facts.Guarantees.Led():
			continue
		case e.At <= 0:
			all = []string{e.Node}
		default:
			all = append(all, fmt.Sprintf("%s from %.2f s", e.Node, e.At.Seconds()))
		}
		last = e.Node
	}
	return all
}

func inTurn(leaders []string) string {
	const most = 8
	if omitted := len(leaders) - most; omitted > 1 { // the last ones matter most
		return fmt.Sprintf("%s at first. After %d other changes, it was %s", leaders[0], omitted, strings.Join(leaders[1+omitted:], ", then "))
	}
	return strings.Join(leaders, ", then ")
}
