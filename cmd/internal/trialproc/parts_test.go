package trialproc

import (
	"bytes"
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"nines/bench/run/assembly"
	"nines/bench/trial"
	"nines/results"
	"nines/testbed/support/clitest"
)

const tenEpisodes = "{systems: etcdraft, faults: [{at: 2s, for: 1s, fault: isolate(n1), episodes: 10}]}"

// TestPartThatFails checks that when a trial fails or its process dies, a new part continues with the
// next episode. This also applies if it failed before its first episode.
func TestPartThatFails(t *testing.T) {
	for name, c := range map[string]struct {
		first, at  int // the failed part's offset, and the episode in which it failed
		next, left int // the next part's offset, and the number of episodes left
		none       bool
	}{
		"during its third":         {at: 3, next: 3, left: 7},
		"before its first":         {at: 0, next: 1, left: 9},
		"a part before its first":  {first: 4, at: 0, next: 5, left: 5},
		"a part during its second": {first: 4, at: 6, next: 6, left: 4},
		"during the last":          {first: 4, at: 10, none: true},
		"the last, before it":      {first: 9, at: 0, none: true},
	} {
		for how, fail := range map[string]func(t *testing.T, run *results.Run, p assembly.Trial, at int){"died": dies, "failed": fails} {
			p := assembly.Plan(clitest.Scenario(t, tenEpisodes))[0]
			p.First = c.first
			run, err := results.Create(filepath.Join(t.TempDir(), "run"), results.Manifest{})
			if err != nil {
				t.Fatal(err)
			}
			fail(t, run, p, c.at)
			f := clitest.TrialFacts(t, run.Dir(), p.Name)
			next, more := p.Rest(&f)
			if f.Failure == "" || f.Episodes.Left != c.left || more == c.none || more && next.First != c.next {
				t.Errorf("%s, %s: %+v; a further part %t, from %d on", how, name, f.Episodes, more, next.First)
			}
		}
	}
}

// A transactional trial whose process died is kept like any other.
func TestCrashedTransactionalTrial(t *testing.T) {
	p := assembly.Plan(clitest.Scenario(t, "{systems: 2pc, workload: {name: queue}}"))[0]
	run, err := results.Create(filepath.Join(t.TempDir(), "run"), results.Manifest{})
	if err != nil {
		t.Fatal(err)
	}
	dies(t, run, p, 0)
	if f := clitest.TrialFacts(t, run.Dir(), p.Name); !f.Cut || !f.Txns || !strings.Contains(f.Failure, "signal: killed") {
		t.Errorf("%+v", f)
	}
}

// dies records a trial whose process died.
func dies(t *testing.T, run *results.Run, p assembly.Trial, at int) {
	t.Helper()
	f := FailedTrial{Trial: p, Cause: &ExitError{Status: "signal: killed"}, Episode: at}
	if err := f.Record(run.Dir()); err != nil {
		t.Fatal(err)
	}
}

// fails runs a trial that fails.
func fails(t *testing.T, run *results.Run, p assembly.Trial, at int) {
	t.Helper()
	tell := newProgressReporter(new(bytes.Buffer))
	defer tell.stop()
	x, err := assembly.Specify(p)
	if err != nil {
		t.Fatal(err)
	}
	if err := record(t.Context(), run, x, tell, failing{at}); err != nil {
		t.Fatal(err)
	}
}

// failing is a time mode whose trial hangs in an episode, and ends as if the watchdog had abandoned it.
type failing struct{ at int }

func (f failing) run(_ context.Context, cfg trial.Config, _ *results.Trial) (trial.Result, error) {
	if f.at > 0 {
		cfg.Episode(f.at - 1)
	}
	cfg.Facts.Failure = "it hung"
	return trial.Result{Facts: cfg.Facts}, nil
}

// TestDurationEstimatesOfParts checks the duration estimates. There are 10 episodes of 4.5 s: 1 s of fault, 2 s to
// recover and 1.5 s of rest. They begin at 2 s, after 2 s of warm-up and 2 s of startup, and the cost
// takes 2 s to measure. A part with 3 episodes takes 2 + 2 + 3 × 4.5 + 4 = 21.5 s,
// and the remainder 53 - 3 × 4.5 = 39.5 s.
func TestDurationEstimatesOfParts(t *testing.T) {
	p := assembly.Plan(clitest.Scenario(t, tenEpisodes))[0]
	e := &results.Episodes{Planned: 10, Part: 1, Left: 7}
	next, _ := p.Rest(&results.Facts{Episodes: e})
	for _, c := range []struct{ got, want time.Duration }{
		{assembly.Usual.Duration(p), 53 * time.Second},
		{assembly.DurationOfPart(p, nil), 53 * time.Second},
		{assembly.DurationOfPart(p, e), 21500 * time.Millisecond},
		{assembly.Usual.Duration(next), 39500 * time.Millisecond},
	} {
		if c.got != c.want {
			t.Errorf("%v, want %v", c.got, c.want)
		}
	}
}
