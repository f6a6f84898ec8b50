package cmd

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/compare"
	"nines/bench"
	"nines/cmd/internal/exit"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// toyRun creates the results directory of a synthetic service. Each system gets one trial for each
// slowdown factor.
func toyRun(t *testing.T, systems []string, slower ...float64) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "run")
	run, err := results.Create(dir, results.Manifest{Name: "toy", Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	for i, factor := range slower {
		for k, system := range systems {
			toyTrial(t, run, system, i+1, time.Duration(2*factor*float64(k+1)*float64(time.Millisecond)), false)
		}
	}
	return dir
}

// toyTrial adds a trial whose requests each write a new key, and take about the median. The final reads find the keys,
// unless the trial loses them.
func toyTrial(t *testing.T, run *results.Run, system string, repeat int, median time.Duration, loses bool) {
	t.Helper()
	const length, period = 4 * time.Second, 2 * time.Millisecond
	begun, err := run.Begin(fmt.Sprintf("%s-%d", system, repeat), system, repeat)
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(uint64(repeat), 0))
	var all []bench.Sample
	for class, every := range []time.Duration{bench.Main: period, bench.Probe: 5 * period} {
		for due := time.Duration(0); due < length && every > 0; due += every {
			id := uint64(len(all) + 1)
			took := time.Duration(float64(median) * math.Exp(0.3*random.NormFloat64()))
			all = append(all, bench.Sample{
				Due: due, Sent: due, Done: due + took, Session: id, Key: id, Arg: id, Kind: bench.Write, Outcome: bench.OK, Class: bench.Class(class),
			})
		}
	}
	for _, s := range slices.Clone(all) {
		if loses {
			s.Arg = 0
		}
		end := 2 * length
		all = append(all, bench.Sample{
			Due: end, Sent: end, Done: end + 1, Session: 1<<32 + s.Key, Key: s.Key, Result: s.Arg, Kind: bench.Read, Outcome: bench.OK, Class: bench.Final,
		})
	}
	facts := results.Facts{
		System: system, Adapter: system, Repeat: repeat, Seed: uint64(repeat), Host: "inproc", Nodes: []string{"n1"}, Workload: "toy",
		Guarantees: results.Guarantees{Reads: "linearizable", Durability: "everything"},
		Duration:   length, Deadline: 100 * time.Millisecond, Abandon: 10 * time.Second, Probe: 5 * period,
		Arrivals: "constant", Rate: float64(time.Second / period), Offered: uint64(length / period),
	}
	if err := begun.Samples.Record(all); err != nil {
		t.Fatal(err)
	}
	if _, err := begun.Finish(facts, nil, nil); err != nil {
		t.Fatal(err)
	}
}

// comparisonJSON is a part of the output of nines compare --json.
type comparisonJSON struct {
	Pairs []struct {
		Name string
		A, B struct {
			Name   string
			Trials int
		}
		Rows []struct {
			Metric string
			Says   compare.Says
		}
	}
	LeftOut    []compare.LeftOut `json:"left_out"`
	Conditions []struct{ Outcome string }
}

// compared runs nines compare --json, and checks its exit code.
func compared(t *testing.T, want int, args ...string) (c comparisonJSON) {
	t.Helper()
	out, _ := exitsWith(t, want, append([]string{"compare", "--json"}, args...)...)
	if err := json.Unmarshal([]byte(out), &c); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return c
}

// metrics returns the metrics with this conclusion.
func (c *comparisonJSON) metrics(says compare.Says) (names []string) {
	for _, pair := range c.Pairs {
		for _, row := range pair.Rows {
			if row.Says == says {
				names = append(names, row.Metric)
			}
		}
	}
	return names
}

func TestCompareRuns(t *testing.T) {
	clitest.Slow(t)
	messages := golden.Open(t)
	toy := []string{"toy"}
	old, slow := toyRun(t, toy, 1, 1.01, 1.02, 1.03, 1.04, 1.05, 1.06), toyRun(t, toy, 1.5, 1.51, 1.52, 1.53, 1.54, 1.55, 1.56)
	c := compared(t, exit.OK, old, slow)
	if pair := c.Pairs[0]; pair.A.Trials != 7 || pair.B.Trials != 7 {
		t.Errorf("%+v against %+v, want 7 trials each", pair.B, pair.A)
	}
	if worse, better := c.metrics(compare.Worse), c.metrics(compare.Better); !slices.Contains(worse, "latency_p50_ms") || better != nil {
		t.Errorf("the slower run is worse in %q and better in %q", worse, better)
	}
	out, _ := exitsWith(t, exit.OK, "compare", old, slow)
	messages.Check(t, "summary", golden.Words(out))
	summary := out[:strings.LastIndex(out, "\n\n")+1] // without the pointer to --tables
	if all, _ := exitsWith(t, exit.OK, "compare", old, slow, "--tables"); len(all) <= len(out) || !strings.HasSuffix(all, summary) {
		t.Errorf("with --tables, want all metrics before the same summary:\n%s", all)
	}
	file := filepath.Join(t.TempDir(), "change.md")
	markdown, _ := exitsWith(t, exit.OK, "compare", old, slow, "--markdown", "--out", file)
	written, err := os.ReadFile(file)
	if err != nil || string(written) != markdown || !strings.Contains(markdown, "\n| latency\\_p50 ") || strings.Count(markdown, "\n") > 25 {
		t.Errorf("want a short Markdown table both in the output and in the file (%v):\n%s\n%s", err, markdown, written)
	}
}

