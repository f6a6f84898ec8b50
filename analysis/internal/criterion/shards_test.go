package criterion

import (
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
		c, err := parseAndCheck(text, Threshold)
		if err != nil {
			c, err = ParseWatch(text, func(s *analysis.Summary) (int, time.Duration, time.Duration) {
				return s.Gaps.Count, time.Duration(s.Gaps.Max) * time.Millisecond, time.Duration(s.Gaps.Total) * time.Millisecond
			})
		}
		if err != nil {
			t.Fatal(err)
		}
		if r := c.Evaluate(trials, nil); len(r) == 0 || r[0].Status != status {
			t.Errorf("%s: %+v, want %v", text, r, status)
		}
	}
}

// s1 has the most downtime, and s2 the longest outage.
func TestThresholdsOfTheWorstShard(t *testing.T) {
	wantStatuses(t, analyzed(recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routed: true})), map[string]Status{
		"write_downtime < 2.9s": Pass,
		"write_downtime < 2.5s": Fail,
		"gap_total < 3.2s":      Pass,
		"gap_max < 2.1s":        Pass,
		"gap_max < 1.8s":        Fail,
		"longest gap 1.8s":      Fail,
		"partial_outage = 0s":   Pass,
	})
}

func TestUnfinishedOutageOfAnotherShard(t *testing.T) {
	c := recordtest.Cluster{Shards: 2, Routed: true, Duration: 10 * time.Second}
	c.Down = map[int][]record.Period{0: {recordtest.Sec(2, 5)}, 1: {recordtest.Sec(9, 11)}}
	wantStatuses(t, analyzed(c.Input()), map[string]Status{
		"write_downtime < 5s": Inconclusive,
		"gap_max < 5s":        Inconclusive,
		"longest gap 5s":      Inconclusive,
		"write_downtime < 2s": Fail,
	})
}

func TestPartialViewCannotPass(t *testing.T) {
	in := recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routed: true})
	in.Facts.PartialView = "s4 has no probe key"
	wantStatuses(t, analyzed(in), map[string]Status{
		"write_downtime < 1m":         Inconclusive,
		"median(write_downtime) < 1m": Inconclusive,
		"gap_max < 1m":                Inconclusive,
		"gaps < 100":                  Inconclusive,
		"success_ratio > 50%":         Inconclusive,
		"error_rate < 50%":            Inconclusive,
		"outcome = recovered":         Inconclusive,
		"longest gap 1m":              Inconclusive,
		"total gap 1m":                Inconclusive,
		"gaps 100":                    Inconclusive,
		"write_downtime < 1s":         Fail,
		"success_ratio > 99%":         Fail,
		"longest gap 1s":              Fail,
		"latency_p50 < 1s":            Pass,
	})
}
