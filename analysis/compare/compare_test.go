package compare

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/results"
	"nines/testbed/support/golden"
)

// trial returns a summary with the given throughput. All other metrics are constant.
func trial(system string, repeat int, throughput float64) analysis.Summary {
	return analysis.Summary{
		Schema: results.Schema, Valid: true, Verdict: analysis.VerdictOK, Throughput: throughput, Goodput: throughput,
		Gaps: analysis.Outages{Measured: true}, SLO: analysis.Outages{Measured: true},
		Facts: results.Facts{Trial: fmt.Sprintf("%s-%d", system, repeat), System: system, Repeat: repeat, Nodes: []string{"n1"}, Rate: 100, Workload: "x"},
	}
}

// run returns a run with one trial for each throughput.
func run(dir, system string, throughputs ...float64) Run {
	r := Run{Dir: dir}
	for i, v := range throughputs {
		r.Trials = append(r.Trials, NewTrial(trial(system, i+1, v), nil))
	}
	return r
}

func sequence(first float64, n int) []float64 {
	var out []float64
	for i := range n {
		out = append(out, first+float64(i))
	}
	return out
}

func compareRuns(t *testing.T, a, b Run) Comparison {
	t.Helper()
	c, err := Metrics().Runs(a, b)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func find(t *testing.T, p *Pair, metric string) Row {
	t.Helper()
	i := slices.IndexFunc(p.Rows, func(r Row) bool { return r.Metric == metric })
	if i < 0 {
		t.Fatalf("%s has no row %s", p.Name, metric)
	}
	return p.Rows[i]
}

// For 100..107 against 200..207, the 64 pairwise differences range from 93 to 107, with median 100. The
// 95% interval drops 13 at each end (for samples of 8 and 8, P(U ≤ 13) = 0.0249). The values 93 to 96
// occur 1, 2, 3 and 4 times, so the 14th difference is one of the five 97s. The samples do not overlap,
// so p is 2/C(16,8) = 2/12870.
func TestRuns(t *testing.T) {
	c := compareRuns(t, run("old", "s", sequence(100, 8)...), run("new", "s", sequence(200, 8)...))
	if len(c.Pairs) != 1 || c.Pairs[0].A.Trials != 8 || c.Pairs[0].B.Trials != 8 {
		t.Fatalf("%+v", c.Pairs)
	}
	r := find(t, &c.Pairs[0], "throughput_ops_s")
	if r.A != 103.5 || r.B != 203.5 || r.Change != (Change{100, 97, 103}) {
		t.Errorf("%v, %v, %+v", r.A, r.B, r.Change)
	}
	if p := float64(r.P); math.Abs(p-2.0/12870) > 1e-12 {
		t.Errorf("p = %v", p)
	}
	// Goodput is perfectly correlated with throughput, so testing it too costs no power.
	if r.Adjusted < r.P || r.Adjusted > 0.001 || c.Tests != 2 || c.Varying != 2 || c.Rows != len(c.Pairs[0].Rows) {
		t.Errorf("adjusted to %v for %d tests", r.Adjusted, c.Tests)
	}
	if r.Says != Better {
		t.Errorf("a higher throughput is %s", r.Says)
	}
	if f := float64(r.Percent.Value); f < 95 || f > 98 || !hasInterval(r.Percent) || r.Percent.Lo > r.Percent.Value || r.Percent.Hi < r.Percent.Value {
		t.Errorf("in %%: %+v", r.Percent)
	}
	if r := find(t, &c.Pairs[0], "gap_max_ms"); r.Says != Nothing || r.Change.Value != 0 || r.Percent.Value != 0 || !math.IsNaN(float64(r.P)) {
		t.Errorf("equal: %+v", r)
	}
	back := compareRuns(t, run("new", "s", sequence(200, 8)...), run("old", "s", sequence(100, 8)...))
	if r := find(t, &back.Pairs[0], "throughput_ops_s"); r.Says != Worse || r.Change != (Change{-100, -103, -97}) {
		t.Errorf("the other way: %+v", r)
	}
}

// Metrics that were not chosen are reported but not tested.
func TestChosen(t *testing.T) {
	a, b := run("old", "s", sequence(100, 8)...), run("new", "s", sequence(200, 8)...)
	c, err := Usual().Runs(a, b)
	if err != nil {
		t.Fatal(err)
	}
	for metric, want := range map[string]Says{"throughput_ops_s": Better, "goodput_ops_s": Nothing} {
		if r := find(t, &c.Pairs[0], metric); r.Says != want || r.Chosen != (want == Better) || r.Change.Value != 100 {
			t.Errorf("%+v", r)
		}
	}
	goodput, _ := FindMetric("goodput")
	more := Usual().With(goodput).With(goodput)
	if c, _ = more.Runs(a, b); len(more) != 1+len(Usual()) || find(t, &c.Pairs[0], "goodput_ops_s").Says != Better {
		t.Errorf("%d metrics", len(more))
	}
}

func TestFewTrials(t *testing.T) {
	for _, n := range []int{1, 3} {
		c := compareRuns(t, run("old", "s", sequence(100, n)...), run("new", "s", sequence(200, n)...))
		r := find(t, &c.Pairs[0], "throughput_ops_s")
		if r.Change.Value != 100 || hasInterval(r.Change) || hasInterval(r.Percent) || !math.IsNaN(float64(r.P)) || !math.IsNaN(float64(r.Adjusted)) || r.Says != Nothing {
			t.Errorf("%d trials: %+v", n, r)
		}
		if c.Tests != 0 || c.Rows == 0 {
			t.Errorf("%d trials: %d tests of %d rows", n, c.Tests, c.Rows)
		}
	}
	// The smallest possible p-value with n trials per side is 2/C(2n,n). Multiplied by the number of
	// tests: 2/C(8,4) = 0.029; 23 · 2/C(12,6) = 0.0498; 50 · 2/C(12,6) = 0.108, but 50 · 2/C(14,7) =
	// 0.029.
	for tests, want := range map[int]int{0: 4, 1: 4, 23: 6, 50: 7} {
		if interval, difference := TrialsFor(tests); interval != 4 || difference != want {
			t.Errorf("%d tests take %d and %d trials", tests, interval, difference)
		}
	}
}

// responseLog returns a histogram of n requests with the given response time, and fail failed ones.
func responseLog(t *testing.T, n, fail int, took time.Duration) *results.Responses {
	t.Helper()
	kind := results.Tagged{Tag: "read", Fail: fail}
	for range n {
		kind.OK = append(kind.OK, results.Timed{Response: took})
	}
	var log bytes.Buffer
	if err := results.WriteLatency(&log, time.Unix(1767323045, 0), []results.Tagged{kind}); err != nil {
		t.Fatal(err)
	}
	r, err := results.DecodeResponses(results.LatencyFile, &log, uint64(n+fail))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// One trial has 900 requests of 1 ms, and another has 100 of 100 ms. Merged, the 500th took 1 ms and the
// 990th 100 ms, whereas the mean of the two medians is 50.5 ms. A p99.9 needs 3688 requests.
func TestPercentilesAreMerged(t *testing.T) {
	messages := golden.Open(t)
	r := Run{Dir: "old"}
	for i, x := range []struct {
		n    int
		took time.Duration
	}{{900, time.Millisecond}, {100, 100 * time.Millisecond}} {
		s := trial("s", i+1, 1)
		ms := analysis.MS(x.took.Seconds() * 1000)
		s.Response = analysis.Quantiles{P50: ms, P99: ms, P999: analysis.MS(math.NaN()), Max: ms}
		r.Trials = append(r.Trials, NewTrial(s, responseLog(t, x.n, 0, x.took)))
	}
	never := trial("s", 1, 1)
	never.Response = analysis.Quantiles{P50: 1, P99: analysis.MS(math.Inf(1)), Max: analysis.MS(math.Inf(1))}
	b := Run{Dir: "new", Trials: []Trial{NewTrial(never, responseLog(t, 900, 100, time.Millisecond)), NewTrial(never, responseLog(t, 1000, 0, time.Millisecond))}}
	c := compareRuns(t, r, b)
	for metric, want := range map[string][2]float64{
		"response_p50_ms": {1, 1}, "response_p99_ms": {100, math.Inf(1)}, "response_max_ms": {100, math.Inf(1)},
	} {
		row := find(t, &c.Pairs[0], metric)
		for i, got := range []float64{float64(row.A), float64(row.B)} {
			if got != want[i] && math.Abs(got/want[i]-1) > 0.0005 {
				t.Errorf("%s: %v, want %v", metric, got, want[i])
			}
		}
	}
	if row := find(t, &c.Pairs[0], "response_p999_ms"); !math.IsNaN(float64(row.A)) {
		t.Errorf("of 1000 operations there is a p99.9: %v", row.A)
	}
	r.Trials[0].Responses = nil
	c = compareRuns(t, r, b)
	if row := find(t, &c.Pairs[0], "response_p50_ms"); !math.IsNaN(float64(row.A)) {
		t.Errorf("without a log: %v, %q", row.A, c.Notes)
	}
	golden.Check(t, messages, "without a log", strings.Join(c.Notes, "\n"), "s-1 latency.hlog")
}

func TestLeftOutAndUnmatched(t *testing.T) {
	messages := golden.Open(t)
	a, b := run("old", "s", 1, 2, 3, 4, 5), run("new", "s", 5, 6)
	a.Trials[1].Summary.Valid = false
	a.Trials[1].Summary.Gates = []analysis.Gate{{Name: "generator lag"}, {Name: "finished", Pass: true}, {Name: "probe lag"}}
	a.Trials[2].Summary.Verdict = analysis.VerdictIllegal
	a.Trials[3].Summary.Verdict = analysis.VerdictUnknown
	a.Trials[4].Summary.Facts.Expect = "ok"
	a.Trials = append(a.Trials, run("", "mine", 1).Trials...)
	b.Trials = append(b.Trials, run("", "yours", 1).Trials...)
	b.Trials[0].Summary.Facts.Rate = 200
	c := compareRuns(t, a, b)
	var trials, reasons []string
	for _, l := range c.LeftOut {
		trials = append(trials, l.Side+" "+l.Trial)
		reasons = append(reasons, l.Trial+": "+l.Why)
	}
	if !slices.Equal(trials, []string{"A s-2", "A s-3", "A s-4", "A s-5"}) || len(c.Unmatched) != 2 {
		t.Errorf("left out: %+v, unmatched: %q", c.LeftOut, c.Unmatched)
	}
	golden.Check(t, messages, "left out", strings.Join(reasons, "\n"), "generator probe")
	golden.Check(t, messages, "unmatched", strings.Join(c.Unmatched, "\n"), "mine yours")
	golden.Check(t, messages, "notes", strings.Join(c.Notes, "\n"), "100 200")
	if r := find(t, &c.Pairs[0], "throughput_ops_s"); r.A != 1 || r.NA != 1 || r.NB != 2 {
		t.Errorf("%+v", r)
	}
	for i := range b.Trials {
		b.Trials[i].Summary.Valid = false
	}
	c = compareRuns(t, a, b)
	if c.Rows != 0 {
		t.Errorf("%d rows: %q", c.Rows, c.Notes)
	}
	messages.Check(t, "notes without a valid trial", strings.Join(c.Notes, "\n"))
}

func TestNothingInCommon(t *testing.T) {
	messages := golden.Open(t)
	a, b := run("old", "s", 1), run("new", "other", 1)
	_, err := Metrics().Runs(a, b)
	golden.Error(t, messages, "other systems", err, "s other")
	// Matrix labels may be numbered, so the same label can denote different cells in two runs.
	b = run("new", "s", 1)
	b.Trials[0].Summary.Facts.Variant = []results.Variable{{Name: "for", Value: "1s"}}
	_, err = Metrics().Runs(a, b)
	golden.Error(t, messages, "another cell", err, "for=1s")
	if _, err := Metrics().Runs(a, a); err == nil {
		t.Error("a run was compared with itself")
	}
}

func TestBySystem(t *testing.T) {
	messages := golden.Open(t)
	var r Run
	for _, down := range []string{"1s", "4s"} {
		for i, system := range []string{"2pc", "3pc", "paxos"} {
			s := trial(system+",for="+down, 1, float64(10*(i+1)))
			s.Facts.Variant = []results.Variable{{Name: "for", Value: down}}
			r.Trials = append(r.Trials, NewTrial(s, nil))
		}
	}
	names := func(c Comparison) string {
		var out []string
		for _, p := range c.Pairs {
			out = append(out, p.Name)
		}
		return strings.Join(out, "\n")
	}
	c, err := Metrics().BySystem(r, "")
	if err != nil || len(c.Pairs) != 4 {
		t.Fatalf("%s, %v", names(c), err)
	}
	messages.Check(t, "the first system as the baseline", names(c))
	if row := find(t, &c.Pairs[1], "throughput_ops_s"); row.A != 10 || row.B != 30 || row.Change.Value != 20 {
		t.Errorf("%+v", row)
	}
	c, err = Metrics().BySystem(r, "3pc")
	if err != nil || len(c.Pairs) != 4 {
		t.Fatalf("%s, %v", names(c), err)
	}
	if row := find(t, &c.Pairs[0], "throughput_ops_s"); row.A != 20 || row.B != 10 {
		t.Errorf("%+v", row)
	}
	messages.Check(t, "3pc as the baseline", names(c))
	_, err = Metrics().BySystem(r, "4pc")
	golden.Error(t, messages, "an unknown baseline", err, "2pc,for=1s 3pc,for=1s paxos,for=1s")
	if _, err := Metrics().BySystem(run("x", "s", 1, 2), ""); err == nil {
		t.Error("one system was compared")
	}
}

func TestNumbersInJSON(t *testing.T) {
	in := Change{Number(math.Inf(1)), Number(math.Inf(-1)), -1.5}
	b, err := json.Marshal(in)
	if want := `{"value":"inf","lo":"-inf","hi":-1.5}`; err != nil || string(b) != want {
		t.Fatalf("%s, %v", b, err)
	}
	var out Change
	if err := json.Unmarshal(b, &out); err != nil || out != in {
		t.Errorf("%v, %v", out, err)
	}
	var n Number
	if err := json.Unmarshal([]byte("null"), &n); err != nil || !math.IsNaN(float64(n)) {
		t.Errorf("null becomes %v, %v", n, err)
	}
	if err := json.Unmarshal([]byte(`"x"`), &n); err == nil {
		t.Error("x is a number")
	}
}

// A system that does not support a fault is not compared with systems that experienced it, but it is
// compared with another system that missed the same fault.
func TestSystemThatMissedAFaultIsNotCompared(t *testing.T) {
	messages := golden.Open(t)
	var r Run
	for i, system := range []string{"single", "raft", "paxos"} {
		for n := range 6 {
			s := trial(system, n+1, float64(100*(i+1)+n))
			s.Episodes = []analysis.Episode{{Fault: "kill(leader)"}, {Fault: "isolate(leader)"}}
			if system == "single" {
				s.Episodes[1].NA = "it has no links"
			}
			r.Trials = append(r.Trials, NewTrial(s, nil))
		}
	}
	c, err := Metrics().BySystem(r, "single")
	if err != nil {
		t.Fatal(err)
	}
	why := c.Pairs[0].Spared
	golden.Check(t, messages, "spared", why, "single isolate(leader)")
	for i := range c.Pairs {
		row := find(t, &c.Pairs[i], "throughput_ops_s")
		if row.A == 0 || !math.IsNaN(float64(row.Change.Value)) || row.Says != Nothing || c.Pairs[i].Spared != why {
			t.Errorf("%s: %+v, spared %q", c.Pairs[i].Name, row, c.Pairs[i].Spared)
		}
	}
	if j := judge(t, "throughput >= baseline - 1%", &c); j.Outcome != Unjudged || !strings.Contains(j.Why, "isolate(leader)") {
		t.Errorf("%+v", j)
	}
	if c, err = Metrics().BySystem(r, ""); err != nil { // the baseline is the first system that experienced all faults
		t.Fatal(err)
	}
	if p := &c.Pairs[1]; p.Spared != "" || find(t, p, "throughput_ops_s").Says != Better {
		t.Errorf("%s: %+v", p.Name, p.Rows)
	}
}

func hasInterval(c Change) bool { return !math.IsNaN(float64(c.Lo)) && !math.IsNaN(float64(c.Hi)) }
