package explore

import (
	"fmt"
	"slices"

	"nines/bench/run/setup"
	"nines/bench/scenario"
)

// commitsAcrossGroups reports whether the trial can disturb transactions between shards that elect their leaders.
func (g *generator) commitsAcrossGroups() bool {
	return len(g.Shards) > 1 && len(g.multiKeyWorkloads()) > 0 && len(g.outages()) > 0
}

func (s *Space) multiKeyWorkloads() [][]scenario.Set {
	return slices.DeleteFunc(slices.Clone(s.workloads), func(variant []scenario.Set) bool {
		w := setup.WorkloadOf(variant[0].Value)
		return w.Span < 2 && w.Micros < 2
	})
}

// deposeParticipants draws a trial in which the leaders of shards are replaced during transactions. Half of them lose
// only their followers, and so go on talking to the other shards.
func (g *generator) deposeParticipants(p *Plan) {
	d := design{cast: g.newCast(), style: loadStyle{multiKey: true, busy: g.Chance(0.5)}}
	if g.Chance(0.7) {
		d.cast.delay = g.brief(0.005, 0.1) // a commit takes several round trips
	}
	followers := len(g.shardsOf(g.Nodes)[0].Nodes) - 1
	for range g.Between(1, 4) {
		stage := g.newCast().depose(g.brief(0.5, 4))
		if followers > 0 && g.has("partition") && g.Chance(0.5) {
			stage.Fault = fmt.Sprintf("partition(leader | without-leader(%d))", followers)
		}
		d.stages = append(d.stages, stage)
	}
	g.build(p, d)
}
