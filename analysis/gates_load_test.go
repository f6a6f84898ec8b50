package analysis

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/validity"
	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

// gateOf returns the validity check with the given name.
func gateOf(t *testing.T, gates []Gate, name string) Gate {
	t.Helper()
	for _, g := range gates {
		if g.Name == name {
			return g
		}
	}
	t.Fatalf("no gate %q in %+v", name, gates)
	return Gate{}
}

const (
	passes = "passes"
	warns  = "warns"
	fails  = "fails"
)

// wants checks whether a gate passes, warns or fails.
func wants(t *testing.T, what string, g Gate, want string) {
	t.Helper()
	got := passes
	if g.Warn {
		got = warns
	}
	if !g.Pass {
		got = fails
	}
	if got != want || g.Pass && g.Warn != (g.Do != "") || !g.Pass && g.Do == "" {
		t.Errorf("%s: %+v %s, want that it %s", what, g, got, want)
	}
}

var numberPattern = regexp.MustCompile(`\d+(\.\d+)?`)

// wantNumbers checks that a message has the given numbers, however it is worded.
func wantNumbers(t *testing.T, message string, numbers ...string) {
	t.Helper()
	found := numberPattern.FindAllString(message, -1)
	for _, n := range numbers {
		if !slices.Contains(found, n) {
			t.Errorf("%s is missing from %q", n, message)
		}
	}
}

// used returns a 10 s trial on two cores, with a 100 ms deadline and the given resource usage.
func used(u results.Usage) Input {
	in := uncheckedTrial()
	in.Facts.Usage = &u
	return in
}

func TestUsageGates(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name, gate string
		u          results.Usage
		want       string
	}{
		{"half of the time", "generator CPU", results.Usage{Cores: 2, Generator: 5 * time.Second}, passes},
		{"80 %", "generator CPU", results.Usage{Cores: 2, Generator: 8 * time.Second}, passes},
		{"81 %", "generator CPU", results.Usage{Cores: 2, Generator: 8100 * msec}, fails},
		{"a tenth of the deadline", "GC pauses", results.Usage{Pauses: 4, PauseMax: 10 * msec}, passes},
		{"more", "GC pauses", results.Usage{Pauses: 4, PauseMax: 11 * msec}, fails},
		{"quiet", "machine noise", results.Usage{Machine: &results.Noise{Cores: 2}}, passes},
		{"at the bounds", "machine noise", results.Usage{Machine: &results.Noise{Cores: 2, Stalled: 2500 * msec, Steal: 400 * msec, Others: 2 * time.Second}}, passes},
		{"waiting", "machine noise", results.Usage{Machine: &results.Noise{Cores: 2, Stalled: 2501 * msec}}, warns},
		{"stolen", "machine noise", results.Usage{Machine: &results.Noise{Cores: 2, Steal: 401 * msec}}, warns},
		{"others", "machine noise", results.Usage{Machine: &results.Noise{Cores: 2, Others: 2001 * msec}}, warns},
		{"others on more cores", "machine noise", results.Usage{Machine: &results.Noise{Cores: 4, Others: 2001 * msec}}, passes},
	} {
		s := Analyze(used(c.u), Options{})
		wants(t, c.name, gateOf(t, s.Gates, c.gate), c.want)
		if s.Valid != (c.want != fails) {
			t.Errorf("%s: valid %v", c.name, s.Valid)
		}
	}
	// Noise fails the trial only if the load generator was late.
	in := used(results.Usage{Machine: &results.Noise{Cores: 2, Others: 5 * time.Second}})
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Class == bench.Main {
			s.Sent += 11 * msec
			s.Done += 11 * msec
		}
	}
	g := gateOf(t, Analyze(in, Options{}).Gates, "machine noise")
	wants(t, "late", g, fails)
	wantNumbers(t, g.Saw, "25.0")
	messages.Check(t, "late", g.Saw)
	if g.Do != validity.relieveMachine {
		t.Errorf("the remedy is %q", g.Do)
	}
	if g := gateOf(t, Analyze(sharing(in), Options{}).Gates, "machine noise"); !strings.Contains(g.Do, "--jobs") {
		t.Errorf("the remedy for a shared trial is %q", g.Do)
	}
}

