package cmd

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/report"
	"nines/bench"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
	"nines/results/history"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// tenOperations is a history with one operation every 100 ms. The sixth is slow, the seventh is
// rejected, and the outcome of the eighth is unknown.
const tenOperations = `session,node,kind,key,arg,result,outcome,due_ms,sent_ms,done_ms
1,n1,write,x,a,,ok,0,0,10
1,n1,read,x,,a,ok,100,100,110
1,n2,read,x,,a,ok,200,200,210
1,n2,write,x,b,,ok,300,300,310
1,n1,read,x,,b,ok,400,400,410
1,n1,read,x,,b,ok,500,505,580
1,n1,write,x,c,,rejected,600,600,620
1,n1,write,x,d,,unknown,700,700,
2,n1,read,x,,d,ok,800,800,810
2,n2,read,x,,d,ok,900,900,910
`

// analyzed runs nines analyze, checks its exit code, and returns the decoded JSON output, with standard
// error added under the key "stderr".
func analyzed(t *testing.T, want int, args ...string) map[string]any {
	t.Helper()
	out, errs, code := nines(t, append([]string{"analyze"}, args...)...)
	if code != want {
		t.Fatalf("nines analyze %v: exit code %d, want %d: %s%s", args, code, want, out, errs)
	}
	got := map[string]any{}
	if code != exit.Usage {
		if err := json.Unmarshal([]byte(out), &got); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	} else if out != "" {
		t.Errorf("prints in spite of an error: %s", out)
	}
	got["stderr"] = errs
	return got
}

// TestAnalyzeMetrics compares the metrics with independently calculated values. 8 of 10 operations
// succeed, 7 of them within 50 ms. Of the eight intervals between consecutive operations of a user, six
// begin with a good operation: five of the first user's seven, and the second user's only one.
func TestAnalyzeMetrics(t *testing.T) {
	dir := t.TempDir()
	csv := filepath.Join(dir, "ten.csv")
	write(t, csv, tenOperations)
	got := analyzed(t, exit.OK, csv, "--deadline", "50ms")
	for name, want := range map[string]any{
		"system": "ten", "verdict": "ok", "valid": true, "requests": 10.0, "ok": 8.0, "rejected": 1.0, "unknown": 1.0, "dropped": 0.0, "good": 7.0,
		"period_ms": 1000.0, "throughput_ops_s": 8.0, "goodput_ops_s": 7.0, "success_ratio": 0.7, "interval_availability": 0.7,
		"response_p50_ms": 10.0, "response_p99_ms": nil, "response_max_ms": "inf", "user_uptime": 6.0 / 8, "worst_100ms_ratio": 0.0,
		"gaps": 0.0, "gap_floor_ms": 300.0, "gap_max_upper_ms": 295.0, "cpu_us_per_op": nil, "nodes": 2.0, "due_from": "recorded", "deadline_ms": 50.0,
	} {
		if got[name] != want {
			t.Errorf("%s is %v, want %v", name, got[name], want)
		}
	}
	for _, c := range report.SummaryColumns() {
		if _, ok := got[c.Name]; !ok {
			t.Errorf("%s of summary.csv is not there", c.Name)
		}
	}
	got = analyzed(t, exit.OK, csv, "--bin", "500ms", "--cutoff", "99ms", "--period", "500ms")
	if got["requests"] != 5.0 || got["interval_availability"] != 1.0 || got["user_uptime"] != nil || got["bin_ms"] != 500.0 {
		t.Errorf("%v", got)
	}
	write(t, filepath.Join(dir, "faults.csv"), "fault,start_ms,end_ms,nodes\ncut(n1),500,800,n1\n")
	got = analyzed(t, exit.OK, csv, "--faults", filepath.Join(dir, "faults.csv"))
	if e := got["episodes"].([]any); len(e) != 1 || e[0].(map[string]any)["fault"] != "cut(n1)" || e[0].(map[string]any)["start_ms"] != 500.0 {
		t.Errorf("%v", e)
	}
}

