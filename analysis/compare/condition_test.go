package compare

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/internal/test/golden"
	"nines/internal/test/messagetest"
	"nines/results"
)

// The comparable metrics begin with the columns of a results.Row, in their released order.
func TestMetricsAreTheColumns(t *testing.T) {
	others := []string{"trial", "system", "repeat", "nodes", "host", "valid", "invalid_reasons", "verdict", "due",
		"resolution_ms", "adapter", "reads", "durability", "why_verdict", "time", "success_lo", "success_hi", "warnings",
		"read_gap_total_ms", "read_slo_outage_total_ms", "write_gap_total_ms", "write_slo_outage_total_ms", "worst_60s_ratio",
		"worst_1s_user_uptime", "worst_10s_user_uptime", "worst_60s_user_uptime", "baseline_ops_s", "weak_percentiles", "writes_kept", "invalid_metrics",
		"gap_total_upper_ms", "gap_max_upper_ms", "read_gap_total_upper_ms", "write_gap_total_upper_ms", "gap_floor_ms", "writes_lost_upper"}
	var columns, metrics []string
	for _, c := range results.Columns() {
		if !slices.Contains(others, c.Name) {
			columns = append(columns, c.Name)
		}
	}
	for _, m := range Metrics() {
		metrics = append(metrics, m.Name)
		for _, name := range []string{m.Name, metric.ID(m.Name).Short()} {
			if found, err := FindMetric(name); err != nil || found.Name != m.Name {
				t.Errorf("%s finds %s, %v", name, found.Name, err)
			}
		}
	}
	if !slices.Equal(columns, metrics[:len(columns)]) {
		t.Errorf("columns %q\nmetrics %q", columns, metrics)
	}
}

func TestParseCondition(t *testing.T) {
	messages := golden.Open(t)
	for text, want := range map[string]string{
		"response_p99 +10%":        "response_p99_ms +10%",
		"response_p99_ms  + 2.5 %": "response_p99_ms +2.5%",
		" response_max +5ms ":      "response_max_ms +5ms",
		"throughput -200":          "throughput_ops_s -200op/s",
		"throughput -200 op/s":     "throughput_ops_s -200op/s",
		"success_ratio -0.001":     "success_ratio -0.001",
		"response_p99 +10 s":       "response_p99_ms +10000ms",
		"write_downtime +10%":      "write_downtime_ms +10%",
		"error_rate +0.5pp":        "error_rate +0.005",
		"gaps +0":                  "gaps +0",
	} {
		c, err := ParseCondition(text)
		if err != nil || c.String() != want {
			t.Errorf("%q is %q, %v, want %q", text, c, err, want)
		}
	}
	for _, text := range []string{
		"",
		"response_p99",
		"response_p99 10%",
		"response_p99 +x%",
		"response_p99 +1e3",
		"response_p99 +NaN",
		"response_p9 +10%",
		"nonsense +10%",
		"system +10%",
		"response_p99 +10 MB",
		"verdict +1",
		"response_p99 -10%",
		"success_ratio +1%",
		"gaps +1 ms",
		"gaps +" + strings.Repeat("9", 400),
	} {
		_, err := ParseCondition(text)
		messages.Error(t, fmt.Sprintf("%.40s", text), err)
	}
}

func FuzzParseCondition(f *testing.F) {
	for _, seed := range []string{"response_p99 +10%", "throughput -200op/s", "gaps +1", "x", "ok + 1 %", "cpu_per_op +3µs"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseCondition(text)
		if err != nil {
			return
		}
		if c.Amount < 0 || math.IsInf(c.Amount, 0) || math.IsNaN(c.Amount) {
			t.Fatalf("%q has the amount %v", text, c.Amount)
		}
		again, err := ParseCondition(c.String())
		if err != nil || again != c {
			t.Fatalf("%q reads as %q, and that as %+v, %v", text, c, again, err)
		}
	})
}

func TestJudge(t *testing.T) {
	messages := golden.Open(t)
	// With eight trials of 110 to 117 against 100 to 107, the shift is -10 and its interval is -13 to
	// -7.
	many := compareRuns(t, run("old", "s", sequence(110, 8)...), run("new", "s", sequence(100, 8)...))
	other := run("new", "s", sequence(100, 8)...)
	for i := range other.Trials {
		other.Trials[i].Summary.Facts.Seed += 100
	}
	reseeded := compareRuns(t, run("old", "s", sequence(110, 8)...), other)
	risen := compareRuns(t, run("old", "s", sequence(100, 8)...), run("new", "s", sequence(110, 8)...))
	one := compareRuns(t, run("old", "s", 110), run("new", "s", 10))
	three := compareRuns(t, run("old", "s", 110, 111, 112), run("new", "s", 10, 11, 12))
	names := map[*Comparison]string{&many: "after a fall", &reseeded: "with other seeds", &risen: "after a rise", &one: "with one trial", &three: "with three trials"}
	for _, x := range []struct {
		of        *Comparison
		condition string
		want      Outcome
		values    string
	}{
		{&many, "throughput -5", Broken, "-13 -7"},
		{&many, "throughput -6.9", Broken, "-10"},
		{&reseeded, "throughput -7", Unjudged, "-7"},
		{&many, "throughput -9.9", Broken, "-10"},
		{&reseeded, "throughput -9.9", Unjudged, "-10"},
		{&many, "throughput -10", Kept, "-10"}, // each trial fell by 10 against the one with its seed
		{&risen, "throughput -5", Kept, "+10"},
		{&many, "throughput -5%", Broken, ""},
		{&reseeded, "throughput -8%", Unjudged, "-8.81%"}, // the interval ends at -6.2 %
		{&many, "dropped +0", Kept, "0"},
		{&one, "throughput -5", Unjudged, "1 4"},
		{&one, "throughput -500", Unjudged, "1"},
		{&three, "throughput -5", Unjudged, "3"},
		{&one, "in_doubt_txns +1", Unjudged, ""},
	} {
		c, err := ParseCondition(x.condition)
		if err != nil {
			t.Fatal(err)
		}
		j := c.Judge(x.of)
		if len(j) != 1 || j[0].Outcome != x.want || j[0].Pair != "s" {
			t.Fatalf("%s: %+v, want %s", x.condition, j, x.want)
		}
		messagetest.Check(t, messages, x.condition+" "+names[x.of], j[0].Why, x.values)
	}
	void := run("new", "s", 110)
	void.Trials[0].Summary.Valid = false
	none := compareRuns(t, run("old", "s", 100), void)
	c, _ := ParseCondition("throughput -8")
	j := c.Judge(&none)
	if j[0].Outcome != Unjudged {
		t.Errorf("without a trial: %+v", j)
	}
	messages.Check(t, "without a valid trial", j[0].Why)
}

func TestInfinityIsWorse(t *testing.T) {
	side := func(dir string, p99 float64) Run {
		r := Run{Dir: dir}
		for i := range 4 {
			s := trial("s", i+1, 1)
			s.Response.P99 = analysis.MS(p99)
			r.Trials = append(r.Trials, NewTrial(s, nil))
		}
		return r
	}
	c, _ := ParseCondition("response_p99 +10%")
	rises := compareRuns(t, side("old", 5), side("new", math.Inf(1)))
	if j := c.Judge(&rises); j[0].Outcome != Broken {
		t.Errorf("%+v", j)
	}
	same := compareRuns(t, side("old", math.Inf(1)), side("new", math.Inf(1)))
	if j := c.Judge(&same); j[0].Outcome != Unjudged {
		t.Errorf("both infinite: %+v", j)
	}
}
