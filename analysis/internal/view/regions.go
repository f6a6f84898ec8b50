package view

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/speed"
)

// AllClients stands for a region in [RegionLatencyOf], and selects the clients of all of them.
const AllClients = "all clients"

// ClientRegions returns the regions from which requests were sent to any of the systems, or nil if the links are equal.
func ClientRegions(systems ...*System) (regions []string) {
	for _, s := range systems {
		for _, trial := range s.Trials {
			for i := range trial.ByRegion {
				if region := trial.ByRegion[i].Region; !slices.Contains(regions, region) {
					regions = append(regions, region)
				}
			}
		}
	}
	return regions
}

// RegionLatency has the latency metrics of the clients in one region.
type RegionLatency struct{ P50, P99, Max metric.Metric }

// RegionLatencyOf covers the whole trial, or with baseline the time before the first fault.
func RegionLatencyOf(region string, baseline bool) RegionLatency {
	latency := func(id metric.ID, q float64) metric.Metric {
		if region == AllClients {
			return id.Metric()
		}
		return id.Metric().FromTrial(func(s *analysis.Summary) metric.Sample {
			at := slices.IndexFunc(s.ByRegion, func(l speed.RegionLatency) bool { return l.Region == region })
			switch {
			case at < 0:
				return metric.Inapplicable()
			case baseline:
				return metric.Latency(&s.ByRegion[at].Steady, q)
			}
			return metric.Latency(&s.ByRegion[at].Response, q)
		})
	}
	if baseline {
		return RegionLatency{latency(metric.BaselineP50, 0.5), latency(metric.BaselineP99, 0.99), latency(metric.BaselineMax, 1)}
	}
	return RegionLatency{latency(metric.LatencyP50, 0.5), latency(metric.LatencyP99, 0.99), latency(metric.LatencyMax, 1)}
}
