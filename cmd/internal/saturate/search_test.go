package saturate

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/analysis"
	"nines/analysis/rounds"
	"nines/analysis/saturation"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/runner"
	"nines/internal/redact"
	"nines/results"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// queue models a system as an M/M/1 queue with service rate mu per second. A closed loop of n sessions
// reaches n/(n+3) of that rate.
func queue(mu float64) func(p assembly.Trial) analysis.Summary {
	return func(p assembly.Trial) analysis.Summary {
		s := analysis.Summary{Valid: true, Verdict: analysis.VerdictOK, BinMS: 100}
		l := p.Scenario.Load
		s.Facts = results.Facts{
			Trial: p.Name, System: p.Label, Variant: p.Variant, Repeat: p.Repeat, Arrivals: string(l.Arrivals), Rate: l.Rate,
			Duration: p.Scenario.Duration, Deadline: l.Deadline, Abandon: l.Abandon,
		}
		if n := float64(l.Sessions); n > 0 {
			s.Throughput = mu * n / (n + 3)
			return s
		}
		s.Throughput = min(mu, l.Rate)
		s.Response.P50, s.Response.P99 = analysis.MS(math.Inf(1)), analysis.MS(math.Inf(1))
		if l.Rate < mu {
			s.Response.P50, s.Response.P99 = analysis.MS(1000*math.Ln2/(mu-l.Rate)), analysis.MS(1000*math.Log(100)/(mu-l.Rate))
		}
		for range 30 {
			s.Timeline = append(s.Timeline, analysis.Bin{Due: uint32(l.Rate / 10), Done: uint32(s.Throughput / 10)})
		}
		return s
	}
}

// newSearch returns a search whose trials are simulated by try.
func newSearch(t *testing.T, try func(assembly.Trial) (analysis.Summary, error), fields string) (*Search, *results.Run, *bytes.Buffer) {
	t.Helper()
	h, said := searchOf(t, "{name: saturate, systems: [single, null], probes: {rate: 0}, "+cmp.Or(fields, "warmup: 1s, duration: 3s, load: {abandon: 1s}")+"}")
	simulate(h, try)
	return h, h.Run, said
}

func simulate(h *Search, try func(assembly.Trial) (analysis.Summary, error)) {
	h.try = func(_ context.Context, _ string, p assembly.Trial, _ *console.TrialProgress) (analysis.Summary, error) {
		return try(p)
	}
}

// searchOf begins the search of a scenario, and also returns its progress lines.
func searchOf(t *testing.T, text string) (*Search, *bytes.Buffer) {
	t.Helper()
	s := clitest.Scenario(t, text)
	p := results.Search{SLO: s.Load.Deadline, Step: 0.05, Trials: 12, TimeLimit: 2 * time.Minute, MinRate: 167, MaxRate: 200_000, MaxSessions: 512}
	command := []string{"nines", "saturate", "saturate", "--systems", "single,null"}
	var said bytes.Buffer
	out := filepath.Join(t.TempDir(), "run")
	h, err := BeginSearch(t.Context(), out, runner.Plan{Scenario: s, Command: command}, p, nil, console.NewDisplay(&said, false))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(h.Release)
	said.Reset()
	return h, &said
}

func runSearch(ctx context.Context, h *Search) error {
	h.err = nil
	Interleave(ctx, h.show, h)
	return h.err
}

