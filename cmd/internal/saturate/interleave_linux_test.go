package saturate

import (
	"context"
	"fmt"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/rounds"
	"nines/analysis/saturation"
	"nines/bench/run/assembly"
	"nines/cmd/internal/console"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/clitest"
)

// Multi-Paxos is compared ten times with a copy of itself, and with a copy that loses a fifth of its time.
func TestAccuracyOfRounds(t *testing.T) {
	testenv.Accuracy(t)
	var missedTies, missedHandicaps int
	for seed := range 10 {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			c := compareWithCopies(t, seed+1)
			for _, y := range c.Systems {
				t.Logf("%s: %.0f op/s, ratio %.3f in %d rounds: %s", y.Name, y.Throughput, y.Ratio, y.Rounds, y.Result)
			}
			if c.Systems[1].Result != rounds.Tie {
				missedTies++
			}
			if c.Systems[2].Result != rounds.Slower {
				missedHandicaps++
			}
		})
	}
	if missedTies > 1 || missedHandicaps > 1 {
		t.Errorf("%d copies did not tie, and %d handicapped copies were not slower", missedTies, missedHandicaps)
	}
}

// compareWithCopies runs only the rounds of a search, for about two minutes.
func compareWithCopies(t *testing.T, seed int) *rounds.Comparison {
	h, _ := searchOf(t, fmt.Sprintf(`{seed: %d, warmup: 200ms, duration: 1s, probes: {rate: 0},
  systems: [paxos, {system: paxos, label: copy}, {system: paxos, label: handicapped}],
  disk: {kind: memory, sync: 1ms}, load: {policy: leader},
  workload: {name: ycsb-a, reads: 0, keys: 1000, distribution: uniform}}`, seed))
	h.params.TimeLimit = time.Minute // about as many rounds as in a scorecard
	for _, s := range h.Systems {    // in place of the trials that choose the number of sessions
		point := results.Variable{Name: saturation.Sessions, Value: "4096"}
		facts := results.Facts{System: h.entry(s.Found.Name, point).System, Variant: []results.Variable{point}}
		s.trials = []analysis.Summary{{Facts: facts, Throughput: 1}}
		s.Found = saturation.Of(s.trials, h.params).Systems[0]
	}
	h.try = func(ctx context.Context, dir string, p assembly.Trial, show *console.TrialProgress) (analysis.Summary, error) {
		var running sync.WaitGroup
		defer running.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		if p.System.Label == "handicapped" {
			running.Go(func() { handicap(ctx, dir) })
		}
		return h.RunAlone(ctx, dir, p, show)
	}
	v := interleaving{searches: []*Search{h}}
	v.compare(t.Context())
	if h.err != nil {
		t.Fatal(h.err)
	}
	return rounds.OfSearch(h.all)
}

// handicap keeps the trial process of a directory stopped for a fifth of the time, until it exits. Unlike extra work
// for each operation, that costs the same share on every machine.
func handicap(ctx context.Context, dir string) {
	const pause = 20 * time.Millisecond
	var pids []int
	for ; len(pids) == 0; pids = clitest.ChildProcesses(dir) {
		if ctx.Err() != nil {
			return
		}
		time.Sleep(pause)
	}
	child, err := os.FindProcess(pids[0])
	if err != nil {
		return
	}
	defer child.Release()
	for child.Signal(syscall.SIGSTOP) == nil {
		stopped := time.Now()
		time.Sleep(pause)
		_ = child.Signal(syscall.SIGCONT) // if it has exited, the loop ends
		time.Sleep(4 * time.Since(stopped))
	}
}
