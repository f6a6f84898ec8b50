package cmd

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/cmd/internal/analyze"
	"nines/cmd/internal/exit"
	"nines/results"
	"nines/results/history"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
	"nines/workloads"
)

// trialOn runs a workload in virtual time, with a leader failure and client timeouts, and returns the
// directory that it wrote.
func trialOn(t *testing.T, w workloads.Entry) (dir string) {
	t.Helper()
	const most = 50 // each key is written before the load and read after it
	workload := w.Name
	switch {
	case w.Accounts > most:
		workload += fmt.Sprint(", accounts: ", most)
	case w.Keys > most:
		workload += fmt.Sprint(", keys: ", most)
	}
	c := flags(t, "steady", "--systems", "etcdraft", "--time", "virtual", "--duration", "2s", "--rate", "300", "--set", "probes.rate=20", "--out", filepath.Join(t.TempDir(), "run"),
		"--set", "warmup=100ms", "--set", "disk.kind=memory", "--set", "workload={name: "+workload+"}", "--set", "load.abandon=200ms",
		"--set", "faults=[{at: 500ms, for: 500ms, fault: kill(leader)}]")
	x, files := firstTrial(t, c)
	cfg, logs, err := x.Config(files.Dir())
	if err != nil {
		t.Fatal(err)
	}
	if cfg.Facts.Txns {
		if cfg.Txns, err = files.Txns(); err != nil {
			t.Fatal(err)
		}
	}
	cfg.Recorder = files.Samples
	result := inBubble(t, cfg)
	if err := logs.Close(); err != nil || result.Facts.Failure != "" {
		t.Fatal(err, result.Facts.Failure)
	}
	if dir, err = files.Finish(result.Facts, result.Faults, result.Events); err != nil {
		t.Fatal(err)
	}
	return dir
}

// TestCatalogRoundTrip checks, for every workload and format, that an exported history has the same
// metrics and the same verdict for each check, even if it has a violation.
func TestCatalogRoundTrip(t *testing.T) {
	clitest.Slow(t)
	messages := golden.Open(t)
	for _, w := range workloads.Catalog() {
		if w.Object == bench.Messages || w.Primitive != "" { // they need a real server
			continue
		}
		t.Run(w.Name, func(t *testing.T) {
			t.Parallel()
			dir := trialOn(t, w)
			in, err := analysis.Load(dir)
			if err != nil {
				t.Fatal(err)
			}
			sum := analysis.Analyze(in, analysis.Options{})
			checkCatalogClaims(t, w, &sum)
			messages.Check(t, w.Name+" verifies", w.Verifies+"\n"+historyChecks(sum.Checks))
			if c := sum.Counts; sum.Verdict != analysis.VerdictOK || c.OK < 100 || c.Rejected == 0 || c.Unknown == 0 || c.Dropped == 0 {
				t.Errorf("verdict %s, %+v", sum.Verdict, c)
			}
			exportAndAnalyze(t, messages, dir, &sum)
			if plant := corruptions[w.Name]; plant != nil {
				checkCorrupted(t, in, plant)
			}
		})
	}
}

// objectChecks lists the checks of each object type, besides those that every workload gets.
var objectChecks = map[bench.Object][]string{
	bench.Counters: {"counters"},
	bench.Lists:    {"isolated"},
	bench.Queues:   {"queues"},
	bench.Locks:    {"exclusive"},
	bench.Ranges:   {"scans"},
	bench.Accounts: {"bank"},
}

// checkCatalogClaims compares the checks of a workload's object type with those that produced a verdict.
func checkCatalogClaims(t *testing.T, w workloads.Entry, sum *analysis.Summary) {
	t.Helper()
	want := []string{"linearizable", "durable", "agreement"} // every workload gets these checks, because the probes use registers
	want = append(want, objectChecks[w.Object]...)
	var ran []string
	for _, c := range sum.Checks {
		// Accounts without transfers are also checked as registers that transactions read.
		beside := c.Name == "isolated" && w.Object == bench.Accounts
		if c.Verdict != analysis.VerdictNA && !beside {
			ran = append(ran, c.Name)
		}
	}
	slices.Sort(want)
	slices.Sort(ran)
	if !slices.Equal(ran, want) {
		t.Errorf("%q: the checks are %v, want %v", w.Verifies, ran, want)
	}
}

