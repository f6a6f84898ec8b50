package trialproc

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"nines/bench"
	"nines/bench/run/assembly"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/resultdir/resultdirtest"
	"nines/internal/redact"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// stuckWays lists ways to stop the clock of a synctest bubble, each with a goroutine that never blocks
// durably.
var stuckWays = map[string]struct {
	hang func(c *stuckClient)
	sees string // expected in the stack traces
	says string // expected in the failure
}{
	"a mutex":     {(*stuckClient).sleepLocked, "sync.(*Mutex).Lock", "the mutex c.stuck.mu"},
	"a busy loop": {(*stuckClient).spin, "(*stuckClient).spin", "500ms"},
}

// TestStuckBubble checks that a virtual-time trial that makes no progress for too long exits with a
// message and the stack traces of the hung goroutines, and that the parent keeps both.
func TestStuckBubble(t *testing.T) {
	if way := os.Getenv("NINES_TEST_STUCK"); way != "" {
		getStuck(t, way, os.Getenv("NINES_TEST_DIR"))
		return
	}
	t.Parallel()
	messages := golden.Open(t)
	for way, want := range stuckWays {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			s := clitest.Scenario(t, "{systems: [null], warmup: 0s, duration: 1h, load: {rate: 100}, workload: {keys: 10}, time: virtual}")
			run, _ := resultdirtest.NewRun(t, s)
			dir := run.Dir()
			child := exec.CommandContext(t.Context(), Executable(), "-test.run=^TestStuckBubble$", "-test.v")
			child.Env = append(os.Environ(), "NINES_TEST_STUCK="+way, "NINES_TEST_DIR="+dir)
			var words bytes.Buffer
			child.Stderr = &words
			began := time.Now()
			err := child.Run()
			if ended := (*exec.ExitError)(nil); !errors.As(err, &ended) || ended.ExitCode() != exit.Internal || time.Since(began) > 30*time.Second {
				t.Errorf("%v after %v", err, time.Since(began))
			}
			f := FailedTrial{Trial: assembly.Plan(s)[0], Cause: &ExitError{Status: "exit status 3", Stderr: words.String()}, Began: began,
				PartialDir: resultdir.TrialPath(dir, "null-1.partial")}
			if err := f.Record(dir); err != nil {
				t.Fatal(err)
			}
			got := clitest.TrialFacts(t, dir, "null-1")
			if !strings.Contains(got.Failure, want.says) || !strings.Contains(got.Failure, results.StacksFile) || !got.Cut {
				t.Errorf("cut %t: %s", got.Cut, got.Failure)
			}
			messages.Check(t, way, golden.Words(got.Failure))
			stacks, err := os.ReadFile(filepath.Join(resultdir.TrialPath(dir, "null-1"), results.StacksFile))
			if err != nil || !bytes.Contains(stacks, []byte("stuckClient).Do")) || !bytes.Contains(stacks, []byte(want.sees)) {
				t.Errorf("%v; nothing of %s in the stacks:\n%.3000s", err, want.sees, stacks)
			}
			clitest.WantNoLeftovers(t, dir)
		})
	}
}

// getStuck runs the trial as the child process would, on a cluster that hangs.
func getStuck(t *testing.T, way, dir string) {
	run, err := results.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	p, err := resultdir.Recall(run, "null-1", new(redact.Secrets))
	if err != nil {
		t.Fatal(err)
	}
	x, err := assembly.Specify(p)
	if err != nil {
		t.Fatal(err)
	}
	files, err := run.Begin(p.Name, p.Label, p.Repeat)
	if err != nil {
		t.Fatal(err)
	}
	cfg, _, err := x.Config(files.Dir())
	if err != nil {
		t.Fatal(err)
	}
	cfg.Recorder = files.Samples
	start := cfg.Start
	cfg.Start = func(ctx context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
		c, err := start(ctx, report)
		return &stuck{Cluster: c, hang: stuckWays[way].hang}, err
	}
	runtime.GOMAXPROCS(1)
	v := &virtual{t: t, tell: newProgressReporter(io.Discard), stuck: 500 * time.Millisecond}
	_, err = v.run(t.Context(), cfg, files)
	t.Errorf("it went on: %v", err)
}

// stuck is a cluster whose clients hang after 1,000 operations, and ignore their contexts.
type stuck struct {
	bench.Cluster
	hang func(*stuckClient)
	done atomic.Int64 // number of operations so far
	over atomic.Bool
	mu   sync.Mutex
}

func (s *stuck) Dial(ctx context.Context, node string, session uint64) (bench.Client, error) {
	c, err := s.Cluster.Dial(ctx, node, session)
	return &stuckClient{c, s}, err
}

type stuckClient struct {
	bench.Client
	stuck *stuck
}

func (c *stuckClient) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if c.stuck.done.Add(1) > 1000 {
		c.stuck.hang(c)
	}
	return c.Client.Do(ctx, op)
}

// sleepLocked sleeps while holding the mutex. The next caller blocks on the mutex, which keeps virtual
// time from advancing.
func (c *stuckClient) sleepLocked() {
	c.stuck.mu.Lock()
	time.Sleep(time.Second)
	c.stuck.mu.Unlock()
}

func (c *stuckClient) spin() {
	for !c.stuck.over.Load() {
	}
}
