package report

import (
	"bytes"
	"encoding/csv"
	"slices"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/bench"
	"nines/results"
)

func TestSummaryCSVHasDeclaredMetrics(t *testing.T) {
	bank := analysis.Summary{
		Facts:      results.Facts{Trial: "bank", Txns: true, Object: bench.Accounts},
		Counts:     analysis.Counts{Due: 200, OK: 140, Rejected: 50, Aborted: 50, Unknown: 10},
		Throughput: 14,
		Gates:      []analysis.Gate{{Name: "late", Scoped: true}},
		Impacts:    []analysis.Impact{{Checks: []string{"late"}, Metrics: flaws.Errors}},

		InvalidMetrics: []string{"rejected"},
	}
	keys := bank
	keys.Facts = results.Facts{Trial: "keys"}

	var out bytes.Buffer
	if err := SummaryCSV(&out, []analysis.Summary{bank, keys}); err != nil {
		t.Fatal(err)
	}
	lines, err := csv.NewReader(&out).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range results.Columns() {
		if lines[0][i] != c.Name {
			t.Fatalf("column %d is %s, want %s: the earlier columns must keep their places", i+1, lines[0][i], c.Name)
		}
	}
	for column, want := range map[string][2]string{
		"commits_ops_s":   {"14", ""},
		"abort_rate":      {"0.25", ""},
		"txn_error_rate":  {"0.05", ""},
		"invalid_metrics": {"rejected; abort_rate; txn_error_rate; error_rate; failed_requests", "rejected; error_rate; failed_requests"},
	} {
		at := slices.Index(lines[0], column)
		if at < 0 {
			t.Fatalf("there is no column %s", column)
		}
		if got := [2]string{lines[1][at], lines[2][at]}; got != want {
			t.Errorf("%s is %q, want %q", column, got, want)
		}
	}
}