// TestUsageUnknown covers older files without resource usage, and virtual time.
func TestUsageUnknown(t *testing.T) {
	in := uncheckedTrial()
	in.Facts.Virtual = true
	for name, in := range map[string]Input{"not measured": uncheckedTrial(), "virtual": in} {
		for _, g := range Analyze(in, Options{}).Gates {
			if g.Name == "generator CPU" || g.Name == "GC pauses" || g.Name == "machine noise" {
				t.Errorf("%s: %+v", name, g)
			}
		}
	}
}

// The check of dropped requests covers the 5000 operations that are due before the fault at 5 s.
func TestSentGate(t *testing.T) {
	for _, c := range []struct {
		name         string
		before, then int
		want         string
	}{{"all sent", 0, 0, passes}, {"dropped in the fault", 0, 500, warns}, {"one in a hundred", 50, 0, warns}, {"one more", 51, 0, fails}} {
		in := uncheckedTrial()
		for i := range in.Samples {
			s := &in.Samples[i]
			n := &c.before
			if s.Due >= 5*time.Second {
				n = &c.then
			}
			if s.Class == bench.Main && s.Due >= 0 && *n > 0 {
				s.Outcome, s.Sent, s.Done = bench.Dropped, bench.Never, bench.Never
				*n--
			}
		}
		tr := newTrial(in)
		s := Summary{Counts: tr.counts()}
		g, _ := tr.sent(&s)
		wants(t, c.name, g, c.want)
	}
	tr := newTrial(Input{Facts: facts(time.Second)})
	g, _ := tr.sent(&Summary{})
	wants(t, "nothing", g, passes)
}

func TestLagAgainstResponse(t *testing.T) {
	for _, c := range []struct {
		lag, response MS
		want          string
	}{{1, 2, passes}, {1.1, 2, warns}, {number.NaN(), 2, passes}, {1, number.Inf(), passes}, {1, number.NaN(), passes}} {
		g, _ := validity.lagging(&Summary{Lag: Quantiles{P99: c.lag}, Response: Quantiles{P99: c.response}}, nil)
		wants(t, "lag", g, c.want)
	}
}

// There are 20,000 arrivals in 10 s, or 20 per 10 ms bin. Delaying each send to the next multiple of 50
// ms puts about 100 in every fifth bin and none in the others, which is far too bursty.
func TestArrivalsGate(t *testing.T) {
	sent := func(arrivals string, dues []time.Duration, hold time.Duration) Input {
		in := Input{Facts: facts(10 * time.Second)}
		in.Facts.Arrivals = arrivals
		for _, due := range dues {
			at := due
			if hold > 0 {
				at = (due + hold - 1) / hold * hold
			}
			in.Samples = append(in.Samples, bench.Sample{Due: due, Sent: at, Done: at + msec, Class: bench.Main, Outcome: bench.OK})
		}
		return in
	}
	random, even := poisson(2000, 9, 10*time.Second), every(500*time.Microsecond, 0, 10*time.Second)
	r := rand.New(rand.NewPCG(1, 1))
	var paired []time.Duration // arrivals in pairs, which doubles the variance
	for at := 0.0; at < 10; at += r.ExpFloat64() / 1000 {
		paired = append(paired, time.Duration(at*1e9), time.Duration(at*1e9))
	}
	for _, c := range []struct {
		name, arrivals string
		dues           []time.Duration
		hold           time.Duration
		want           string
	}{
		{"poisson", "poisson", random, 0, passes},
		{"poisson in bursts", "poisson", random, 50 * msec, warns},
		{"pairs are not poisson", "poisson", paired, 0, fails},
		{"constant is not poisson", "poisson", even, 0, fails},
		{"constant", "constant", even, 0, passes},
		{"constant in bursts", "constant", even, 50 * msec, warns},
		{"poisson is not constant", "constant", random, 0, fails},
	} {
		g, _, ok := newTrial(sent(c.arrivals, c.dues, c.hold)).arrivals(true, nil)
		if !ok {
			t.Errorf("%s: no gate", c.name)
		}
		wants(t, c.name, g, c.want)
		if c.want == warns { // bursts fail the check if the send lag is also too high
			g, _, _ := newTrial(sent(c.arrivals, c.dues, c.hold)).arrivals(false, nil)
			wants(t, c.name+", late", g, fails)
		}
	}
	dropped := sent("poisson", random, 0) // requests are dropped for 1 s, which is not an error of the arrival process
	for i := range dropped.Samples {
		if s := &dropped.Samples[i]; s.Due >= 5*time.Second && s.Due < 6*time.Second {
			s.Outcome, s.Sent, s.Done = bench.Dropped, bench.Never, bench.Never
		}
	}
	g, _, _ := newTrial(dropped).arrivals(true, nil)
	wants(t, "dropped", g, warns)
	for name, in := range map[string]Input{
		"closed":  sent(record.ClosedLoop, even, 0),
		"nothing": sent("poisson", nil, 0),
		"few":     sent("poisson", random[:20], 0),
	} {
		if g, _, ok := newTrial(in).arrivals(true, nil); ok {
			t.Errorf("%s: %+v, want no gate", name, g)
		}
	}
}

