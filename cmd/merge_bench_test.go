//go:build unix

package cmd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/internal/testenv"
	"nines/results"
)

// recordedRepeats is how many repeats of each system [BenchmarkMerge] runs. The others are copies of them.
const recordedRepeats = 10

// BenchmarkMerge merges and reports six slices of a failover in virtual time. Without their summaries, as after a
// transfer of only the records, it also analyses each trial again.
func BenchmarkMerge(b *testing.B) {
	recorded := filepath.Join(b.TempDir(), "run")
	args := []string{"run", "quickstart", "--systems", "raft,paxos", "--time", "virtual", "--duration", "6s", "--rate", "100",
		"--set", "faults=[{at: 2s, for: 2s, fault: kill(leader)}]", "--repeat", fmt.Sprint(recordedRepeats), "--out", recorded}
	if out, err := exec.Command(os.Args[0], args...).CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}
	for _, c := range []struct {
		trials    int
		summaries bool
	}{{1000, true}, {1000, false}, {10_000, true}} {
		b.Run(fmt.Sprintf("trials=%d/summaries=%t", c.trials, c.summaries), func(b *testing.B) {
			inputs := copyIntoSlices(b, recorded, max(1, testenv.Size(c.trials)/2), c.summaries)
			var cpu, peak float64
			for b.Loop() {
				cmd := exec.Command(os.Args[0], "merge", inputs, "--out", b.TempDir(), "--threshold", "write_downtime < 10s")
				cmd.Env = append(os.Environ(), "GOGC=") // the make targets raise it
				if out, err := cmd.CombinedOutput(); err != nil {
					b.Fatalf("%v: %s", err, out)
				}
				cpu += (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
				peak = max(peak, float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)/1e3)
			}
			b.ReportMetric(cpu/float64(b.N), "cpu-s/op")
			b.ReportMetric(peak, "peak-MB")
		})
	}
}

// copyIntoSlices returns a directory with the slices of a run that is like the recorded one, but has more repeats.
func copyIntoSlices(b *testing.B, recorded string, repeats int, summaries bool) string {
	check := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	original, err := results.Open(recorded)
	check(err)
	s, err := scenario.Recall("", []byte(original.Manifest().Scenario), assembly.Catalog(), scenario.Set{Path: "repeat", Value: fmt.Sprint(repeats)})
	check(err)
	const count = 6
	inputs := b.TempDir()
	for index := 1; index <= count; index++ {
		share := runner.Split([]runner.Plan{{Scenario: s}}, results.Slice{Index: index, Count: count})[0].Share
		run, _, err := share.Create(filepath.Join(inputs, fmt.Sprint(index)), s, []string{"nines", "run"}, nil, nil)
		check(err)
		for _, p := range share.Of(assembly.List(s)) {
			repeat := 1 + (p.Repeat-1)%recordedRepeats
			name := fmt.Sprintf("%s-%d", p.Label, repeat)
			from, to := resultdir.TrialPath(recorded, name), resultdir.TrialPath(run.Dir(), p.Name)
			check(os.Mkdir(to, 0o755))
			for _, file := range []string{results.SamplesFile, results.FaultsFile, results.EventsFile, results.PositionsFile, results.FactsFile, results.FilesFile} {
				check(os.Link(filepath.Join(from, file), filepath.Join(to, file)))
			}
			facts, err := results.ReadFacts(to)
			check(err)
			facts.Trial, facts.Repeat = p.Name, p.Repeat
			check(results.ReplaceFacts(to, &facts))
			if summaries {
				_, err = resultdir.Summarize(b.Context(), to)
				check(err)
			}
		}
		check(run.End(time.Now()))
	}
	return inputs
}
