package report

import (
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/compare"
	"nines/analysis/episodes"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/section"
	"nines/analysis/threshold"
	"nines/results"
)

func TestLatencyOfReadsAndWrites(t *testing.T) {
	trial := mixedTrial(time.Second)
	tables := map[string]map[string]float64{}
	for _, table := range tablesOf(section.NewReport(results.Manifest{}, []analysis.Summary{trial}).Parts(section.Markdown)) {
		tables[table.Title] = numbersOf(table)
	}
	for _, c := range []struct {
		table, heading, term string
		ms                   float64
	}{
		{"Latency of reads and writes before the first fault", "baseline read latency p50", "baseline_read_latency_p50", 1.5},
		{"Latency of reads and writes before the first fault", "baseline write latency p95", "baseline_write_latency_p95", 20.95},
		{"Latency of reads and writes during each fault", "fault write latency p50", "write_latency_p50(fault=stall)", 50.5},
		{"Latency of reads and writes during each fault", "fault read latency p95", "fault_read_latency_p95", 1.95},
		{"Requests under each fault", "fault latency p95", "latency_p95(fault=stall)", 50.75},
		{"Throughput and latency, including faults", "latency p95", "latency_p95", 50.25},
	} {
		if got := tables[c.table][c.heading]; math.Abs(got-c.ms) > 0.03 {
			t.Errorf("%s in %q is %v, want %v", c.heading, c.table, got, c.ms)
		}
		for bound, want := range map[float64]threshold.Status{c.ms + 0.03: threshold.Pass, c.ms - 0.03: threshold.Fail} {
			if text := fmt.Sprintf("%s < %.2fms", c.term, bound); statusOfThreshold(t, text, trial) != want {
				t.Errorf("%s: want %v", text, want)
			}
		}
	}
}

func TestUnfinishedOutageLeavesAvailabilityOpen(t *testing.T) {
	ended, open := mixedTrial(time.Second), mixedTrial(time.Second)
	open.Gaps.List[0].Censored = true
	if statusOfThreshold(t, "write_availability > 50%", open) == threshold.Pass || statusOfThreshold(t, "write_availability > 95%", open) != threshold.Fail {
		t.Error("an upper bound must fail a threshold above it, and pass none")
	}
	numbers := benchNumbers(BenchLines([]analysis.Summary{ended, open})[0])
	if numbers[metric.WriteAvailability] != 0 || numbers[metric.TotalDowntime] != 0 || numbers[metric.SuccessRatio] == 0 {
		t.Errorf("bench.txt has %v", numbers)
	}
}

// spoiled returns a trial with a failed check that affects one group of metrics.
func spoiled(s analysis.Summary, group flaws.MetricGroup) analysis.Summary {
	s.Valid = false
	s.Gates = append(s.Gates, analysis.Gate{Name: "flaw", Scoped: true})
	s.Impacts = []analysis.Impact{{Checks: []string{"flaw"}, Metrics: group}}
	s.Episodes[0].Impacts = s.Impacts
	return s
}

func TestFilesLeaveOutOnlyAffectedValues(t *testing.T) {
	valid := mixedTrial(time.Second)
	for name, c := range map[string]struct {
		other               analysis.Summary
		inBench, inEpisodes int // downtimes
	}{
		"latency is affected":       {spoiled(mixedTrial(time.Second), flaws.P50), 2, 2},
		"downtime is affected":      {spoiled(mixedTrial(time.Second), flaws.Downtime), 1, 1},
		"the rest would flatter it": {spoiled(mixedTrial(2*time.Second), flaws.Downtime), 0, 2},
	} {
		trials := []analysis.Summary{valid, c.other}
		lines := BenchLines(trials)
		without := func(l results.BenchLine) bool { return benchNumbers(l)[metric.WriteDowntime] == 0 }
		if n := len(slices.DeleteFunc(slices.Clone(lines), without)); len(lines) != 2 || n != c.inBench {
			t.Errorf("%s: %d of %d lines have a downtime, want %d of 2", name, n, len(lines), c.inBench)
		}
		if g := episodes.Of(trials).Groups[0]; g.Downtime().N != c.inEpisodes || g.Metrics[metric.NewLeader].N != 2 || g.Trusted != (c.inBench > 0) {
			t.Errorf("%s: episodes.json has %d downtimes and %d elections, trusted: %v", name, g.Downtime().N, g.Metrics[metric.NewLeader].N, g.Trusted)
		}
	}
}

func TestClosedLoopHasNoGoodRequests(t *testing.T) {
	trials := []analysis.Summary{mixedTrial(time.Second)}
	trials[0].Facts.Arrivals = record.ClosedLoop
	for _, numbers := range []map[metric.ID]float64{goNumbers(trials), jsonNumbers(t, trials), comparedRows(t, compare.Usual(), trials)} {
		if numbers[metric.SuccessRatio] > 0 || numbers[metric.FaultSuccessRatio] > 0 {
			t.Errorf("got %v", numbers)
		}
	}
}

func TestBenchLinesHaveTheUnitsOfGoBenchmarks(t *testing.T) {
	trials := []analysis.Summary{injections("a", "kill(leader)", 1)}
	trials[0].Facts.Virtual = false
	got := map[string]float64{}
	for _, v := range BenchLines(trials)[0].Values {
		if _, twice := got[v.Unit]; twice {
			t.Errorf("%s appears twice", v.Unit)
		}
		got[v.Unit] = v.Value
	}
	for _, g := range GoMetrics(true) {
		want, _, _ := g.Of(trials)
		required := g.Unit == "write-downtime-sec" || g.Unit == "good-%"
		if x, ok := got[g.Unit]; (ok || required) && x != want {
			t.Errorf("%s is %v, and %v in a benchmark", g.Unit, x, want)
		}
	}
}