// Arrivals are compared with the intended rate at each time. A different shape or level fails the check.
func TestProfileGate(t *testing.T) {
	const end = 10 * time.Second
	ramp := bench.Profile{Rate: 500, Ramp: &bench.Ramp{To: 3500, Over: end}}
	burst := bench.Profile{Rate: 1000, Burst: &bench.Burst{Times: 6, Every: time.Second, For: 200 * msec}}
	made := func(p bench.Profile, even bool) (dues []time.Duration) {
		next := bench.PoissonProfile(p, 0, end, rand.New(rand.NewPCG(1, 1)))
		if even {
			next = bench.ConstantProfile(p, 0, end)
		}
		for due, ok := next(); ok; due, ok = next() {
			dues = append(dues, due)
		}
		return dues
	}
	for _, c := range []struct {
		name     string
		meant    bench.Profile
		arrivals string
		dues     []time.Duration
		want     string
	}{
		{"ramp", ramp, "poisson", made(ramp, false), passes},
		{"even ramp", ramp, "constant", made(ramp, true), passes},
		{"burst", burst, "poisson", made(burst, false), passes},
		{"even burst", burst, "constant", made(burst, true), passes},
		{"steady instead of a ramp", ramp, "poisson", made(bench.Profile{Rate: 2000}, false), fails},
		{"ramp instead of bursts", burst, "poisson", made(ramp, false), fails},
		{"even instead of random", ramp, "poisson", made(ramp, true), fails},
		{"the right course, a tenth too fast", ramp, "poisson", made(bench.Profile{Rate: 550, Ramp: &bench.Ramp{To: 3850, Over: end}}, false), fails},
		{"the right course, a thousandth too slow", ramp, "constant", made(bench.Profile{Rate: 499.5, Ramp: &bench.Ramp{To: 3496.5, Over: end}}, true), fails},
	} {
		in := Input{Facts: facts(end)}
		in.Facts.Arrivals, in.Facts.Profile = c.arrivals, &c.meant
		for _, due := range c.dues {
			in.Samples = append(in.Samples, bench.Sample{Due: due, Sent: due, Done: due + msec, Class: bench.Main, Outcome: bench.OK})
		}
		g, _, ok := newTrial(in).arrivals(true, nil)
		if !ok {
			t.Errorf("%s: no gate", c.name)
		}
		wants(t, c.name, g, c.want)
		in.Facts.MinOutage = 100 * msec // a watch, which skips probes while the service is slow
		if g, _, ok := newTrial(in).arrivals(true, nil); ok && !g.Pass {
			t.Errorf("%s fails a watch: %s", c.name, g.Saw)
		}
	}
}

// The second fault starts half a second after an outage and gets a warning. The third starts more than a
// second after it and does not.
func TestHealthBefore(t *testing.T) {
	in := uncheckedTrial()
	fault := func(at time.Duration) bench.Interval {
		return bench.Interval{Fault: "f", Start: at, HealFrom: at + 100*msec, End: at + 100*msec, Evidence: "e"}
	}
	in.Faults = []bench.Interval{fault(4 * time.Second), fault(5500 * msec), fault(6200 * msec), fault(11 * time.Second)}
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Class == bench.Main && s.Due >= 4900*msec && s.Due < 5*time.Second {
			s.Outcome = bench.Unknown
		}
	}
	gates := Analyze(in, Options{}).Gates
	wants(t, "second", gateOf(t, gates, "health before fault 2"), warns)
	wants(t, "third", gateOf(t, gates, "health before fault 3"), passes)
	wants(t, "beyond the end", gateOf(t, gates, "health before fault 4"), passes)
	for staged, want := range map[time.Duration]string{4900 * msec: passes, 5100 * msec: warns} {
		in.Faults[1].Staged = staged
		wants(t, fmt.Sprintf("stage faults from %v", staged), gateOf(t, Analyze(in, Options{}).Gates, "health before fault 2"), want)
	}
	// The 20 of 1000 operations in flight at the third fault belong to that fault. Those that ended
	// before it do not.
	for done, want := range map[time.Duration]string{6300 * msec: passes, 6199 * msec: warns} {
		for i := range in.Samples {
			if s := &in.Samples[i]; s.Class == bench.Main && s.Due >= 6180*msec && s.Due < 6200*msec {
				s.Outcome, s.Done = bench.Unknown, done
			}
		}
		wants(t, fmt.Sprintf("some end at %v", done), gateOf(t, Analyze(in, Options{}).Gates, "health before fault 3"), want)
	}
}