// TestSearch runs a complete search for two systems, and checks the report.
func TestSearch(t *testing.T) {
	clitest.Slow(t)
	order := ""
	h, run, said := newSearch(t, func(p assembly.Trial) (analysis.Summary, error) {
		order += p.System.Name[:1]
		return queue(map[string]float64{"single": 2000, "null": 7000}[p.System.Name])(p), nil
	}, "")
	synctest.Test(t, func(t *testing.T) { // no time passes, so the lines have no estimates
		if err := runSearch(t.Context(), h); err != nil {
			t.Fatal(err)
		}
	})
	if !strings.HasPrefix(order, "snnsnssnsnnsnssn") {
		t.Errorf("the order of the trials is %s", order)
	}
	messages := golden.Open(t)
	messages.Check(t, "progress", said.String())
	var out bytes.Buffer
	if err := resultdir.Conclude(t.Context(), console.Terminal{In: strings.NewReader(""), Out: &out, Err: io.Discard}, console.Mode{}, run, h.all, nil); err != nil {
		t.Error(err)
	}
	r := saturation.Of(h.all, h.params)
	for i, mu := range []float64{2000, 7000} {
		knee := mu - math.Log(100)/0.1 // the rate at which an M/M/1 queue has a p99 of 100 ms
		if k := r.Systems[i].Knee; k.State != saturation.Confirmed || k.Rate > knee || k.Low > knee || k.High <= knee {
			t.Errorf("%+v, want %g", k, knee)
		}
	}
	if c := r.Comparison; c.Rounds != rounds.Usual || c.Baseline != nil || math.Abs(c.Systems[1].Ratio.Value-3.5) > 1e-9 {
		t.Errorf("the comparison is %+v", c)
	}
	single := r.Systems[0].Knee
	rate := fmt.Sprintf("%.0f", single.Rate)
	for file, want := range map[string]string{
		results.KneeFile:   fmt.Sprintf("\nknee: {single: %s, \"null\": %.0f}\n", rate, r.Systems[1].Knee.Rate),
		results.FoundFile:  `"state": "confirmed"`,
		results.ReportFile: rate,
		results.TablesFile: rate,
		filepath.Join(results.ChartsDir, "saturation.svg"):          "100 ms",
		filepath.Join(results.ChartsDir, "latency-percentiles.svg"): "null,rate=",
	} {
		if text, err := os.ReadFile(run.Path(file)); err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s: %v, or it has not %q", file, err, want)
		}
	}
	if row := fmt.Sprintf(`single +%s ops/s \(%.0f to %.0f\) `, rate, single.Low, single.High); !regexp.MustCompile(row).Match(out.Bytes()) {
		t.Errorf("no %q in\n%s", row, &out)
	}
	messages.Check(t, "summary", out.String())
}

// An interrupted search keeps its results and reports its progress.
func TestSearchInterrupted(t *testing.T) {
	n := 0
	h, run, _ := newSearch(t, func(p assembly.Trial) (analysis.Summary, error) {
		if n++; n > 5 {
			return analysis.Summary{}, exit.ErrInterrupted
		}
		return queue(2000)(p), nil
	}, "")
	messages := golden.Open(t)
	err := runSearch(t.Context(), h)
	if !errors.Is(err, exit.ErrInterrupted) || len(h.all) != 5 || !strings.Contains(err.Error(), "single,sessions=8-1") {
		t.Errorf("error %v after %d trials", err, len(h.all))
	}
	var out bytes.Buffer
	terminal := console.Terminal{In: strings.NewReader(""), Out: &out, Err: io.Discard}
	for name, err := range map[string]error{
		"with trials":    resultdir.Conclude(t.Context(), terminal, console.Mode{}, run, h.all, err),
		"without trials": resultdir.Conclude(t.Context(), terminal, console.Mode{}, run, nil, exit.ErrInterrupted),
	} {
		// A search cannot be resumed, so the error must suggest starting again.
		var errs strings.Builder
		code := exit.Report(err, &errs)
		if text := errs.String(); code != exit.Interrupted || strings.Contains(text, "--resume") || !strings.Contains(text, "nines saturate saturate --systems single,null") {
			t.Errorf("%s: exit code %d: %s", name, code, text)
		}
		messages.Error(t, name, err)
	}
	if k := h.Systems[0].Found.Knee; k.State != saturation.Unfinished {
		t.Errorf("the knee is %+v", k)
	}
	messages.Check(t, "summary", out.String())
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err = runSearch(ctx, h); !errors.Is(err, exit.ErrInterrupted) {
		t.Errorf("error %v", err)
	}
	messages.Error(t, "between trials", err)
}

// Check the exit codes for a consistency violation and for a knee that was not found.
func TestVerdictOfSearch(t *testing.T) {
	clitest.Slow(t)
	for want, spoil := range map[int]func(*analysis.Summary){
		exit.Violation: func(s *analysis.Summary) { s.Verdict = analysis.VerdictIllegal },
		exit.Invalid:   func(s *analysis.Summary) { s.Response.P99 = 1e6 },
	} {
		h, run, _ := newSearch(t, func(p assembly.Trial) (analysis.Summary, error) {
			s := queue(2000)(p)
			if s.Facts.Rate > 0 {
				spoil(&s)
			}
			return s, nil
		}, "")
		if err := runSearch(t.Context(), h); err != nil {
			t.Fatal(err)
		}
		if code := exit.Status(0); !errors.As(exit.OfRun(run, h.all), &code) || int(code) != want {
			t.Errorf("exit code %d, want %d", code, want)
		}
	}
}