func TestCompareExitCodes(t *testing.T) {
	clitest.Slow(t)
	messages := golden.Open(t)
	toy := []string{"toy"}
	old, slow := toyRun(t, toy, 1, 1.01, 1.02, 1.03, 1.04, 1.05), toyRun(t, toy, 1.5, 1.51, 1.52, 1.53, 1.54, 1.55)
	for _, c := range []struct {
		conditions []string
		code       int
	}{
		{[]string{"response_p50_ms <= baseline + 0.5 ms", "throughput >= baseline - 50%"}, exit.Breached},
		{[]string{"response_p50 <= baseline + 100%", "throughput >= baseline - 50%", "response_p50(toy) < 1h"}, exit.OK},
		{[]string{"response_p50 < 10us"}, exit.Breached},
		{[]string{"in_doubt_txns <= baseline + 1"}, exit.Invalid},
		{[]string{"in_doubt_txns <= baseline + 1", "response_p50 <= baseline + 10%"}, exit.Breached},
	} {
		args := []string{"compare", old, slow, "--metric", "response_p50"}
		for _, condition := range c.conditions {
			args = append(args, "--threshold", condition)
		}
		out, errs := exitsWith(t, c.code, args...)
		if strings.Contains(errs, "WARNING") {
			t.Errorf("%q: %s", c.conditions, errs)
		}
		messages.Check(t, strings.Join(c.conditions, ", "), golden.Words(out))
	}
	exitsWith(t, exit.OK, "compare", slow, old, "--threshold", "response_p50 <= baseline + 10%")
}

// The comparison covers the requested metrics.
func TestCompareMetrics(t *testing.T) {
	old, slow := toyRun(t, []string{"toy"}, 1), toyRun(t, []string{"toy"}, 1.5)
	for _, c := range []struct {
		args       []string
		has, lacks string
	}{
		{nil, "latency_p99_ms", "gap_max_ms"},
		{[]string{"--metric", "gaps,gap_max"}, "gap_max_ms", "latency_p99_ms"},
		{[]string{"--metric", "all"}, "worst_1s_ratio", "lag_p50"},
	} {
		out, errs, _ := nines(t, append([]string{"compare", old, slow, "--tables"}, c.args...)...)
		if !strings.Contains(out, "\n"+c.has) || strings.Contains(out, "\n"+c.lacks+" ") {
			t.Errorf("%q: want %s and not %s:\n%s%s", c.args, c.has, c.lacks, out, errs)
		}
	}
	wantUsageError(t, golden.Open(t), "compare", old, slow, "--metric", "respnse_p99,gaps")
}

func TestCompareSingleTrials(t *testing.T) {
	old, slow := toyRun(t, []string{"toy"}, 1), toyRun(t, []string{"toy"}, 1.5)
	if c := compared(t, exit.OK, old, slow); c.metrics(compare.Worse) != nil {
		t.Errorf("one trial on each side shows a difference: %+v", c)
	}
	out, _ := exitsWith(t, exit.Invalid, "compare", old, slow, "--threshold", "response_p50 <= baseline + 10%")
	golden.Open(t).Check(t, "summary", golden.Words(out))
}

func TestCompareBySystem(t *testing.T) {
	clitest.Slow(t)
	dir := toyRun(t, []string{"fast", "slow"}, 1, 1.1, 1.2, 1.3)
	got := compared(t, exit.Breached, dir, "--by", "system", "--threshold", "response_p50 <= response_p50(fast) + 50%")
	if len(got.Pairs) != 1 || got.Pairs[0].A.Name != "fast" || len(got.Pairs[0].Rows) < 20 || len(got.Conditions) != 1 || got.Conditions[0].Outcome != "broken" {
		t.Errorf("%+v", got)
	}
	pair := compared(t, exit.OK, dir, "--by", "system", "--against", "slow").Pairs[0]
	if pair.A.Name != "slow" || pair.B.Name != "fast" || pair.A.Trials != 4 || pair.B.Trials != 4 {
		t.Errorf("%+v against %+v", pair.B, pair.A)
	}
	golden.Open(t).Check(t, "name of the pair", pair.Name)
}

// Invalid trials are left out and named. Without valid trials there is nothing to compare.
func TestCompareLeavesOut(t *testing.T) {
	old, slow := toyRun(t, []string{"toy"}, 1), toyRun(t, nil)
	run, err := results.Open(slow)
	if err != nil {
		t.Fatal(err)
	}
	toyTrial(t, run, "toy", 1, 3*time.Millisecond, true)
	if left := compared(t, exit.Invalid, old, slow).LeftOut; len(left) != 1 || left[0].Side != "B" || left[0].Trial != "toy-1" {
		t.Errorf("left out %+v", left)
	}
	out, _ := exitsWith(t, exit.Invalid, "compare", old, slow)
	golden.Open(t).Check(t, "summary", golden.Words(out))
}

func TestCompareRefuses(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	for name, dir := range map[string]string{"old": toyRun(t, []string{"toy"}, 1), "other": toyRun(t, []string{"another"}, 1), "empty": toyRun(t, nil)} {
		if err := os.Rename(dir, name); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range [][]string{
		nil,
		{"old"},
		{"old", "other", "--by", "system"},
		{"old", "other", "--against", "x"},
		{"old", "--by", "phase"},
		{"old", "--by", "system"},
		{"old", "old/nosuch"},
		{"old", "empty"},
		{"old", "other", "--json"},
		{"old", "old"},
		{"old", "other", "--threshold", "respnse_p99 <= baseline + 10%"},
		{"old", "other", "--threshold", "response_p99"},
	} {
		wantUsageError(t, messages, append([]string{"compare"}, args...)...)
	}
}
