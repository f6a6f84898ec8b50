package watch

import (
	"errors"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/thresholdreport"
	"nines/results"
)

// recordedWatch analyzes a watch of a URL whose probes take 1 ms, and fail for a time from 2 s on.
func recordedWatch(length, period, outage time.Duration) analysis.Summary {
	const from = 2 * time.Second
	in := analysis.Input{Facts: results.Facts{
		Trial: "url", System: "url", Host: results.Endpoints, Nodes: []string{"n1"}, Duration: length,
		Probe: period, Probing: true, Kind: results.WatchKind, MinOutage: defaultMinOutage, Deadline: defaultTimeout, Abandon: defaultTimeout,
		Rate: 1 / period.Seconds(), Guarantees: results.Guarantees{Reads: "none", Durability: "none"},
	}}
	for at := time.Duration(0); at < length; at += period {
		s := bench.Sample{Due: at, Sent: at, Done: at + time.Millisecond, Class: bench.Main, Kind: bench.Read, Outcome: bench.OK}
		if at >= from && at < from+outage {
			s.Outcome = bench.Rejected
		}
		in.Samples = append(in.Samples, s)
		in.Facts.Offered++
	}
	return analysis.Analyze(in, analysis.Options{})
}

// wantVerdict checks the line and the exit code that one threshold gives for a watch.
func wantVerdict(t *testing.T, s analysis.Summary, o thresholdreport.Options, line string) {
	t.Helper()
	var out strings.Builder
	err := thresholdreport.Run(t.Context(), &out, o, func(checks *thresholdreport.Checks) error {
		if err := checks.Prepare(thresholdreport.Plan{Trials: []threshold.PlannedTrial{{Facts: s.Facts, ReadOnly: true}}}); err != nil {
			return err
		}
		all := []analysis.Summary{s}
		checks.Evaluate("watch", all)
		return exit.OfTrials(all, checks.Asked("watch")...)
	})
	verdict, _, _ := strings.Cut(line, " ")
	want := map[string]error{"FAIL": exit.Status(exit.Breached), "INCONCLUSIVE": exit.Status(exit.Invalid)}[verdict]
	if got := strings.Join(strings.Fields(out.String()), " "); !errors.Is(err, want) || !strings.Contains(got, line) {
		t.Errorf("got %q and %v, want %q and %v", got, err, line, want)
	}
}

func TestThresholdsOfARecordedWatch(t *testing.T) {
	const period = 10 * time.Millisecond
	for name, c := range map[string]struct {
		watch      analysis.Summary
		thresholds map[string]string
	}{
		"an outage of 700 ms in 5 s": {
			watch: recordedWatch(5*time.Second, period, 700*time.Millisecond),
			thresholds: map[string]string{
				"gap_max < 650ms": "FAIL", "gap_max < 750ms": "PASS",
				"error_rate < 13%": "FAIL", "error_rate < 15%": "PASS",
				"any_outage_max <= 650ms": "FAIL", "any_outage_max <= 750ms": "PASS",
				"any_outage_total <= 650ms": "FAIL", "any_outage_total <= 750ms": "PASS",
				"median(gap_max) < 650ms": "FAIL", "median(gap_max) < 750ms": "PASS",
				"any_outages = 0": "FAIL", "any_outages <= 1": "PASS",
			},
		},
		"still down after 3 s": {
			watch:      recordedWatch(5*time.Second, period, time.Hour),
			thresholds: map[string]string{"gap_max < 2900ms": "FAIL", "gap_max < 5s": "INCONCLUSIVE", "any_outage_max <= 2900ms": "FAIL", "any_outage_max <= 5s": "INCONCLUSIVE"},
		},
		"too few probes for a p99": {
			watch:      recordedWatch(time.Second, 500*time.Millisecond, 0),
			thresholds: map[string]string{"any_outage_max <= 2s": "PASS"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			for limit, verdict := range c.thresholds {
				wantVerdict(t, c.watch, thresholdreport.Options{Thresholds: []string{limit}}, verdict+" "+limit)
			}
		})
	}
}