// TestAddedTrial runs a trial as the child process of a search does, from its entry in the manifest.
func TestAddedTrial(t *testing.T) {
	t.Parallel()
	h, run, _ := newSearch(t, nil, "duration: 1s, warmup: 0s, workload: {keys: 10}, load: {abandon: 300ms}")
	for _, c := range []struct {
		point    results.Variable
		arrivals string
		rate     float64
	}{
		{results.Variable{Name: "sessions", Value: "2"}, "closed", 0},
		{results.Variable{Name: "rate", Value: "70.5"}, "poisson", 70.5},
	} {
		e := h.entry("null", c.point)
		if err := run.Add(e); err != nil {
			t.Fatal(err)
		}
		p, err := resultdir.Recall(run, e.Trial, new(redact.Secrets))
		if err != nil {
			t.Fatal(err)
		}
		l := p.Scenario.Load
		if want := bench.MaxInFlight(c.rate, 300*time.Millisecond); l.Rate > 0 && l.MaxInFlight != want {
			t.Errorf("%s: %d in flight, want %d, which follow from the rate", e.Trial, l.MaxInFlight, want)
		}
		x, err := assembly.Specify(p)
		if err != nil {
			t.Fatal(err)
		}
		f := x.Facts()
		if f.Arrivals != c.arrivals || f.Rate != c.rate || f.Trial != "null,"+c.point.Name+"="+c.point.Value+"-1" ||
			f.Adapter != "null" || !reflect.DeepEqual(f.Variant, []results.Variable{c.point}) {
			t.Errorf("%+v", f)
		}
	}
	if testing.Short() {
		t.Skip("the rest is too slow for -short: runs a trial")
	}
	const name = "null,sessions=2-1"
	p, err := resultdir.Recall(run, name, new(redact.Secrets))
	if err != nil {
		t.Fatal(err)
	}
	sum, err := h.RunAlone(t.Context(), run.Dir(), p, h.show.Begin(console.Position{Index: 1, Total: 1}, p))
	if err != nil || sum.Throughput == 0 || sum.Facts.Arrivals != "closed" {
		t.Errorf("%v: %+v", err, sum.Facts)
	}
	if _, err := resultdir.Recall(run, "null-1", new(redact.Secrets)); err != nil { // a trial from the scenario's own plan
		t.Error(err)
	}
	if _, err := resultdir.Recall(run, "null,rate=1-1", new(redact.Secrets)); err == nil {
		t.Error("found a trial that there is not")
	}
}

// A closed-loop scenario becomes open-loop, and other scenarios keep their arrival process.
func TestPointSets(t *testing.T) {
	point := results.Variable{Name: "rate", Value: "5"}
	for from, want := range map[scenario.Arrivals]string{scenario.Closed: "poisson", scenario.Constant: "constant"} {
		s := &scenario.Scenario{Load: scenario.Load{Arrivals: from}}
		if got := pointSets(s, point)[0]; got.Value != want {
			t.Errorf("from %s: %v", from, got)
		}
	}
	s := &scenario.Scenario{Load: scenario.Load{Agents: 4}}
	for sessions, want := range map[string]bool{"2": true, "4": false} {
		got := pointSets(s, results.Variable{Name: "sessions", Value: sessions})
		if slices.Contains(got, results.Variable{Name: "load.agents", Value: sessions}) != want {
			t.Errorf("%s sessions of 4 agents: %v", sessions, got)
		}
	}
}

func TestOnlyInProcessRoundsShortenTheWarmup(t *testing.T) {
	for systems, inRounds := range map[string]bool{"[paxos, raft]": true, "[etcd]": false} {
		s := clitest.Scenario(t, "{warmup: 1s, systems: "+systems+"}")
		for name, want := range map[string]bool{rounds.Variable: inRounds, rounds.BaselineVariable: inRounds, saturation.Rate: false} {
			got := pointSets(s, results.Variable{Name: name, Value: "512"})
			if slices.Contains(got, results.Variable{Name: "warmup", Value: "500ms"}) != want {
				t.Errorf("%s of %s: %v", name, systems, got)
			}
		}
	}
}

// TestSearchDropsKnees checks that the trial of a search does not scale its rate by a known knee.
func TestSearchDropsKnees(t *testing.T) {
	s := clitest.Scenario(t, "{systems: [null], load: {rate: 60% of knee, knee: {\"null\": 2000}}}")
	text, err := s.YAML()
	if err != nil {
		t.Fatal(err)
	}
	for _, point := range []results.Variable{{Name: "rate", Value: "500"}, {Name: "sessions", Value: "4"}} {
		h := &Search{scenario: s}
		if p, err := resultdir.AddedTrial(string(text), h.entry("null", point)); err != nil || len(p.Scenario.Load.Knee) > 0 {
			t.Errorf("%v: %v", point, err)
		}
	}
}
