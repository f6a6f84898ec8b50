package console

import (
	"bytes"
	"context"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/trial"
	"nines/cmd/nines/internal/clitest"
	"nines/internal/assembly"
	"nines/results"
)

func TestDescribeProgress(t *testing.T) {
	for want, m := range map[string]TrialStatus{
		"starting":                   {Phase: trial.Starting},
		"reading back":               {Phase: trial.Reading, At: 25 * time.Second, Counts: bench.ProgressNow{OK: 5}},
		"warm-up, 0 ok":              {Phase: trial.Measuring},
		"warm-up, 7 ok, p99 16.3 ms": {Phase: trial.Measuring, At: -1, Counts: bench.ProgressNow{OK: 7, P99: 16_300 * time.Microsecond}},
		"3 of 20 s, 7 ok, 5 failed, p99 1235 ms": {Phase: trial.Measuring, At: 3 * time.Second,
			Counts: bench.ProgressNow{OK: 7, Failed: 2, Dropped: 3, P99: 1_234_567 * time.Microsecond}},
		"episode 12 of 30, 19 s, 3 ok": {Phase: trial.Measuring, At: 19 * time.Second, Episode: 12, Counts: bench.ProgressNow{OK: 3}},
		"last responses, 1 ok":         {Phase: trial.Measuring, At: 21 * time.Second, Counts: bench.ProgressNow{OK: 1}},
	} {
		if got := describeProgress(m, 20*time.Second, 30); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestOutcome(t *testing.T) {
	nan, inf := analysis.MS(math.NaN()), analysis.MS(math.Inf(1))
	facts := results.Facts{Abandon: time.Second}
	for want, s := range map[string]analysis.Summary{
		"FAILED: it fell over": {Facts: results.Facts{Failure: "it fell over"}, Verdict: analysis.VerdictOK},
		"verdict ok, 12 op/s, p50 1.5 ms, 1 full outage (longest 1235 ms)": {Facts: facts, Verdict: analysis.VerdictOK, Throughput: 12.3,
			Response: analysis.Quantiles{P50: 1.5}, Gaps: analysis.Outages{Measured: true, Count: 1, Max: 1234.6}, Valid: true},
		"verdict illegal, 0 op/s; NOT VALID: lag, load": {Facts: facts, Verdict: analysis.VerdictIllegal, Response: analysis.Quantiles{P50: nan},
			Gates: []analysis.Gate{{Name: "lag"}, {Name: "bite", Pass: true}, {Name: "load"}}},
		"verdict ok, 0 op/s": {Facts: facts, Verdict: analysis.VerdictOK, Response: analysis.Quantiles{P50: inf}},
	} {
		if got := describeOutcome(&s); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// TestPlainLines checks the progress output when there is no terminal.
func TestPlainLines(t *testing.T) {
	s := clitest.Scenario(t, "{systems: [null], repeat: 2, duration: 20s}")
	var out bytes.Buffer
	d := NewDisplay(&out, false)
	for i, p := range assembly.Plan(s) {
		g := d.Begin(Position{Index: i + 1, Total: 2}, p)
		g.Update(TrialStatus{Phase: trial.Measuring, At: time.Second})
		d.lastProgress = d.lastProgress.Add(-progressInterval)
		g.Update(TrialStatus{Phase: trial.Measuring, At: 5 * time.Second, Counts: bench.ProgressNow{OK: 9}})
		g.Update(TrialStatus{Phase: trial.Measuring, At: 6 * time.Second}) // too soon after the previous line, so not printed
		d.lastProgress = d.lastProgress.Add(-progressInterval)
		g.Update(TrialStatus{Phase: trial.Measuring, At: 5 * time.Second, Counts: bench.ProgressNow{OK: 9}}) // unchanged, so not printed
		g.Analysing()
		g.End(&analysis.Summary{Facts: results.Facts{Failure: "no " + strings.Repeat("word ", 30)}})
	}
	d.Close()
	words := strings.Repeat("word ", 15)
	one := "[1/2] null #1: starts\n[1/2] null #1: 5 of 20 s, 9 ok\n[1/2] null #1: FAILED: no " + words[:len(words)-1]
	got := out.String()
	if !strings.HasPrefix(got, one[:80]) || !strings.Contains(got, "\n[2/2] null #2: starts\n") || !strings.Contains(got, "\n  word word") || strings.Count(got, "9 ok") != 2 {
		t.Errorf("%s", got)
	}
	out.Reset()
	d = NewDisplay(&out, true)
	d.Line("anything")
	d.Close()
	if out.Len() > 0 {
		t.Errorf("quiet, and says %q", &out)
	}
}

// The estimate of the remaining time counts down during a trial.
func TestTimeLeft(t *testing.T) {
	p := assembly.Plan(clitest.Scenario(t, "{systems: [null], repeat: 2, duration: 60s}"))[0]
	for _, c := range []struct {
		at   Position
		want string
	}{
		{Position{Index: 2, Total: 3, Remaining: 3 * time.Minute}, ", about 2m20s left"},
		{Position{Index: 1, Total: 3, Remaining: time.Minute}, ", about 20s left"},
		{Position{Index: 1, Total: 3, Remaining: 40 * time.Second}, ""}, // the estimate has been exceeded
		{Position{Index: 1, Total: 3}, ""},
		{Position{Index: 1, Total: 1, Remaining: time.Minute}, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			var out bytes.Buffer
			d := NewDisplay(&out, false)
			g := d.Begin(c.at, p)
			time.Sleep(40 * time.Second)
			g.Update(TrialStatus{Phase: trial.Measuring, At: 39 * time.Second})
			if last := out.String()[strings.Index(out.String(), "\n")+1:]; last != g.Title+": 39 of 60 s, 0 ok"+c.want+"\n" {
				t.Errorf("of %+v: %q", c.at, last)
			}
			d.Close()
		})
	}
}

// A slowWriter takes a second for each write. It has no lock, so its text is safe to read only after
// waiting for the writer.
type slowWriter struct{ text string }

func (s *slowWriter) Write(b []byte) (int, error) {
	time.Sleep(time.Second)
	s.text += string(b)
	return len(b), nil
}

// The interrupt notice is complete when the run ends, and a later interrupt prints nothing.
func TestOnInterrupt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const said = "interrupted: stopping the trial; press Ctrl-C again to exit at once\n"
		for interrupted, want := range map[bool]string{false: "", true: said} {
			ctx, cancel := context.WithCancel(t.Context())
			out := &slowWriter{}
			end := AnnounceInterrupt(ctx, &Display{out: out, width: 100})
			if interrupted {
				cancel()
			}
			end()
			if out.text != want { // the notice must be complete as soon as end returns
				t.Errorf("interrupted: %t, said %q, want %q", interrupted, out.text, want)
			}
			cancel()
			synctest.Wait()
			time.Sleep(2 * time.Second) // long enough for a late write to finish
			if out.text != want {
				t.Errorf("interrupted: %t, said %q after the end", interrupted, out.text)
			}
		}
	})
}
