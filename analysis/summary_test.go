package analysis

import (
	"math"
	"sync"
	"testing"

	"nines/analysis/internal/recordtest"
)

// analyzedEdges returns the summaries of the edge cases, which the tests share and must not change.
var analyzedEdges = sync.OnceValue(func() map[string]Summary {
	all := map[string]Summary{}
	for name, in := range recordtest.Edges() {
		all[name] = Analyze(in, Options{})
	}
	return all
})

func TestEdges(t *testing.T) {
	for name, s := range analyzedEdges() {
		t.Run(name, func(t *testing.T) {
			if valid := name == "as it should be" || name == "n/a" || name == "fault after it"; s.Valid != valid {
				t.Errorf("valid %v: %v", s.Valid, s.Gates)
			}
			for _, g := range s.Gates {
				if (g.Pass && !g.Warn) == (g.Do != "") || g.Saw == "" {
					t.Errorf("gate %+v", g)
				}
			}
		})
	}
	s := analyzedEdges()["all unknown"]
	if s.SuccessRatio != 0 || s.UserUptime != 0 || !math.IsInf(float64(s.Response.P50), 1) || !math.IsInf(float64(s.Service.P50), 1) || s.Throughput != 0 {
		t.Errorf("all unknown: %+v", s)
	}
	s = analyzedEdges()["all dropped"]
	if s.Service.N != 0 || s.Response.N != 10_000 || !math.IsInf(float64(s.Response.Max), 1) || s.Counts.Dropped != 10_000 {
		t.Errorf("all dropped: %+v", s)
	}
}