// historyChecks lists the verdicts of the checks that need only the history, not the nodes' state. An
// imported history gets no separate check of integrity, because each level of --check includes it.
func historyChecks(checks []analysis.Check) string {
	var all []string
	for _, c := range checks {
		if c.Name != "agreement" && c.Name != "integrity" {
			all = append(all, c.Name+" "+string(c.Verdict))
		}
	}
	return strings.Join(all, ", ")
}

// exportAndAnalyze runs nines export and nines analyze for each format, and compares the results with
// sum.
func exportAndAnalyze(t *testing.T, messages *golden.Messages, dir string, sum *analysis.Summary) {
	t.Helper()
	for _, format := range []string{history.CSV, history.EDN} {
		file := filepath.Join(t.TempDir(), "history."+format)
		_, errs := exitsWith(t, exit.OK, "export", dir, "--format", format, "--out", file)
		got := analyzed(t, exit.OK, suggestedArgs(t, errs)...)
		c := sum.Counts
		if format == history.EDN { // EDN omits dropped operations, and the export says so
			c.Due, c.Dropped = c.Due-c.Dropped, 0
		}
		counts := fmt.Sprint(got["requests"], got["ok"], got["rejected"], got["unknown"], got["dropped"], got["good"], got["verdict"])
		if want := fmt.Sprint(c.Due, c.OK, c.Rejected, c.Unknown, c.Dropped, c.Good, sum.Verdict); counts != want {
			t.Errorf("%s: %s; want %s", format, counts, want)
		}
		var checks []string
		for _, c := range got["checks"].([]any) {
			checks = append(checks, fmt.Sprint(c.(map[string]any)["name"], " ", c.(map[string]any)["verdict"]))
		}
		if all := strings.Join(checks, ", "); all != checksAfterExport(sum, format) {
			t.Errorf("%s: %s; want %s", format, all, checksAfterExport(sum, format))
		}
		if got["gaps"] == nil {
			t.Errorf("%s: outages are not measured", format)
		}
		omitted, _, _ := strings.Cut(errs, linesWith(errs, "nines analyze "))
		messages.Check(t, fmt.Sprintf("omitted from %s of %s", format, sum.Facts.Object), golden.Words(omitted))
	}
}

// checksAfterExport returns the verdicts that a trial's exported history must get. Elle's format for lists
// has only transactions, so no operation is left for the check of registers.
func checksAfterExport(sum *analysis.Summary, format string) string {
	if sum.Facts.Object == bench.Lists && format == history.EDN {
		return strings.Replace(historyChecks(sum.Checks), "linearizable ok", "linearizable n/a", 1)
	}
	return historyChecks(sum.Checks)
}

// corruptions introduce a consistency violation into the history of each workload.
var corruptions = map[string]func(*analysis.Input){
	"register": func(in *analysis.Input) { // the final reads of a key return its initial value
		for i := range in.Samples {
			if s := &in.Samples[i]; s.Class == bench.Final && s.Key == 0 {
				s.Result = bench.IdleValue
			}
		}
	},
	"counter": duplicateResult(bench.Add), // two adds return the same value
	"queue":   duplicateResult(bench.Pop), // two dequeues return the same element
	"list": func(in *analysis.Input) { // an element appears twice
		for _, r := range in.Txns {
			if r.Reply != nil && len(r.Reply.Found[0].List) > 1 {
				r.Reply.Found[0].List[1] = r.Reply.Found[0].List[0]
				return
			}
		}
	},
	"lock": func(in *analysis.Input) { // a fencing token is lower than the previous holder's
		held := map[uint64]time.Duration{}
		slices.SortFunc(in.Samples, func(a, b bench.Sample) int { return int(a.Sent - b.Sent) })
		for i := range in.Samples {
			s := &in.Samples[i]
			if s.Kind != bench.CAS || s.Outcome != bench.OK || s.Result != s.Expect || !bench.Held(s.Arg) {
				continue
			}
			if done, ok := held[s.Key]; ok && done < s.Sent {
				s.Arg = 1
				return
			}
			held[s.Key] = s.Done
		}
	},
	"ycsb-e": func(in *analysis.Input) { // a scan misses a key
		for _, r := range in.Txns {
			if r.Reply != nil && len(r.Reply.Found[0].List) > 0 {
				r.Reply.Found[0].List = r.Reply.Found[0].List[1:]
				return
			}
		}
	},
	"bank": func(in *analysis.Input) { // the total balance grows
		for _, r := range in.Txns {
			if r.Reply != nil && len(r.Txn.Micros) == 10 && r.Txn.Micros[0].Kind == bench.Read {
				r.Reply.Found[0].Value++
				return
			}
		}
	},
}