func TestAnalyzeRefuses(t *testing.T) {
	messages := golden.Open(t)
	t.Chdir(t.TempDir())
	write(t, "bad.csv", strings.ReplaceAll(tenOperations, ",ok,", ",okay,"))
	write(t, "ten.csv", tenOperations)
	if err := os.Mkdir("full", 0o755); err != nil {
		t.Fatal(err)
	}
	write(t, "full/file", "")
	for _, args := range []string{
		"bad.csv",
		"bad.csv --out new",
		"none.csv",
		"ten.csv --deadline=-1s",
		"ten.csv --faults bad.csv",
		"ten.csv --out full",
		"full",
		"ten.csv --check what",
		"ten.csv --lease=-1s",
		"ten.csv --lease 1s",
	} {
		wantUsageError(t, messages, strings.Fields("analyze "+args)...)
	}
	wantUsageError(t, messages, "compare", "ten.csv", "bad.csv") // it suggests nines analyze
	wantOnlyFiles(t, ".", "bad.csv", "full", "ten.csv")
}

// TestAnalyzeTrialRefuses checks that flags cannot override what a trial has recorded about itself.
func TestAnalyzeTrialRefuses(t *testing.T) {
	messages := golden.Open(t)
	dir, _ := recordTrial(t)
	for flag, value := range map[string]string{
		"--check": "strict", "--initial": "5", "--lease": "1s", "--name": "x", "--columns": "start=a", "--label": "a", "--exclude-label": "a",
		"--run": "2", "--nemesis": "none",
	} {
		if errs := wantUsageError(t, messages, "analyze", dir, flag, value); !strings.Contains(errs, flag+":") || strings.Count(errs, "\n") != 1 {
			t.Errorf("want one line about %s: %s", flag, errs)
		}
	}
	trial := resultdir.TrialPath(dir, "null-1")
	for _, path := range []string{trial, filepath.Join(trial, results.SamplesFile)} {
		if errs := wantUsageError(t, messages, "analyze", path, "--check", "none", "--name", "x"); strings.Count(errs, "\n") != 2 {
			t.Errorf("not all at once: %s", errs)
		}
	}
}

// recordTrial creates a run with one correct trial, in which some operations are slow and some get no
// response.
func recordTrial(t *testing.T) (dir string, row map[string]any) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "run")
	c := flags(t, shortRunArgs(dir, "--systems", "null", "--duration", "1s")[1:]...)
	x, files := firstTrial(t, c)
	f := x.Facts()
	f.Guarantees = results.Guarantees{Reads: "linearizable", Durability: "a kill"}
	const ms = time.Millisecond
	var samples []bench.Sample
	for i := range uint64(400) {
		at := time.Duration(i) * 5 * ms / 2
		w := bench.Sample{Due: at, Sent: at + ms/10, Done: at + 2*ms, Session: i%8 + 1, User: uint32(i % 5), Node: uint16(i % 3), Key: i % 3, Arg: i + 1, Size: 8, Kind: bench.Write, Outcome: bench.OK, Class: bench.Main}
		switch {
		case i%50 == 7:
			w.Outcome, w.Session, w.Done = bench.Unknown, 100+i, at+50*ms
		case i%50 == 9:
			w.Outcome = bench.Rejected
		case i%40 == 3:
			w.Done, w.Session, w.Key = at+150*ms, 1000+i, 2000+i
		}
		probe := w
		probe.Class, probe.Key, probe.Session, probe.Outcome = bench.Probe, 1<<32+i%3, 9000+i%3, bench.OK
		probe.Due, probe.Sent, probe.Done = at, at, at+ms
		samples = append(samples, w, probe)
	}
	f.Probe = 15 * ms / 2
	f.Offered = 400
	faults := []bench.Interval{{Fault: "kill(leader)", Nodes: []string{"n1"}, Start: 300 * ms, Injected: 301 * ms, HealFrom: 500 * ms, End: 510 * ms, Evidence: "gone"}}
	if err := files.Samples.Record(samples); err != nil {
		t.Fatal(err)
	}
	trial, err := files.Finish(f, faults, nil)
	if err != nil {
		t.Fatal(err)
	}
	sum, err := analysis.Trial(trial, analysis.Options{})
	if err != nil {
		t.Fatal(err)
	}
	b, err := json.Marshal(report.SummaryRow{Summary: &sum})
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(b, &row); err != nil {
		t.Fatal(err)
	}
	return dir, row
}

