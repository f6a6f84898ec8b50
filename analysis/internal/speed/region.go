package speed

import (
	"slices"

	"nines/analysis/internal/number"
	"nines/bench"
)

// RegionLatency is the latency of the clients in one region. A client is beside the node that it sends a request to.
type RegionLatency struct {
	Region   string    `json:"region"`
	Steady   Quantiles `json:"steady"`   // response time in the steady state before the first fault
	Response Quantiles `json:"response"` // response time over the whole trial
}

// byRegion returns nil if the links are equal, or if the samples do not say which node a request went to.
func (t *trial) byRegion(steady *Steady) (out []RegionLatency) {
	p := t.Facts.Placement
	if p == nil || t.Facts.Routed || t.Facts.Route != "" {
		return nil
	}
	for i, region := range p.Regions {
		if slices.Index(p.Regions, region) < i {
			continue
		}
		ops := t.Where(func(s *bench.Sample) bool { return int(s.Node) < len(p.Regions) && p.Regions[s.Node] == region })
		if len(ops) == 0 {
			continue
		}
		var early []*bench.Sample
		for _, s := range ops {
			if due := number.Millis(s.Due); steady.From <= due && due < steady.To {
				early = append(early, s)
			}
		}
		out = append(out, RegionLatency{region, QuantilesOf(responses(early)), QuantilesOf(responses(ops))})
	}
	return out
}
