package stored_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/analysis/stored"
	"nines/results"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// recorded returns a results directory with the trials, and the directory of the last.
func recorded(t *testing.T, trials ...record.Input) (run, last string) {
	t.Helper()
	last = recordtest.StoreAll(t, trials...)[len(trials)-1]
	return filepath.Dir(filepath.Dir(last)), last
}

func repeats(n int) (all []record.Input) {
	for i := range n {
		in := recordtest.Offered(recordtest.Every(100*time.Millisecond, 0, 10*time.Second))
		in.Facts.Trial = fmt.Sprint("x-", i+1)
		all = append(all, in)
	}
	return all
}

func open(t *testing.T, dir string) (*stored.Run, string) {
	t.Helper()
	run, err := stored.Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	m := run.Manifest()
	return run, m.DescribeGaps()
}

func TestGaps(t *testing.T) {
	plan := func(n int) func(string, string) error {
		return func(dir, _ string) error {
			run, err := results.Open(dir)
			for i := 0; i < n && err == nil; i++ {
				err = run.Add(results.Entry{Trial: fmt.Sprint("y-", i+1)})
			}
			return err
		}
	}
	for want, c := range map[string]struct {
		change func(run, last string) error
		intact int
	}{
		"":                                  {func(_, last string) error { return os.Remove(filepath.Join(last, results.TrialSummaryFile)) }, 2},
		"trials y-1 and y-2 did not finish": {plan(2), 2},
		"18 of the 20 trials did not finish, beginning with y-1": {plan(18), 2},
		"trial x-2 is left out (its directory is missing)":       {func(_, last string) error { return os.RemoveAll(last) }, 1},
		"trial x-2 is left out (samples.parquet is missing)": {
			func(_, last string) error { return os.Remove(filepath.Join(last, results.SamplesFile)) }, 1,
		},
		"trial x-2 is left out (its directory holds the trial x-1)": {func(_, last string) error {
			return errors.Join(os.RemoveAll(last), os.CopyFS(last, os.DirFS(filepath.Join(last, "..", "x-1"))))
		}, 1},
	} {
		dir, last := recorded(t, repeats(2)...)
		open(t, dir) // a cached summary must not stand in for the records
		if err := c.change(dir, last); err != nil {
			t.Fatal(err)
		}
		if run, got := open(t, dir); got != want || len(run.Summaries) != c.intact {
			t.Errorf("%d trials and %q, want %d and %q", len(run.Summaries), got, c.intact, want)
		}
	}
}

func TestRunThatWasKilledBetweenPartsHasAGap(t *testing.T) {
	first := repeats(1)[0]
	first.Facts.Episodes = &results.Episodes{Planned: 2, Part: 1, Left: 1}
	dir, _ := recorded(t, first)
	if _, got := open(t, dir); got != "trial x-1.2 did not finish" {
		t.Errorf("got %q", got)
	}
}

func TestUnwritableTrialIsAnalyzedInMemory(t *testing.T) {
	dir, last := recorded(t, repeats(1)...)
	if err := os.Mkdir(filepath.Join(last, results.LatencyFile), 0o755); err != nil { // this stops root too
		t.Fatal(err)
	}
	run, gaps := open(t, dir)
	if gaps != "" || len(run.Summaries) != 1 {
		t.Fatalf("%d trials, and the gaps %q", len(run.Summaries), gaps)
	}
	responses, err := run.Responses(&run.Summaries[0])
	if err != nil || responses.Due() != 100 || responses.At(50).Round(10*time.Microsecond) != time.Millisecond {
		t.Errorf("%+v, %v", responses, err)
	}
	if _, err := stored.Summarize(last); err == nil || !strings.Contains(err.Error(), results.LatencyFile) {
		t.Errorf("a command that records the trial gets %v", err)
	}
}
