package threshold

import (
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
)

func analyzed(in record.Input) []*analysis.Summary {
	s := analysis.Analyze(in, analysis.Options{})
	s.Valid = true
	s.Gates = nil
	s.Verdict = analysis.VerdictOK
	return []*analysis.Summary{&s}
}

func wantStatuses(t *testing.T, trials []*analysis.Summary, want map[string]Status) {
	t.Helper()
	for text, status := range want {
		if r := evaluate(t, text, trials, nil); r.Status != status {
			t.Errorf("%s: %+v, want %v", text, r, status)
		}
	}
}

// s1 has the most downtime, and s2 the longest outage.
func TestThresholdsOfTheWorstShard(t *testing.T) {
	wantStatuses(t, analyzed(recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routed: true})), map[string]Status{
		"write_downtime < 2.9s":  Pass,
		"write_downtime < 2.5s":  Fail,
		"gap_total < 3.2s":       Pass,
		"gap_max < 2.1s":         Pass,
		"gap_max < 1.8s":         Fail,
		"any_outage_max <= 1.8s": Fail,
		"partial_outage = 0s":    Pass,
	})
}

func TestUnfinishedOutageOfAnotherShard(t *testing.T) {
	c := recordtest.Cluster{Shards: 2, Routed: true, Duration: 10 * time.Second}
	c.Down = map[int][]record.Period{0: {recordtest.Sec(2, 5)}, 1: {recordtest.Sec(9, 11)}}
	wantStatuses(t, analyzed(c.Input()), map[string]Status{
		"write_downtime < 5s":  Inconclusive,
		"gap_max < 5s":         Inconclusive,
		"any_outage_max <= 5s": Inconclusive,
		"write_downtime < 2s":  Fail,
	})
}

func TestPartialViewWithholdsOnlyDowntime(t *testing.T) {
	in := recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routed: true})
	in.Facts.PartialView = "s4 has no probe key"
	trials := analyzed(in)
	trials[0].Facts.Once = true
	trials[0].Writes = &analysis.Writes{Acknowledged: 10}
	for accepted, downtime := range map[bool]Status{false: Inconclusive, true: Pass} {
		trials[0].Facts.PartialViewAccepted = accepted
		wantStatuses(t, trials, map[string]Status{
			"write_downtime < 1m":         downtime,
			"median(write_downtime) < 1m": downtime,
			"gap_max < 1m":                downtime,
			"full_downtime < 1m":          downtime,
			"gaps < 100":                  downtime,
			"outcome = recovered":         downtime,
			"any_outage_max <= 1m":        downtime,
			"any_outage_total <= 1m":      downtime,
			"any_outages <= 100":          downtime,
			"write_downtime < 1s":         Fail,
			"success_ratio > 99%":         Fail,
			"any_outage_max <= 1s":        Fail,
			"success_ratio > 50%":         Pass,
			"error_rate < 50%":            Pass,
			"lost_writes = 0":             Pass,
			"latency_p50 < 1s":            Pass,
		})
		detail := evaluate(t, "gap_max < 1m", trials, nil).Detail
		if !strings.Contains(detail, in.Facts.PartialView) || strings.Contains(detail, "--accept-partial-view") == accepted {
			t.Errorf("accepted %t: %s; want the reason, and the flag unless it was given", accepted, detail)
		}
	}
}