// duplicateResult makes two operations on the same key return the same result.
func duplicateResult(kind bench.Kind) func(*analysis.Input) {
	return func(in *analysis.Input) {
		first := map[uint64]uint64{}
		for _, r := range in.Txns {
			m := r.Txn.Micros[0]
			if m.Kind != kind || r.Reply == nil || kind == bench.Pop && r.Reply.Found[0].Value == bench.IdleValue {
				continue
			}
			if v, ok := first[m.Key]; ok {
				r.Reply.Found[0].Value = v
				return
			}
			first[m.Key] = r.Reply.Found[0].Value
		}
	}
}

// checkCorrupted corrupts a history, and checks that the same violation is found before and after
// export.
func checkCorrupted(t *testing.T, in analysis.Input, plant func(*analysis.Input)) {
	t.Helper()
	plant(&in)
	was := analysis.Analyze(in, analysis.Options{})
	if was.Verdict != analysis.VerdictIllegal {
		t.Fatalf("nothing is wrong: %s", historyChecks(was.Checks))
	}
	h := &history.History{Facts: in.Facts, Samples: in.Samples, Txns: in.Txns, Faults: in.Faults}
	for format, write := range map[string]func(io.Writer) error{
		history.CSV: func(w io.Writer) error { return history.WriteCSV(w, h) },
		history.EDN: func(w io.Writer) error { _, err := history.WriteEDN(w, h); return err },
	} {
		file := filepath.Join(t.TempDir(), "planted."+format)
		if err := results.WriteFile(file, write); err != nil {
			t.Fatal(err)
		}
		got, err := history.Read(file, history.Options{Period: in.Facts.Duration, Lease: analyze.LeaseOf(&in.Facts)})
		if err != nil {
			t.Fatal(err)
		}
		is := analysis.Analyze(analysis.Input{Facts: got.Facts, Samples: got.Samples, Txns: got.Txns}, analysis.Options{})
		if want := checksAfterExport(&was, format); historyChecks(is.Checks) != want {
			t.Errorf("%s: %s; want %s", format, historyChecks(is.Checks), want)
		}
	}
}

// TestExportRefuses checks that nothing is written if the history cannot be read.
func TestExportRefuses(t *testing.T) {
	c := flags(t, shortRunArgs(filepath.Join(t.TempDir(), "run"), "--systems", "single", "--set", "workload={name: queue}")[1:]...)
	x, files := firstTrial(t, c)
	_, err := files.Txns()
	err = errors.Join(err, files.Samples.Record([]bench.Sample{{Kind: bench.Transact, Arg: 7, Outcome: bench.OK, Class: bench.Main}}))
	if err != nil {
		t.Fatal(err)
	}
	dir, err := files.Finish(x.Facts(), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	messages := golden.Open(t)
	file := filepath.Join(t.TempDir(), "history")
	for _, args := range [][]string{{dir}, {dir, "--out", file}, {dir, "--format", "edn"}} {
		wantUsageError(t, messages, append([]string{"export"}, args...)...)
	}
	wantOnlyFiles(t, filepath.Dir(file))
}
