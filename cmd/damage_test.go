package cmd

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/scorecard"
	"nines/analysis/threshold"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
)

// A damage deletes, cuts or changes one file, or drops a trial.
type damage struct {
	path, how string // the path is relative to the results
	apply     func(path string) error
}

// isEvidence reports whether the damage takes a trial or one of its records.
func (d damage) isEvidence() bool {
	records := []string{results.FactsFile, results.FilesFile, results.SamplesFile, results.TxnsFile, results.FaultsFile, results.EventsFile, results.PositionsFile}
	return filepath.Base(filepath.Dir(d.path)) == results.TrialsDir || slices.Contains(records, filepath.Base(d.path))
}

// trial returns the name of the trial that the damage is in.
func (d damage) trial() string {
	_, below, _ := strings.Cut(filepath.ToSlash(d.path), results.TrialsDir+"/")
	name, _, _ := strings.Cut(below, "/")
	return name
}

// damagesOf draws one damage for each kind of file below dir, and one that drops a trial.
func damagesOf(t *testing.T, dir string, random *rand.Rand, ways ...string) (all []damage) {
	t.Helper()
	byKind := map[string][]string{}
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, e fs.DirEntry, err error) error {
		switch parent := filepath.Base(filepath.Dir(path)); {
		case err != nil:
			return err
		case parent == results.TrialsDir:
			byKind[parent] = append(byKind[parent], path)
		case e.IsDir():
		case parent == results.ChartsDir || parent == results.NodesDir:
			byKind[parent] = append(byKind[parent], path)
		default:
			byKind[e.Name()] = append(byKind[e.Name()], path)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range slices.Sorted(maps.Keys(byKind)) {
		d := damage{path: byKind[kind][random.IntN(len(byKind[kind]))], how: ways[random.IntN(len(ways))], apply: os.RemoveAll}
		data, _ := os.ReadFile(filepath.Join(dir, d.path)) // a trial has none
		if len(data) < 2 || d.how == "changed" && d.trial() == "" {
			d.how = "deleted"
		}
		if d.how != "deleted" {
			at := random.IntN(len(data) - 1)
			switch d.how {
			case "cut":
				data = data[:at]
			case "cut after a line":
				data = data[:bytes.LastIndexByte(data[:at], '\n')+1]
			case "changed":
				data[len(data)-1-at%min(len(data), 8)] ^= 0x55 // a JSON file has no name of a field there, which could be optional
			}
			d.apply = func(path string) error { return os.WriteFile(path, data, 0o644) }
		}
		all = append(all, d)
	}
	return all
}

// A gate is a command with a verdict on the results in a directory.
type gate struct {
	name       string
	args       func(dir string) []string
	thresholds []string
}

// A verdict is the result of a gate.
type verdict struct {
	code   int
	passed []string // the thresholds, with their systems
	output string
}

func (g gate) run(t *testing.T, dir string) (v verdict) {
	t.Helper()
	args, junit := g.args(dir), filepath.Join(t.TempDir(), "junit.xml")
	for _, text := range g.thresholds {
		args = append(args, "--threshold", text)
	}
	if g.thresholds != nil {
		args = append(args, "--junit", junit)
	}
	out, errs, code := nines(t, args...)
	if out == "" { // only the error can name the damage, after any warnings about the thresholds
		errs = errs[strings.LastIndex(errs, "\nnines: ")+1:]
	}
	if v.code, v.output = code, out+errs; g.thresholds != nil {
		for name, outcome := range junitOutcomes(t, junit) {
			if outcome == "passed" && strings.ContainsAny(name, "<>") {
				v.passed = append(v.passed, name)
			}
		}
	}
	slices.Sort(v.passed)
	return v
}

// onEveryMetric returns thresholds that a metric of the intact run meets, and others that it breaches.
func onEveryMetric(t *testing.T, intact string, forms ...string) (all []string) {
	t.Helper()
	g := gate{args: func(dir string) []string { return []string{"compare", intact, dir + "/."} }}
	for _, m := range threshold.Metrics() {
		for _, form := range forms {
			if _, err := threshold.Parse(m.ID + form); err == nil {
				g.thresholds = append(g.thresholds, m.ID+form)
			}
		}
	}
	passed := g.run(t, intact).passed
	for _, text := range g.thresholds { // a command may refuse a threshold on a metric that the run lacks
		name, _, _ := strings.Cut(text, " ")
		if slices.ContainsFunc(passed, func(p string) bool { return strings.HasPrefix(p, name+" ") }) {
			all = append(all, text)
		}
	}
	if len(all) < len(g.thresholds)/4 {
		t.Fatalf("only %d of %d thresholds apply", len(all), len(g.thresholds))
	}
	return all
}

// wantNoFalsePass damages copies of the results in intact, and runs the gates on them.
func wantNoFalsePass(t *testing.T, intact string, ways []string, gates ...gate) {
	t.Helper()
	copyOf := func() string {
		dir := filepath.Join(t.TempDir(), "copy")
		if err := os.CopyFS(dir, os.DirFS(intact)); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	var truth []verdict
	for _, g := range gates {
		v := g.run(t, copyOf())
		if truth = append(truth, v); v.code == exit.Usage || g.thresholds != nil && v.passed == nil {
			t.Fatalf("%s passes nothing on the intact results:\n%s", g.name, v.output)
		}
	}
	for seed := range testenv.SeedRange(1, 4) {
		for _, d := range damagesOf(t, intact, rand.New(rand.NewPCG(seed, 0)), ways...) {
			for i, g := range gates {
				dir := copyOf()
				if err := d.apply(filepath.Join(dir, d.path)); err != nil {
					t.Fatal(err)
				}
				if wrong := judgeDamage(d, truth[i], g.run(t, dir)); wrong != "" {
					t.Errorf("seed %d, %s, with %s %s: %s", seed, g.name, d.path, d.how, wrong)
				}
				if err := os.RemoveAll(dir); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
}

// judgeDamage says what is wrong with the verdict on damaged results, or returns "".
func judgeDamage(d damage, truth, got verdict) string {
	firstLines := joinWords(got.output[:min(len(got.output), 800)])
	switch {
	case got.code == exit.Internal:
		return "an internal error: " + firstLines
	case d.isEvidence() && (got.code == exit.OK || got.passed != nil):
		return fmt.Sprintf("exit code %d, and %d thresholds pass without their evidence", got.code, len(got.passed))
	case d.isEvidence() && !strings.Contains(firstLines, d.trial()):
		return "the first lines do not name the trial: " + firstLines
	case d.isEvidence():
	case got.code == exit.Usage && d.trial() == "" && got.passed == nil && strings.Contains(got.output, filepath.Base(d.path)):
	case got.code == exit.Usage && d.how == "deleted" && (d.path == scorecard.File || d.path == results.SeriesFile):
		// Nothing else marks the directory as results, so the error cannot say which file it has lost.
	case got.code != truth.code || !slices.Equal(got.passed, truth.passed):
		return fmt.Sprintf("exit code %d with %d passes, want %d with %d: %s", got.code, len(got.passed), truth.code, len(truth.passed), firstLines)
	}
	return ""
}

func on(args ...string) func(string) []string {
	return func(dir string) []string {
		all := slices.Clone(args)
		all[slices.Index(all, "DIR")] = dir
		return all
	}
}

// unpackRelease returns a directory with the results that a release recorded.
func unpackRelease(t *testing.T, release string) string {
	t.Helper()
	archive, err := zip.OpenReader("../analysis/report/testdata/releases/" + release + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	dir := t.TempDir()
	if err := os.CopyFS(dir, archive); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestDamageNeverPasses(t *testing.T) {
	testenv.Slow(t)
	clitest.Slow(t)
	anyWay := []string{"deleted", "cut", "cut after a line", "changed"}
	failover := []string{"run", "quickstart", "--systems", "raft", "--time", "virtual", "--duration", "6s", "--rate", "200", "--repeat", "4",
		"--set", "faults=[{at: 2s, for: 2s, fault: kill(leader)}]"}
	bounds := []string{" <= 0", " < 1h", " < 1000000000", " < 1000MB", " < 99%", " > 1%"} // a metric takes those with its unit
	report := gate{name: "report", args: on("report", "DIR", "--json")}

	t.Run("a run", func(t *testing.T) {
		run := filepath.Join(t.TempDir(), "run")
		exitsWith(t, exit.OK, append(failover, "--out", run)...)
		fixed, relative := onEveryMetric(t, run, bounds...), onEveryMetric(t, run, " <= baseline + 1000%", " >= baseline - 100%")
		wantNoFalsePass(t, run, anyWay, report,
			gate{"compare", on("compare", run, "DIR"), slices.Concat(fixed, relative)},
			gate{"compare with it as the baseline", on("compare", "DIR", run), relative},
			gate{name: "project", args: on("project", "DIR", "--years", "10", "--json")})
	})
	t.Run("every output of a run", func(t *testing.T) {
		run := filepath.Join(t.TempDir(), "run")
		exitsWith(t, exit.OK, append(failover, "--out", run, "--threshold", "write_downtime < 1h")...)
		trial := resultdir.TrialPath(run, "raft-2")
		if err := os.Remove(filepath.Join(trial, results.EventsFile)); err != nil {
			t.Fatal(err)
		}
		const damage = "events.jsonl is missing"
		terminal, _ := exitsWith(t, exit.Invalid, "report", run)
		_, refusal := exitsWith(t, exit.Usage, "run", "--resume", run)
		outputs := map[string]string{"the terminal": terminal, "the refusal to resume": refusal}
		for _, name := range []string{results.TablesFile, results.BenchFile, results.EpisodesFile} {
			outputs[name] = textOf(t, run, name)
		}
		for name, text := range outputs {
			if !strings.Contains(joinWords(text[:min(len(text), 400)]), damage) {
				t.Errorf("%s does not begin with the damage:\n%.400s", name, text)
			}
		}
		if page := textOf(t, run, results.ReportFile); !strings.Contains(page, damage) || !strings.Contains(page, "0 passed, 0 failed, 1 inconclusive") {
			t.Error("the page lacks the damage, or still has the recorded pass")
		}
		if err := os.RemoveAll(trial); err != nil {
			t.Fatal(err)
		}
		if out, _ := exitsWith(t, exit.OK, "run", "--resume", run); strings.Contains(out, "Incomplete") {
			t.Errorf("the resumed run says:\n%s", out)
		}
	})
	t.Run("a scorecard", func(t *testing.T) {
		dir := filepath.Join(unpackRelease(t, "cb5e9d9f"), "scorecard")
		wantNoFalsePass(t, dir, []string{"deleted"}, report)
	})
	t.Run("a trial", func(t *testing.T) {
		run := filepath.Join(t.TempDir(), "run")
		exitsWith(t, exit.OK, "run", "steady", "--systems", "2pc", "--time", "virtual", "--duration", "3s", "--rate", "400", "--set", "workload={name: bank}", "--out", run)
		wantNoFalsePass(t, run, anyWay, gate{"analyze", on("analyze", "DIR"), []string{"throughput > 1"}})
	})
	t.Run("slices", func(t *testing.T) {
		inputs, whole := runSlices(t, 2, append(failover, "--threshold", "write_downtime < 1ms")...), t.TempDir()
		exitsWith(t, exit.Breached, "merge", inputs, "--out", whole)
		merge := func(dir string) []string { return []string{"merge", dir, "--out", t.TempDir()} }
		wantNoFalsePass(t, inputs, anyWay, gate{"merge", merge, onEveryMetric(t, whole, bounds...)})
	})
	t.Run("a slice whose second attempt passes", func(t *testing.T) {
		inputs := t.TempDir()
		for _, attempt := range []string{"first", "second"} {
			exitsWith(t, exit.OK, append(failover, "--repeat", "1", "--slice", "1/1", "--out", filepath.Join(inputs, attempt))...)
		}
		first := filepath.Join(inputs, "first")
		editFacts(t, resultdir.TrialPath(first, "raft-1"), func(f *results.Facts) { f.Deadline = time.Microsecond })
		merge := func(dir string) []string {
			return []string{"merge", dir, filepath.Join(inputs, "second"), "--out", t.TempDir()}
		}
		exitsWith(t, exit.Breached, append(merge(first), "--threshold", "success_ratio > 1%")...)
		wantNoFalsePass(t, first, anyWay, gate{"merge", merge, []string{"success_ratio > 1%", "throughput > 1"}})
	})
	t.Run("claims", func(t *testing.T) {
		dir := t.TempDir()
		write(t, filepath.Join(dir, "claims.yaml"), `claims:
  - claim: It serves little of what it gets.
    scenario: {name: calm, systems: [raft], time: virtual, duration: 2s, warmup: 0s, load: {rate: 500}}
    holds: median(throughput(raft)) < 50
`)
		exitsWith(t, exit.Breached, "claims", filepath.Join(dir, "claims.yaml"), "--out", filepath.Join(dir, "out"))
		wantNoFalsePass(t, filepath.Join(dir, "out"), anyWay, report)
	})
	t.Run("an earlier release", func(t *testing.T) {
		run, baseline := filepath.Join(unpackRelease(t, "3258aaef"), "protocols"), filepath.Join(t.TempDir(), "baseline")
		if err := os.CopyFS(baseline, os.DirFS(run)); err != nil {
			t.Fatal(err)
		}
		wantNoFalsePass(t, run, []string{"deleted"}, gate{"compare", on("compare", baseline, "DIR"), onEveryMetric(t, baseline, bounds...)})
	})
}
