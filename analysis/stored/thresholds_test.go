package stored

import (
	"slices"
	"testing"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/results"
)

func TestConditionsBecomeThresholds(t *testing.T) {
	for condition, want := range map[string]string{
		"gap_max_ms<5000":                      "median(gap_max) < 5000ms",
		"gap_max < 5 s":                        "median(gap_max) < 5 s",
		"success_ratio > 0.999":                "median(success_ratio) > 99.9%",
		"success_ratio > 0":                    "median(success_ratio) > 0%",
		"error_rate < 5":                       "median(error_rate) < 500%",
		"throughput > 200":                     "median(throughput) > 200op/s",
		"cpu_per_op < 30":                      "median(cpu_per_op) < 30µs",
		"gaps < 3":                             "median(gaps) < 3",
		"verdict(3pc) = illegal":               "verdict(3pc) = illegal",
		"outcome(a) == recovered or unharmed":  "median(outcome(a)) = recovered or unharmed",
		"gap_max(fault=one-way(a -> b)) < 2s":  "median(gap_max(fault=one-way(a -> b))) < 2s",
		"gaps(x=f(n=1), y=2) > 90% of gaps(b)": "median(gaps(x=f(n=1), y=2)) > 90% of gaps(b)",
		"gaps(x=f(1)) < gaps(x=f(n=1), y=2)":   "median(gaps(x=f(1))) < gaps(x=f(n=1), y=2)",
	} {
		if got := AsThresholds([]string{condition}, nil); !slices.Equal(got, []string{want}) {
			t.Errorf("%s: got %q, want %q", condition, got, want)
		}
		if _, err := threshold.ParseRecorded(want); err != nil {
			t.Error(err)
		}
	}
}

func TestMigratedConditionSkipsSystemsWithoutTheFault(t *testing.T) {
	trial := func(system, unsupported string) analysis.Summary {
		measured := analysis.Outages{Measured: true}
		return analysis.Summary{
			Valid: true, Verdict: analysis.VerdictOK, Facts: results.Facts{Trial: system, System: system},
			Gaps: measured, ByKind: []analysis.KindOut{{Kind: "write", Gaps: measured}},
			Episodes: []analysis.Episode{{Fault: "kill(leader)", Evidence: "killed", NA: unsupported}},
		}
	}
	both := []analysis.Summary{trial("a", ""), trial("b", "no leader")}
	for _, c := range []struct {
		trials []analysis.Summary
		want   threshold.Status
	}{{both, threshold.Pass}, {both[1:], threshold.Inconclusive}} {
		for _, text := range AsThresholds([]string{"write_downtime < 5s", "write_downtime(fault=kill(leader)) < 5s"}, c.trials) {
			parsed, err := threshold.Parse(text)
			if err != nil {
				t.Fatal(err)
			}
			if got := parsed.Evaluate(c.trials, nil); len(got) != 1 || got[0].Status != c.want {
				t.Errorf("%s: got %+v, want one result with status %d", text, got, c.want)
			}
		}
	}
}
