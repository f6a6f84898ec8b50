package threshold

import (
	"math"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/redundancy"
)

func TestThresholdsOfACatchUp(t *testing.T) {
	for name, c := range map[string]struct {
		redundancy redundancy.Episode
		want       map[string]Status
	}{
		"at once": {redundancy.Episode{Lacking: 5100, AfterHealing: 100, Transfers: new(0)}, map[string]Status{
			"full_redundancy < 6s": Pass, "full_redundancy < 4s": Fail, "catch_up < 1s": Pass, "state_transfers = 0": Pass,
			"catch_up_latency_p99 < 1s": Pass,
		}},
		"slow": {redundancy.Episode{Lacking: 9000, AfterHealing: 4000, Latency: &analysis.Quantiles{N: 1000, P99: 300}}, map[string]Status{
			"catch_up < 1s": Fail, "catch_up < 4.05s": Inconclusive, "state_transfers = 0": Inconclusive,
			"catch_up_latency_p99 < 1s": Pass, "catch_up_latency_p99 < 100ms": Fail,
		}},
		"nothing set back": {redundancy.Episode{AfterHealing: analysis.MS(math.NaN())}, map[string]Status{
			"full_redundancy < 1s": Pass, "catch_up < 1s": Pass, "catch_up_latency_p99 < 1s": Pass,
		}},
		"unknown position": {redundancy.Episode{Lacking: 1000, Unknown: 8000, UnknownAfterHealing: 2000}, map[string]Status{
			"full_redundancy < 500ms": Fail, "full_redundancy < 5s": Inconclusive, "full_redundancy < 10s": Pass,
			"catch_up < 1s": Inconclusive, "catch_up < 3s": Pass,
		}},
		"unfinished": {redundancy.Episode{Lacking: 9000, AfterHealing: 4000, Censored: true}, map[string]Status{
			"catch_up < 1s": Fail, "catch_up < 1m": Inconclusive,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			trials := analyzed(rollingRestart())
			c.redundancy.Resolution, c.redundancy.Error, c.redundancy.Tolerance = 100, 100, 500
			trials[0].Episodes[0].Redundancy = &c.redundancy
			wantStatuses(t, trials, c.want)
		})
	}
}
