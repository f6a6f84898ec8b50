package report

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/speed"
	"nines/bench"
	"nines/results"
)

// cellsOf returns a trial's row of summary.csv, by column.
func cellsOf(t *testing.T, s analysis.Summary) map[string]string {
	t.Helper()
	var out bytes.Buffer
	if err := SummaryCSV(&out, []analysis.Summary{s}); err != nil {
		t.Fatal(err)
	}
	lines, err := csv.NewReader(&out).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	cells := map[string]string{}
	for i, name := range lines[0] {
		if _, twice := cells[name]; twice {
			t.Errorf("two columns are called %s", name)
		}
		cells[name] = lines[1][i]
	}
	return cells
}

func wantCells(t *testing.T, s analysis.Summary, want map[string]string) map[string]string {
	t.Helper()
	cells := cellsOf(t, s)
	for name := range want {
		if got, ok := cells[name]; !ok || got != want[name] {
			t.Errorf("%s is %q, want %q", name, got, want[name])
		}
	}
	return cells
}

// withFailures returns a trial with one stall, in which some requests of the workload fail.
func withFailures(fails func(i int, due time.Duration) bool) analysis.Summary {
	in := recordtest.StallTrial()
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Class == bench.Main && fails(i, s.Due) {
			s.Outcome = bench.Unknown
		}
	}
	return analyzed(in)[0]
}

func TestCells(t *testing.T) {
	cells := wantCells(t, withFailures(func(i int, _ time.Duration) bool { return i%50 == 0 }), map[string]string{
		"trial": "x-1", "nodes": "2", "requests": "10000", "ok": "9800", "unknown": "200", "response_p50_ms": "1", "response_p99_ms": "inf", "response_max_ms": "inf",
		"service_p99_ms": "inf", "lag_p99_ms": "0", "success_ratio": "0.98", "gaps": "1", "gap_max_ms": "78", "slo_outage_ms": "78", "resolution_ms": "10",
		"valid": "false", "verdict": "ok", "goodput_ops_s": "980",
		"lost_writes": "", "writes_kept": "", "missed_reads": "", "leader_changes": "1", "stale_reads": "", "in_doubt_txns": "",
	})
	if !strings.HasPrefix(cells["invalid_reasons"], "healthy baseline") {
		t.Errorf("reasons %q", cells["invalid_reasons"])
	}
	for _, m := range metric.All() {
		if _, ok := cells[string(m.ID)]; !ok {
			t.Errorf("%s has no column", m.ID)
		}
	}
}

func TestCellsWithoutSamples(t *testing.T) {
	for name, cell := range cellsOf(t, analyzed(analysis.Input{Facts: recordtest.Facts(time.Second)})[0]) {
		isMeasured := strings.HasSuffix(name, "_ms") || strings.HasSuffix(name, "_per_op") || strings.HasSuffix(name, "_ratio")
		if (isMeasured || name == "gaps" || name == "success_lo") && cell != "" {
			t.Errorf("%s is %q", name, cell)
		}
	}
}

// Operations fail for half a second out of ten.
func TestCellsOfWindows(t *testing.T) {
	s := withFailures(func(_ int, due time.Duration) bool { return due >= 7*time.Second && due < 7500*time.Millisecond })
	cells := wantCells(t, s, map[string]string{"worst_100ms_ratio": "0", "worst_1s_ratio": "0.5", "worst_10s_ratio": "0.95", "invalid_reasons": ""})
	if !(cells["success_lo"] < "0.95" && cells["success_hi"] > "0.95") || !strings.HasPrefix(cells["warnings"], "independent operations (") {
		t.Errorf("interval from %s to %s, warnings %q", cells["success_lo"], cells["success_hi"], cells["warnings"])
	}
}

func TestJSONHasTheCellsOfTheCSV(t *testing.T) {
	s := withFailures(func(i int, _ time.Duration) bool { return i%50 == 0 })
	data, err := json.Marshal(SummaryRow{&s})
	var fields map[string]any
	if err != nil || json.Unmarshal(data, &fields) != nil {
		t.Fatalf("%v: %s", err, data)
	}
	for name, cell := range cellsOf(t, s) {
		value, ok := fields[name]
		x, _ := strconv.ParseFloat(cell, 64)
		if !ok || value != x && fmt.Sprint(value) != cell && (value != nil || cell != "") {
			t.Errorf("%s is %v, and %q in summary.csv", name, value, cell)
		}
	}
	if fields["valid"] != false || fields["response_p99_ms"] != "inf" || fields["ok"] != 9800.0 || fields["lost_writes"] != nil {
		t.Errorf("the fields have the wrong types: %s", data)
	}
}

