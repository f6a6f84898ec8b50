package console

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/run/protocols"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/results"
	"nines/testbed/support/golden"
)

// wantValues checks that a line shows the values that were computed for it.
func wantValues(t *testing.T, line string, values ...string) {
	t.Helper()
	for _, value := range values {
		if !strings.Contains(line, value) {
			t.Errorf("%q lacks %q", line, value)
		}
	}
}

func TestDescribeProgress(t *testing.T) {
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		status TrialStatus
		values []string
	}{
		"starting":      {TrialStatus{Phase: trial.Starting}, []string{string(trial.Starting)}},
		"reading":       {TrialStatus{Phase: trial.Reading, At: 25 * time.Second, Counts: bench.ProgressNow{OK: 5}}, []string{string(trial.Reading)}},
		"no time known": {TrialStatus{Phase: trial.Measuring}, nil},
		"warm-up": {
			TrialStatus{Phase: trial.Measuring, At: -1, Counts: bench.ProgressNow{OK: 7, P99: 16_300 * time.Microsecond}},
			[]string{"7", "16.3"},
		},
		"failures": {
			TrialStatus{Phase: trial.Measuring, At: 3 * time.Second, Counts: bench.ProgressNow{OK: 7, Failed: 2, Dropped: 3, P99: 1_234_567 * time.Microsecond}},
			[]string{"20", "7", " 5 ", "1235"},
		},
		"episode":       {TrialStatus{Phase: trial.Measuring, At: 19 * time.Second, Episode: 12, Counts: bench.ProgressNow{OK: 3}}, []string{"12", "30", "19"}},
		"after the end": {TrialStatus{Phase: trial.Measuring, At: 21 * time.Second, Counts: bench.ProgressNow{OK: 1}}, nil},
	} {
		line := describeProgress(c.status, 20*time.Second, 30)
		wantValues(t, line, c.values...)
		messages.Check(t, name, line)
	}
}

func TestOutcome(t *testing.T) {
	messages := golden.Open(t)
	nan, inf := analysis.MS(math.NaN()), analysis.MS(math.Inf(1))
	facts := results.Facts{Abandon: time.Second}
	for name, c := range map[string]struct {
		summary analysis.Summary
		values  []string
	}{
		"failed": {analysis.Summary{Facts: results.Facts{Failure: "it fell over"}, Verdict: analysis.VerdictOK}, []string{"it fell over"}},
		"outage": {
			analysis.Summary{Facts: facts, Verdict: analysis.VerdictOK, Throughput: 12.3, Valid: true,
				Response: analysis.Quantiles{P50: 1.5}, Gaps: analysis.Outages{Measured: true, Count: 1, Max: 1234.6}},
			[]string{"ok", "12 ", "1.5", "1235"},
		},
		"only writes fail": {
			analysis.Summary{Facts: facts, Verdict: analysis.VerdictOK, Response: analysis.Quantiles{P50: nan},
				Gaps: analysis.Outages{Measured: true, Count: 1, Total: 500, Max: 500},
				ByKind: []analysis.KindOut{
					{Kind: "read", Gaps: analysis.Outages{Measured: true, Count: 1, Total: 600, Max: 600, Threshold: 400}},
					{Kind: "write", Gaps: analysis.Outages{Measured: true, Count: 1, Total: 7000, Max: 7000, Threshold: 400}},
				}},
			[]string{"500", "write", "7000"},
		},
		"invalid": {
			analysis.Summary{Facts: facts, Verdict: analysis.VerdictIllegal, Response: analysis.Quantiles{P50: nan},
				Gates: []analysis.Gate{{Name: "lag"}, {Name: "bite", Pass: true}, {Name: "load"}}},
			[]string{"illegal", "lag, load"},
		},
		"no response": {analysis.Summary{Facts: facts, Verdict: analysis.VerdictOK, Response: analysis.Quantiles{P50: inf}}, []string{"ok"}},
	} {
		line := describeOutcome(&c.summary)
		wantValues(t, line, c.values...)
		if measured := name == "outage"; strings.Contains(line, "p50") != measured {
			t.Errorf("%s: %q, want a p50 only if it is a number", name, line)
		}
		messages.Check(t, name, line)
	}
}

// trialsOf returns the trials of a scenario of in-process systems.
func trialsOf(t *testing.T, text string) []setup.Trial {
	t.Helper()
	s, err := scenario.Parse("test.yaml", []byte(text), protocols.All().Catalog())
	if err != nil {
		t.Fatal(err)
	}
	return setup.List(s)
}

// TestPlainLines checks the progress output when there is no terminal.
func TestPlainLines(t *testing.T) {
	trials := trialsOf(t, "{systems: [null], repeat: 2, duration: 20s}")
	var out bytes.Buffer
	d := NewDisplay(&out, false)
	for i, p := range trials {
		p.Part = i + 1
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
	got := out.String()
	if strings.Count(got, "[1/2] null #1") != 3 || strings.Count(got, "[2/2] null #2") != 3 || !strings.Contains(got, "\n  word word") {
		t.Errorf("want three lines for each trial, of which the last is wrapped:\n%s", got)
	}
	golden.Open(t).Check(t, "lines", got)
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
	p := trialsOf(t, "{systems: [null], repeat: 2, duration: 60s}")[0]
	messages := golden.Open(t)
	for _, c := range []struct {
		at   Position
		want string
	}{
		{Position{Index: 2, Total: 3, Remaining: 3 * time.Minute}, " 2m20s"},
		{Position{Index: 1, Total: 3, Remaining: time.Minute}, " 20s"},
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
			_, last, _ := strings.Cut(out.String(), "\n")
			if left := g.remaining(); (left == "") != (c.want == "") || !strings.Contains(left, c.want) || !strings.HasSuffix(last, left+"\n") {
				t.Errorf("of %+v: %q", c.at, last)
			}
			messages.Check(t, fmt.Sprintf("trial %d of %d with %v", c.at.Index, c.at.Total, c.at.Remaining), last)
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
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		for _, interrupted := range []bool{false, true} {
			ctx, cancel := context.WithCancel(t.Context())
			out := &slowWriter{}
			end := AnnounceInterrupt(ctx, &Display{out: out, width: 100})
			if interrupted {
				cancel()
			}
			end()
			said := out.text // the notice must be complete as soon as end returns
			if (said != "") != interrupted {
				t.Errorf("interrupted: %t, said %q", interrupted, said)
			}
			messages.Check(t, fmt.Sprint("interrupted: ", interrupted), said)
			cancel()
			synctest.Wait()
			time.Sleep(2 * time.Second) // long enough for a late write to finish
			if out.text != said {
				t.Errorf("interrupted: %t, said %q after the end", interrupted, out.text)
			}
		}
	})
}
