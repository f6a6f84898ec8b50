package explore

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
)

// canRequest reports whether a stage can send requests of its own. Otherwise a motif relies on the steady load.
func (s *Space) canRequest() bool {
	load := &s.options.Scenario.Load
	choosesNodes := s.traits.Facts.Route == "" && s.traits.Ready.Shards == nil && load.Agents == 0 && !strings.Contains(load.Policy, "retry")
	hasMessages := slices.ContainsFunc(s.workloads, func(w []scenario.Set) bool { return w[0].Value == setup.MessagesWorkload })
	return choosesNodes && !s.onlyElects() && (!hasMessages || s.hasRegisters()) && s.traits.Supports(&chaos.Kind{Name: bench.KindRequests, Needs: chaos.CanLink})
}

func (s *Space) hasRegisters() bool {
	return slices.ContainsFunc(s.workloads, func(w []scenario.Set) bool { return w[0].Value == registers })
}

// withRequests returns a stage in which each of a number of nodes gets n requests. It lasts until they have been sent.
func (g *generator) withRequests(fault, target string, nodes, n int) Stage {
	if g.canRequest() {
		fault += fmt.Sprintf(" + %s(%s, %d)", bench.KindRequests, target, n)
	}
	return Stage{Fault: fault, For: timeToSend(nodes * n)}
}

// timeToSend has a margin for the load generator to notice the requests, and for a node to read them.
func timeToSend(requests int) time.Duration {
	return chaos.RoundDuration(40*time.Millisecond + time.Duration(requests)*time.Second/bench.AddedRequestRate)
}