// A spreadsheet does not evaluate any name as a formula.
func TestNoFormulas(t *testing.T) {
	wantCells(t, analysis.Summary{Facts: results.Facts{Trial: "-new", System: "=1+1"}}, map[string]string{"trial": "'-new", "system": "'=1+1"})
}

func TestInvalidMetricsAreThoseThatACheckAffects(t *testing.T) {
	bank := analysis.Summary{
		Facts:      results.Facts{Trial: "bank", Txns: true, Object: bench.Accounts},
		Counts:     analysis.Counts{Due: 200, OK: 140, Rejected: 50, Aborted: 50, Unknown: 10},
		Throughput: 14,
		Gates:      []analysis.Gate{{Name: "late", Scoped: true}},
		Impacts:    []analysis.Impact{{Checks: []string{"late"}, Metrics: flaws.Errors}},
	}
	none := analysis.MS(math.NaN())
	bank.InDoubt.Total, bank.InDoubt.Locks = none, none
	const ofErrors = "rejected; unknown; dropped; error_rate; failed_requests"
	wantCells(t, bank, map[string]string{
		"commits_ops_s": "14", "abort_rate": "0.25", "txn_error_rate": "0.05", "invalid_metrics": ofErrors + "; abort_rate; txn_error_rate",
	})
	bank.Facts = results.Facts{Trial: "keys"}
	wantCells(t, bank, map[string]string{"commits_ops_s": "", "abort_rate": "", "txn_error_rate": "", "invalid_metrics": ofErrors})

	for outage, valid := range map[time.Duration]bool{30 * time.Second: true, 120 * time.Millisecond: false} {
		late := analyzed(recordtest.StallGenerator(recordtest.FailoverTrial(outage), 0, 40*time.Second))[0]
		if names := InvalidMetrics(&late); slices.Contains(names, "gap_max_ms") == valid || slices.Contains(names, "throughput_ops_s") {
			t.Errorf("outage of %v with a late generator: invalid_metrics = %q", outage, names)
		}
	}
}

func TestUpperBoundsHoldForEveryShard(t *testing.T) {
	c := recordtest.Cluster{Shards: 2, Routed: true, Duration: 10 * time.Second}
	c.Down = map[int][]record.Period{0: {recordtest.Sec(2, 5)}}
	in := c.Input()
	if upper, _ := strconv.ParseFloat(cellsOf(t, analyzed(in)[0])["write_downtime_upper_ms"], 64); math.Abs(upper-3000) > 100 {
		t.Errorf("the upper bound is %v ms, want about 3 s", upper)
	}
	in.Facts.PartialView = "s3 has no probe key"
	c.Down[1] = []record.Period{recordtest.Sec(9, 11)}
	for _, in := range []analysis.Input{in, c.Input()} { // a shard was not probed, or is still down
		wantCells(t, analyzed(in)[0], map[string]string{"gap_total_upper_ms": "inf", "write_downtime_upper_ms": "inf", "gap_max_upper_ms": "inf"})
	}
}

func TestSharedTrialHasNoLatency(t *testing.T) {
	s := analyzed(recordtest.Sharing(recordtest.FailoverTrial(3 * time.Second)))[0]
	wantCells(t, s, map[string]string{"gaps": "1", "response_p50_ms": "", "response_max_ms": "", "service_p50_ms": "", "latency_p50_ms": ""})
}

func TestVirtualTimeHasNoSpeed(t *testing.T) {
	in := recordtest.StallTrial()
	in.Facts.Virtual = true
	s := analyzed(in)[0]
	wantCells(t, s, map[string]string{"time": "virtual", "cpu_us_per_op": "", "lag_p99_ms": ""})
}

func TestWeakPercentileIsMarked(t *testing.T) {
	s := analyzed(recordtest.StallTrial())[0]
	for _, few := range [][]speed.Independent{nil, {{Of: "response", Q: 0.99, N: 20, Need: 368}}} {
		s.Independent = few
		if cells := cellsOf(t, s); strings.Contains(cells["weak_percentiles"], "response_p99_ms") != (few != nil) || cells["response_p99_ms"] == "" {
			t.Errorf("weak %q, p99 %q", cells["weak_percentiles"], cells["response_p99_ms"])
		}
	}
}
