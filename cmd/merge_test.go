package cmd

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
)

// wantCode runs a command line, and returns both of its outputs.
func wantCode(t *testing.T, want int, args ...string) string {
	t.Helper()
	out, errs, code := nines(t, args...)
	if code != want {
		t.Fatalf("%q: exit code %d, want %d:\n%s%s", args, code, want, out, errs)
	}
	return out + errs
}

// runSlices runs each slice of a command into a subdirectory, and returns their parent.
func runSlices(t *testing.T, count int, args ...string) string {
	t.Helper()
	dir := t.TempDir()
	for index := 1; index <= count; index++ {
		wantCode(t, exit.OK, slices.Concat(args, []string{"--slice", fmt.Sprintf("%d/%d", index, count), "--out", filepath.Join(dir, fmt.Sprint(index))})...)
	}
	return dir
}

func textOf(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// fingerprints returns the content and the modification time of everything below dir.
func fingerprints(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil {
			all[path] = info.ModTime().String()
		}
		if err == nil && info.Mode().IsRegular() {
			all[path] += fmt.Sprint(sha256.Sum256([]byte(textOf(t, path))))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// In this scenario, unequal links place the leader, so each injection is a part of its own.
const scenarioWithParts = `name: parts
systems: [%s]
time: virtual
seed: %d
repeat: %d
links: 3-region
matrix: {"faults[0].fault": [kill(leader), isolate(leader)]}
load: {rate: 10, deadline: 1s}
workload: {name: ycsb-a, keys: 10}
probes: {rate: 10}
faults: [{at: 6s, for: 5s, hold: 500ms, episodes: 2, fault: kill(leader)}]
thresholds: [write_downtime < 20s]
`

// TestMergedSlicesEqualTheWholeRun checks every number of slices with NINES_SEEDS=many, and otherwise two per seed.
func TestMergedSlicesEqualTheWholeRun(t *testing.T) {
	clitest.Slow(t)
	volatile := regexp.MustCompile(`"(started|dir)": "[^"]*"`)
	for seed := range testenv.SeedRange(1, 3) {
		random := rand.New(rand.NewPCG(seed, 0))
		systems := []string{"raft", "paxos", "etcdraft"}
		systems = slices.Delete(systems, int(seed%3), int(seed%3)+1)
		file, whole := filepath.Join(t.TempDir(), "s.yaml"), t.TempDir()
		write(t, file, fmt.Sprintf(scenarioWithParts, strings.Join(systems, ", "), seed, 2))
		want, _, wantExit := nines(t, "run", file, "--json", "-q", "--out", whole)
		if parts, _ := filepath.Glob(filepath.Join(whole, results.TrialsDir, "*.2")); len(parts) == 0 {
			t.Fatalf("seed %d: no trial has a second part", seed)
		}
		for _, count := range random.Perm(7)[:testenv.Seeds(2, 7)] {
			count++
			inputs, merged := t.TempDir(), t.TempDir()
			for index := 1; index <= count; index++ {
				nines(t, "run", file, "--slice", fmt.Sprintf("%d/%d", index, count), "--out", filepath.Join(inputs, fmt.Sprint(index)))
			}
			got, errs, code := nines(t, "merge", inputs, "--json", "-q", "--out", merged)
			if code != wantExit || volatile.ReplaceAllString(got, "") != volatile.ReplaceAllString(want, "") {
				t.Errorf("seed %d, %d slices: exit code %d, want %d, or the JSON differs: %s", seed, count, code, wantExit, errs)
			}
			for _, name := range []string{results.SummaryFile, results.BenchFile, results.TablesFile, results.EpisodesFile, results.ThresholdsFile} {
				if volatile.ReplaceAllString(textOf(t, merged, name), "") != volatile.ReplaceAllString(textOf(t, whole, name), "") {
					t.Errorf("seed %d, %d slices: %s differs", seed, count, name)
				}
			}
		}
	}
}

func shortRun() []string {
	return []string{"run", "steady", "--systems", "raft", "--time", "virtual", "--duration", "2s", "--rate", "1000", "--repeat", "2", "--set", "warmup=0s"}
}

func TestMergeLeavesItsInputs(t *testing.T) {
	inputs, merged := runSlices(t, 2, shortRun()...), t.TempDir()
	first := filepath.Join(inputs, "1")
	secret, link := filepath.Join(t.TempDir(), "secret"), filepath.Join(t.TempDir(), "link")
	write(t, secret, "of another user")
	for target, name := range map[string]string{secret: filepath.Join(resultdir.TrialPath(first, "raft-1"), "stacks.txt"), first: link} {
		if err := os.Symlink(target, name); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Remove(filepath.Join(resultdir.TrialPath(first, "raft-1"), results.TrialSummaryFile)); err != nil {
		t.Fatal(err)
	}
	before := fingerprints(t, inputs)
	for _, out := range []string{first, filepath.Join(first, "new"), filepath.Join(link, "new"), inputs} {
		wantCode(t, exit.Usage, "merge", inputs, "--out", out)
	}
	wantCode(t, exit.Usage, "merge", inputs, "--out", merged, "--junit", filepath.Join(first, "junit.xml"))
	wantCode(t, exit.OK, "merge", inputs, "--out", merged)
	if clitest.Exists(filepath.Join(resultdir.TrialPath(merged, "raft-1"), "stacks.txt")) {
		t.Error("a symbolic link was copied")
	}
	events := filepath.Join(resultdir.TrialPath(merged, "raft-2"), results.EventsFile)
	write(t, events, textOf(t, events)) // in place, so that a hard link would show
	wantCode(t, exit.OK, "report", merged)
	if !maps.Equal(before, fingerprints(t, inputs)) {
		t.Error("the slices have changed")
	}
}

// editJSON changes a result file.
func editJSON[T any](t *testing.T, path string, change func(*T)) {
	t.Helper()
	var content T
	if err := results.ReadJSON(path, "file", &content); err != nil {
		t.Fatal(err)
	}
	change(&content)
	if err := results.WriteJSON(path, &content); err != nil {
		t.Fatal(err)
	}
}

// editFacts changes a trial as if it had recorded other facts.
func editFacts(t *testing.T, trial string, change func(*results.Facts)) {
	t.Helper()
	facts, err := results.ReadFacts(trial)
	if err != nil {
		t.Fatal(err)
	}
	change(&facts)
	if err := results.ReplaceFacts(trial, &facts); err != nil {
		t.Fatal(err)
	}
}

func TestMergeRefusesForeignSlices(t *testing.T) {
	inputs := runSlices(t, 2, shortRun()...)
	path := filepath.Join(inputs, "2", results.ManifestFile)
	original := textOf(t, path)
	for want, change := range map[string]func(*results.Manifest){
		"different builds of nines": func(m *results.Manifest) { m.Versions.Revision = "0123abc" },
		"seed is 1 against 7":       func(m *results.Manifest) { m.Scenario = strings.Replace(m.Scenario, "seed: 1", "seed: 7", 1) },
		"both have the trial raft-1": func(m *results.Manifest) {
			m.Trials = append(m.Trials, results.Entry{Trial: "raft-1", State: results.Done})
		},
		"no slice has the trial raft-2": func(m *results.Manifest) { m.Trials = nil },
		"which its scenario does not have": func(m *results.Manifest) {
			m.Trials = append(m.Trials, results.Entry{Trial: "../../1", State: results.Done})
		},
	} {
		write(t, path, original)
		editJSON(t, path, change)
		out := filepath.Join(t.TempDir(), "merged")
		if got := wantCode(t, exit.Usage, "merge", inputs, "--out", out); !strings.Contains(got, want) || clitest.Exists(out) {
			t.Errorf("want an error with %q and no directory, got: %s", want, got)
		}
	}
}

func TestSpeedOfUnequalMachinesIsMarked(t *testing.T) {
	const mark = "unequal machines"
	inputs := runSlices(t, 2, shortRun()...)
	for _, c := range []struct {
		name            string
		virtual, marked bool
		cores           int
	}{{"equal machines", false, false, 1000}, {"virtual time", true, false, 2000}, {"other cores", false, true, 2000}} {
		for i, cores := range []int{1000, c.cores} {
			trial := resultdir.TrialPath(filepath.Join(inputs, fmt.Sprint(i+1)), fmt.Sprintf("raft-%d", i+1))
			editFacts(t, trial, func(f *results.Facts) {
				if f.Machine.Cores == 0 {
					t.Error("the trial has not recorded its machine")
				}
				f.Virtual, f.Machine.Host, f.Machine.Cores = c.virtual, fmt.Sprint("runner-", i), cores
				f.Machine.Memory = 8<<30 + uint64(i)<<20
			})
		}
		merged := t.TempDir()
		terminal, thresholds, _ := nines(t, "merge", inputs, "--out", merged, "--threshold", "latency_p50 < 1s", "--threshold", "error_rate < 50%")
		json, _, _ := nines(t, "report", merged, "--json")
		compared, _, _ := nines(t, "compare", merged, merged+"/.")
		outputs := map[string]string{
			"the terminal": terminal, "the thresholds": thresholds, "the JSON": json, "the comparison": compared,
			"the tables": textOf(t, merged, results.TablesFile), "the page": textOf(t, merged, results.ReportFile),
		}
		for name, text := range outputs {
			if strings.Contains(joinWords(text), mark) != c.marked {
				t.Errorf("%s: whether %s has the mark should be %t:\n%.2000s", c.name, name, c.marked, text)
			}
		}
		if c.marked && strings.Count(joinWords(thresholds), mark) != 1 {
			t.Errorf("only the threshold on latency should have the mark:\n%s", thresholds)
		}
		if kinds := strings.Count(textOf(t, merged, results.BenchFile), "\nmachine: "); (kinds == 2) != c.marked {
			t.Errorf("%s: %s has %d kinds of machine", c.name, results.BenchFile, kinds)
		}
	}
}

func TestMergeAcceptsOtherCheckouts(t *testing.T) {
	root := t.TempDir()
	for index, checkout := range []string{"ws", "ws@2"} {
		slice := fmt.Sprintf("%d/9", index+8) // these are empty, so no node has to start
		if err := os.Mkdir(filepath.Join(root, checkout), 0o755); err != nil {
			t.Fatal(err)
		}
		t.Chdir(filepath.Join(root, checkout))
		if err := os.WriteFile("node.sh", []byte("#!/bin/sh\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		wantCode(t, exit.OK, "run", "steady", "--maelstrom", "./node.sh", "--repeat", "1", "--slice", slice, "--out", "../run/"+checkout)
		wantCode(t, exit.OK, "explore", "--maelstrom", "./node.sh", "--trials", "1", "--slice", slice, "--out", "../search/"+checkout)
		sets := []string{"--set=nodes=5", "--set=seed=3"}
		wantCode(t, exit.OK, "scorecard", "--quick", "--systems", "raft", sets[index], sets[1-index], "--slice", slice, "--out", "../card/"+checkout)
	}
	for _, kind := range []string{"run", "search", "card"} {
		wantCode(t, exit.Invalid, "merge", filepath.Join(root, kind), "--out", t.TempDir())
	}
}

func TestPartOfARunDecidesNoComparison(t *testing.T) {
	clitest.Slow(t)
	command := append(shortRun(), "--set", "repeat=10") // each slice alone has enough trials for a comparison
	in, whole, partial := runSlices(t, 2, command...), t.TempDir(), t.TempDir()
	slice := filepath.Join(in, "1")
	wantCode(t, exit.OK, "merge", in, "--out", whole)
	wantCode(t, exit.Invalid, "merge", slice, "--out", partial)
	const againstBaseline = "--threshold=throughput > baseline - 50%"
	wantCode(t, exit.OK, "compare", whole, whole+"/.", againstBaseline)
	for _, part := range []string{slice, partial} {
		for flag, want := range map[string]int{
			"--threshold=median(throughput) > 5000": exit.Invalid,
			"--threshold=throughput > 5000":         exit.Breached,
			againstBaseline:                         exit.Invalid,
		} {
			wantCode(t, want, "compare", whole, part, flag)
		}
		wantCode(t, exit.Invalid, "compare", part, whole, againstBaseline)
		wantCode(t, exit.OK, "compare", part, whole, "--threshold=throughput > 500")
		wantCode(t, exit.Invalid, "merge", in, "--out", whole, "--baseline", part, againstBaseline)
		for _, args := range [][]string{{"project", part}, {"report", part, "--figure", filepath.Join(t.TempDir(), "f.svg")}} {
			if _, errs, _ := nines(t, args...); !strings.Contains(errs, "warning: "+part+": th") {
				t.Errorf("%q does not warn: %s", args, errs)
			}
		}
	}
}

func TestFailedFetchReplacesTheJUnitFile(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "junit.xml", `<testsuites errors="0"/>`)
	wantCode(t, exit.Usage, "k8s", "merge", "-n", "db", "--kubeconfig", "absent.yaml", "--junit", "junit.xml")
	if got := textOf(t, "junit.xml"); !strings.Contains(got, `errors="1"`) || !strings.Contains(got, "absent.yaml") {
		t.Errorf("want the error in the report:\n%s", got)
	}
}

// wantFinished checks that the command of a finished slice does not report its old results as new ones.
func wantFinished(t *testing.T, args ...string) {
	t.Helper()
	if got := wantCode(t, exit.Usage, args...); !strings.Contains(got, "has already finished") {
		t.Errorf("%q: want a finished slice as the reason: %s", args, got)
	}
}

func TestSecondAttemptReplacesNoResults(t *testing.T) {
	for _, command := range []string{ // the last of 64 slices is empty
		strings.Join(shortRun(), " "), "run steady failover --time virtual", "explore --systems paxos --trials 1", "scorecard --quick --systems raft",
	} {
		first, second, merged := t.TempDir(), t.TempDir(), t.TempDir()
		for _, root := range []string{first, second} {
			wantCode(t, exit.OK, sliceOf(strings.Fields(command), root, 64, 64)...)
		}
		wantFinished(t, sliceOf(strings.Fields(command), first, 64, 64)...)
		wantCode(t, exit.Invalid, "merge", first, "--out", merged)
		wantCode(t, exit.Invalid, "merge", first, "--out", merged)
		if got := wantCode(t, exit.Usage, "merge", second, "--out", merged); !strings.Contains(got, "another attempt") {
			t.Errorf("%s: want the other attempt as the reason: %s", command, got)
		}
	}
}