// All requests succeed, but a node has not caught up from the previous fault, so the episode reflects
// both. There is no warning if the previous fault is still active.
func TestBehindBeforeFault(t *testing.T) {
	for _, c := range []struct {
		end  time.Duration // when the first fault ends
		want string
		n    int
	}{{5 * time.Second, warns, 1}, {7 * time.Second, passes, 0}} {
		in := uncheckedTrial()
		in.Faults = []bench.Interval{
			{Fault: "f", Start: 3 * time.Second, HealFrom: c.end, End: c.end, Evidence: "e"},
			{Fault: "f", Start: 6 * time.Second, HealFrom: 8 * time.Second, End: 8 * time.Second, Evidence: "e", Behind: []string{"n2"}},
		}
		s := Analyze(in, Options{})
		wants(t, fmt.Sprintf("the first one ends at %v", c.end), gateOf(t, s.Gates, HealthGate(1)), c.want)
		if got := s.Episodes[1].Behind; len(got) != c.n {
			t.Errorf("the first one ends at %v: %v behind", c.end, got)
		}
	}
}

// All sessions of a closed loop are blocked from 4 s on, so no request is due in the second before the
// fault at 6 s. The health check then uses that second's probes, 100 for each of two nodes.
func TestHealthBeforeWithoutRequests(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name string
		bad  func(*bench.Sample) bool // selects the failed probes in that second
		none bool                     // no probes at all
		good string                   // probes that succeeded
		sent string
		want string
	}{
		{name: "no probes", none: true, good: "0", sent: "0", want: warns},
		{name: "service is away", bad: func(*bench.Sample) bool { return true }, good: "0", sent: "200", want: warns},
		{name: "service is back", bad: func(*bench.Sample) bool { return false }, good: "200", sent: "200", want: passes},
		{name: "one in a hundred bad", bad: func(s *bench.Sample) bool { return s.Node == 0 && s.Due < 5020*msec }, good: "198", sent: "200", want: passes},
		{name: "and one more bad", bad: func(s *bench.Sample) bool { return s.Node == 0 && s.Due < 5030*msec }, good: "197", sent: "200", want: warns},
	} {
		in := offered(every(msec, 0, 4*time.Second))
		in.Facts.Arrivals = record.ClosedLoop
		in.Faults = append(in.Faults, bench.Interval{Fault: "g", Start: 6 * time.Second, HealFrom: 7 * time.Second, End: 7 * time.Second, Evidence: "e"})
		in.Faults[0].HealFrom, in.Faults[0].End = 5*time.Second, 5*time.Second
		for _, s := range probed(2, 10*time.Second, msec).Samples {
			if s.Class != bench.Probe || c.none {
				continue
			}
			if s.Due >= 5*time.Second && s.Due < 6*time.Second && c.bad(&s) {
				s.Outcome = bench.Unknown
			}
			in.Samples = append(in.Samples, s)
		}
		tr := newTrial(in)
		list := tr.checklist(&Summary{Episodes: make([]Episode, len(in.Faults))})
		tr.checkHealthBefore(list)
		gates := list.summary.Gates
		if len(gates) != 1 {
			t.Fatalf("%s: %+v, want one check", c.name, gates)
		}
		wantNumbers(t, gates[0].Saw, c.good, c.sent)
		messages.Check(t, c.name, gates[0].Saw)
		wants(t, c.name, gates[0], c.want)
	}
}
