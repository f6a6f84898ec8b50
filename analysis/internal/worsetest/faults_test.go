package worsetest

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/results"
	"nines/results/measure/quorum"
)

// A failover describes a generated trial of three nodes with one fault.
type failover struct {
	kind   string
	args   string // by default the target any
	nodes  []string
	length time.Duration // the fault's for
	hold   time.Duration
	quorum quorum.Rule

	shutdown time.Duration // how long the injection takes, during which the service works
	outage   time.Duration // from the end of the injection
	restart  time.Duration // how long healing takes
	only     []bench.Kind  // if set, the other requests are served throughout
}

func (f failover) summary() analysis.Summary {
	const start, length, probePeriod = 2 * time.Second, 12 * time.Second, 20 * time.Millisecond
	injected := start + f.shutdown
	healed := injected + f.length
	if f.hold > 0 {
		healed = min(healed, injected+f.outage+f.hold)
	}
	in := analysis.Input{
		Facts: results.Facts{
			Trial: "s-1", System: "s", Nodes: []string{"n1", "n2", "n3"}, Arrivals: "constant", Rate: 50,
			Duration: length, Deadline: 100 * time.Millisecond, Abandon: length, Probe: probePeriod,
			Guarantees: results.Guarantees{Reads: "none", Survives: results.DurableNever},
		},
		Faults: []bench.Interval{{
			Fault: f.kind + "(" + cmp.Or(f.args, "any") + ")", Nodes: f.nodes, Evidence: "seen", For: f.length, Held: f.hold,
			Start: start, Injected: injected, HealFrom: healed, End: healed + f.restart,
			Parts: []bench.FaultPart{{
				Kind: f.kind, Nodes: f.nodes, Effect: bench.FaultSignatureOf(f.kind).Effect, From: start, To: healed, End: healed + f.restart,
			}},
		}},
	}
	in.Facts.Guarantees.Design.Quorum = f.quorum
	for _, class := range []bench.Class{bench.Main, bench.Probe} {
		for i := range uint64(length / probePeriod) {
			id, due := uint64(class)<<32+i+1, time.Duration(i)*probePeriod
			s := bench.Sample{Due: due, Sent: due, Done: due + time.Millisecond, Session: id, Key: id, Kind: bench.Read, Outcome: bench.OK, Class: class}
			if i%2 == 1 {
				s.Kind, s.Arg = bench.Write, id
			}
			if back := injected + f.outage; injected <= due && due < back && (f.only == nil || slices.Contains(f.only, s.Kind)) {
				if (due-injected)/probePeriod%4 < 2 { // half of the requests fail, and the others wait
					s.Outcome = bench.Unknown
				} else {
					s.Done += back - due
				}
			}
			in.Samples = append(in.Samples, s)
		}
	}
	s := analysis.Analyze(in, analysis.Options{})
	s.Valid, s.Gates, s.Verdict = true, nil, analysis.VerdictOK
	return s
}

// slowerRecovery makes the shutdown, the failover or the restart slower, and compares the ratios and percentiles of the fault.
func slowerRecovery(t *testing.T, seed uint64, _ *tally) {
	r := rand.New(rand.NewPCG(seed, 7))
	steps := func(from, to int) time.Duration { return 200 * milliseconds(r, from, to) }
	before := failover{kind: "stop", nodes: []string{"n1"}, length: steps(5, 15), outage: steps(1, 15), restart: steps(0, 3)}
	after := before
	switch seed % 3 {
	case 0:
		after.restart += steps(1, 25)
	case 1:
		after.shutdown += steps(1, 20)
	case 2:
		after.outage += steps(1, 10)
	}
	was, is := before.summary(), after.summary()
	for _, m := range metric.All() {
		ofRequests := m.Unit == metric.Ratio || m.Unit == metric.PerSecond || m.Tail > 0 || m.ID == metric.FailedRequests
		if m.Episode == nil || !ofRequests {
			continue
		}
		x, y := m.Episode(&metric.EpisodesOf(&was)[0]).Estimate, m.Episode(&metric.EpisodesOf(&is)[0]).Estimate
		if m.Better == results.Less && y < x || m.Better == results.More && y > x {
			t.Errorf("%s improves from %v to %v if %+v becomes %+v", m.ID, x, y, before, after)
		}
	}
}

func TestSlowRestartDoesNotDiluteAFault(t *testing.T) {
	s := failover{kind: "crash", nodes: []string{"n1"}, length: 2 * time.Second, outage: 3 * time.Second, restart: 7 * time.Second}.summary()
	e := &metric.EpisodesOf(&s)[0]
	for id, want := range map[metric.ID]float64{metric.FaultSuccessRatio: 0, metric.FaultErrorRate: 0.5, metric.FailedRequests: 76} {
		if got := id.Metric().Episode(e).Estimate; math.Abs(got-want) > 1e-9 {
			t.Errorf("%s is %v, want %v", id, got, want)
		}
	}
}

