package cmd

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/perf/benchfmt"

	"nines/analysis"
	"nines/analysis/report"
	"nines/cmd/internal/clitest"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/test/noise"
	"nines/internal/test/testenv"
	"nines/results"
)

// realRunSystems keep their logs in files, and depend on real timers to elect a leader.
var realRunSystems = []string{"single", "etcdraft", "hashiraft"}

// TestRealRun kills the leader of each system in real time, and checks the files that the run writes.
func TestRealRun(t *testing.T) {
	clitest.Slow(t)
	for _, system := range realRunSystems {
		t.Run(system, func(t *testing.T) {
			t.Parallel()
			realRun(t, system, 4500*time.Millisecond, "--set", "warmup=0s", "--set", "restart_invalid=off")
		})
	}
}

// On an idle machine, every trial is valid. The leader is down for 1.5 s, which a failover may shorten.
func TestAccuracyOfRealRun(t *testing.T) {
	testenv.Accuracy(t)
	for _, system := range realRunSystems {
		s := realRun(t, system, 6*time.Second, "--set", "warmup=1s")
		if !s.Valid {
			t.Errorf("%s is invalid: %s", system, analysis.Row(&s).InvalidReasons)
		}
		if s.Gaps.Max < 100 || s.Gaps.Max > 4000 || s.SuccessRatio < 0.2 {
			t.Errorf("%s: the longest outage is %v ms and the success ratio %v, want 100 to 4000 ms and at least 0.2", system, s.Gaps.Max, s.SuccessRatio)
		}
	}
}

// realRun runs one trial that is small and lenient enough to pass the validity checks on a slow machine.
func realRun(t *testing.T, system string, duration time.Duration, args ...string) (s analysis.Summary) {
	const rate = 300
	dir := filepath.Join(t.TempDir(), "run")
	out, errs, code := ninesWithEnv(t, []string{withPNG}, append([]string{
		"run", "quickstart", "--systems", system, "--duration", duration.String(), "--rate", fmt.Sprint(rate), "--seed", "7", "--out", dir,
		"--set", "load.deadline=800ms", "--set", "probes.rate=10", "--set", "faults=[{at: 2s, for: 1500ms, fault: kill(leader)}]",
	}, args...)...)
	if err := results.ReadTrialSummary(resultdir.TrialPath(dir, system+"-1"), &s); err != nil {
		t.Fatalf("exit code %d, %v:\n%s", code, err, errs)
	}
	noise.Only(t, &s)
	wantCode, benchmarks := exit.OK, 1
	if !s.Valid {
		wantCode = exit.Invalid
		benchmarks = len(report.BenchLines([]analysis.Summary{s})) // the noise may have spared some values
	}
	if code != wantCode || !strings.Contains(out, filepath.Join(dir, results.ReportFile)) {
		t.Errorf("exit code %d, want %d and the path of the report:\n%s%s", code, wantCode, errs, out)
	}
	checkFailoverRow(t, onlySummaryRow(t, dir), rate*duration.Seconds())
	checkResultFiles(t, dir, system)
	if got := countBenchmarks(t, filepath.Join(dir, results.BenchFile), system); got != benchmarks {
		t.Errorf("%s has %d results of %s, want %d", results.BenchFile, got, system, benchmarks)
	}
	clitest.WantNoLeftovers(t, dir)
	return s
}

// onlySummaryRow returns the cells of a summary.csv with one trial, by column.
func onlySummaryRow(t *testing.T, dir string) map[string]string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, results.SummaryFile))
	if err != nil {
		t.Fatal(err)
	}
	lines, err := csv.NewReader(bytes.NewReader(text)).ReadAll()
	if err != nil || len(lines) != 2 {
		t.Fatalf("%v; want a header and one row in:\n%s", err, text)
	}
	row := map[string]string{}
	for i, name := range lines[0] {
		row[name] = lines[1][i]
	}
	return row
}

// checkFailoverRow checks the metrics of a trial in which meanDue operations are expected.
func checkFailoverRow(t *testing.T, r map[string]string, meanDue float64) {
	t.Helper()
	bad := func(why string) { t.Errorf("%s: %s: %v", r["trial"], why, r) }
	number := func(name string) float64 {
		v, err := strconv.ParseFloat(r[name], 64)
		if err != nil {
			bad(name + " is no number")
		}
		return v
	}
	if r["verdict"] != "ok" {
		bad("want verdict ok")
	}
	if number("due") != number("ok")+number("rejected")+number("unknown")+number("dropped") {
		bad("the outcomes do not add up to the operations due")
	}
	if math.Abs(number("due")-meanDue) > 8*math.Sqrt(meanDue) {
		bad(fmt.Sprintf("want within eight standard deviations of %v operations due", meanDue))
	}
	// The leader is down for 1.5 s. Only a longer stall before the fault can hide the outage.
	if hidden := strings.Contains(r["invalid_reasons"], "gap threshold"); !hidden && (number("gaps") < 1 || number("gap_max_ms") < 100) {
		bad("want an outage of at least 100 ms")
	}
	if ratio := number("success_ratio"); ratio <= 0 || ratio >= 1 || ratio > number("ok")/number("due")+0.001 {
		bad("want a success ratio above 0, and no higher than the fraction of requests that succeeded")
	}
	if messages := number("messages_per_op"); (messages == 0) != (r["system"] == "single") {
		bad("want messages between nodes if there are several, and only then")
	}
	if number("syncs_per_op") <= 0 || number("cpu_us_per_op") <= 0 {
		bad("want fsyncs and CPU time")
	}
}

func checkResultFiles(t *testing.T, dir, system string) {
	t.Helper()
	want := []string{results.ManifestFile, results.SummaryFile, results.BenchFile, results.TablesFile, results.ReportFile}
	for _, name := range []string{
		results.FactsFile, results.SamplesFile, results.FaultsFile, results.EventsFile,
		results.LatencyFile, results.TrialSummaryFile, results.NodesDir,
	} {
		want = append(want, filepath.Join(results.TrialsDir, system+"-1", name))
	}
	for _, name := range want {
		if info, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Error(err)
		} else if info.Size() == 0 {
			t.Errorf("%s is empty", name)
		}
	}
	for _, kind := range []string{"*.svg", "*.png"} {
		charts, err := filepath.Glob(filepath.Join(dir, results.ChartsDir, kind))
		if err != nil || len(charts) == 0 {
			t.Errorf("no %s in %s: %v", kind, results.ChartsDir, err)
		}
	}
	page, err := os.ReadFile(filepath.Join(dir, results.ReportFile))
	if err != nil || !bytes.Contains(page, []byte(system)) || !bytes.Contains(page, []byte("<svg")) {
		t.Errorf("%v; %s names no system, or has no chart", err, results.ReportFile)
	}
}

// countBenchmarks reads a file with the parser of benchstat, and counts the results of a system.
func countBenchmarks(t *testing.T, path, system string) (n int) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for r := benchfmt.NewReader(bytes.NewReader(text), path); r.Scan(); {
		switch record := r.Result().(type) {
		case *benchfmt.SyntaxError:
			t.Errorf("%v in:\n%s", record, text)
		case *benchfmt.Result:
			if strings.Contains(record.Name.String(), "/system="+system+"/") {
				n++
			}
		}
	}
	return n
}