// notExported lists the columns that cannot be derived from an exported history.
var notExported = []string{
	"trial", "system", "host", "adapter", "durability", "why_verdict", "valid", "invalid_reasons", "invalid_metrics", "warnings", "verdict",
	"cpu_us_per_op", "messages_per_op", "bytes_per_op", "syncs_per_op",
	"faulty_node_downtime_ms", "faulty_node_downtime_upper_ms",
}

// TestExportAnalyze checks that a trial, its export in each format, and a results directory made from
// the export all have the same metrics.
func TestExportAnalyze(t *testing.T) {
	clitest.Slow(t)
	messages := golden.Open(t)
	dir, want := recordTrial(t)
	for _, column := range notExported {
		delete(want, column)
	}
	out := filepath.Join(t.TempDir(), "history")
	again := filepath.Join(t.TempDir(), "again")
	for _, format := range []string{history.CSV, history.EDN} {
		_, errs := exitsWith(t, exit.OK, "export", dir, "--format", format, "--out", out)
		messages.Check(t, format, errs)
		if (format == history.EDN) != strings.Contains(errs, history.ToTuples) {
			t.Errorf("%s: %s", format, errs)
		}
		got := analyzed(t, exit.OK, suggestedArgs(t, errs)...)
		if got["verdict"] != "n/a" || got["valid"] != true { // the history has no reads
			t.Errorf("%s: %v %v", format, got["verdict"], got["why_verdict"])
		}
		wantSameMetrics(t, format, got, want)
	}
	wantSameMetrics(t, "the trial", analyzed(t, exit.Invalid, dir), want)
	wantSameMetrics(t, "samples.parquet", analyzed(t, exit.Invalid, filepath.Join(dir, "trials", "null-1", results.SamplesFile)), want)
	wantSameMetrics(t, "a results directory", analyzed(t, exit.OK, out, "--out", again), want)
	if !clitest.Exists(filepath.Join(again, results.ReportFile)) {
		t.Error("--out wrote no report")
	}
	clitest.WantNoLeftovers(t, again)
	if text, _, code := nines(t, "export", dir); code != exit.OK || strings.Count(text, "\n") != 801 {
		t.Errorf("exit code %d, %d lines", code, strings.Count(text, "\n"))
	}
	for _, args := range [][]string{{out}, {dir, "--trial", "no"}, {dir, "--format", "xml"}, {filepath.Join(dir, "trials", "null-1"), "--trial", "null-2"}} {
		wantUsageError(t, messages, append([]string{"export"}, args...)...)
	}
}

// suggestedArgs returns the arguments of the nines analyze command that an export suggests.
func suggestedArgs(t *testing.T, stderr string) []string {
	t.Helper()
	_, args, found := strings.Cut(linesWith(stderr, "nines analyze "), "nines analyze ")
	if !found {
		t.Fatalf("no command is suggested: %s", stderr)
	}
	return strings.Fields(args)
}

func wantSameMetrics(t *testing.T, what string, got, want map[string]any) {
	t.Helper()
	for column, value := range want {
		if fmt.Sprint(got[column]) != fmt.Sprint(value) {
			t.Errorf("%s: %s is %v, want %v", what, column, got[column], value)
		}
	}
}