func evaluate(t *testing.T, text string, trials ...failover) threshold.Result {
	t.Helper()
	parsed, err := threshold.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	var all []analysis.Summary
	for i, f := range trials {
		s := f.summary()
		s.Facts.Trial, s.Facts.Repeat = fmt.Sprint("s-", i+1), i+1
		all = append(all, s)
	}
	return parsed.Evaluate(all, nil)[0]
}

// A system that waits for the healing must not pass a threshold because its fault was short.
func TestOutageUntilHealingIsABound(t *testing.T) {
	const length = 3 * time.Second
	one, two := []string{"n1"}, []string{"n1", "n2"}
	for name, c := range map[string]struct {
		failover
		neverRecovered, bound bool
	}{
		"failover":                   {failover{kind: "crash", nodes: one, outage: time.Second}, false, false},
		"failover with a short hold": {failover{kind: "crash", nodes: one, outage: time.Second, hold: 10 * time.Millisecond}, false, false},
		"no failover":                {failover{kind: "crash", nodes: one, outage: length}, true, true},
		"and a slow restart":         {failover{kind: "crash", nodes: one, outage: length + time.Second, restart: time.Second}, true, true},
		"failing disk":               {failover{kind: "io-error", nodes: one, outage: length}, true, true},
		"restart":                    {failover{kind: "restart", nodes: one, outage: length + time.Second}, false, false},
		"a command":                  {failover{kind: "run", args: `"reboot heal=now"`, nodes: one, outage: length}, false, false},
		"a command that is undone":   {failover{kind: "run", args: `"block", heal="unblock"`, nodes: one, outage: length}, true, true},
		"planned loss of the quorum": {failover{kind: "crash", nodes: two, outage: length, quorum: quorum.Majority()}, true, false},
		"the same with hold":         {failover{kind: "crash", nodes: two, outage: length, quorum: quorum.Majority(), hold: time.Second}, true, true},
		"a stricter quorum":          {failover{kind: "crash", nodes: one, outage: length, quorum: quorum.All()}, true, true},
		"a quorum of one":            {failover{kind: "crash", nodes: two, outage: length, quorum: quorum.Of(1)}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			c.length = length
			s := c.summary()
			if got := metric.EpisodesOf(&s)[0].NeverRecovered(); got != c.neverRecovered {
				t.Errorf("never recovered: %v, want %v", got, c.neverRecovered)
			}
			want := threshold.Pass
			if c.bound {
				want = threshold.Inconclusive
			}
			for _, term := range []string{
				"write_downtime", "median(write_downtime)", "read_downtime", "full_downtime", "gap_max", "gap_total", "any_outage_max", "first_write",
			} {
				if got := evaluate(t, term+" < 10s", c.failover); got.Status != want {
					t.Errorf("%s: %v, want %v: %s", term, got.Status, want, got.Detail)
				}
			}
			if got := evaluate(t, "write_downtime < 500ms", c.failover); got.Status != threshold.Fail {
				t.Errorf("a breached bound gives %v: %s", got.Status, got.Detail)
			}
		})
	}
}

func TestOnlyWhatLastedUntilHealingIsABound(t *testing.T) {
	stuck := failover{kind: "stall", nodes: []string{"n1"}, length: 3 * time.Second, outage: 3 * time.Second}
	recovers, reads := stuck, stuck
	recovers.outage = time.Second
	reads.only = []bench.Kind{bench.Read}
	for _, c := range []struct {
		threshold string
		trials    []failover
		want      threshold.Status
	}{
		{"read_downtime < 10s", []failover{reads}, threshold.Inconclusive},
		{"write_downtime < 10s", []failover{reads}, threshold.Pass},
		{"slo_outage < 10s", []failover{stuck}, threshold.Inconclusive},
		{"goodput_recovery < 10s", []failover{stuck}, threshold.Inconclusive},
		{"goodput_recovery < 10s", []failover{recovers}, threshold.Pass},
		{"write_availability > 50%", []failover{stuck}, threshold.Inconclusive},
		{"write_downtime < 10s", []failover{recovers, recovers, stuck}, threshold.Inconclusive},
		{"median(write_downtime) < 10s", []failover{recovers, recovers, stuck}, threshold.Pass},
		{"median(write_downtime) < 10s", []failover{recovers, stuck}, threshold.Inconclusive},
	} {
		if got := evaluate(t, c.threshold, c.trials...); got.Status != c.want {
			t.Errorf("%s in %+v: %v, want %v: %s", c.threshold, c.trials, got.Status, c.want, got.Detail)
		}
	}
}
