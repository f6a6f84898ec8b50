package speed

import (
	"slices"

	"nines/analysis/internal/number"
	"nines/bench"
)

// RegionLatency is the latency of the clients in one region. A client is beside the node that it sends a request to.
type RegionLatency struct {
	Region   string    `json:"region"`   // of the nodes that the requests were sent to
	Steady   Quantiles `json:"steady"`   // response time in the steady state before the first fault
	Response Quantiles `json:"response"` // response time over the whole trial
}

// byRegion returns nil if the links are equal, or if the samples do not say which node a request went to.
func (t *trial) byRegion(steady *Steady) (out []RegionLatency) {
	p := t.Facts.Placement
	if p == nil || t.Facts.Routed || !t.Kind().LoadChoosesNodes() {
		return nil
	}
	healthy := t.DueIn(number.Duration(steady.From), t.UnaffectedUntil(t.HealthyUntil()))
	for i, region := range p.Regions {
		if slices.Index(p.Regions, region) < i {
			continue
		}
		here := func(s *bench.Sample) bool { return int(s.Node) < len(p.Regions) && p.Regions[s.Node] == region }
		if all := t.Counted.Where(here); all.Len() > 0 {
			early := healthy.Where(here)
			out = append(out, RegionLatency{region, QuantilesOf(responses(early)), QuantilesOf(responses(all))})
		}
	}
	return out
}
