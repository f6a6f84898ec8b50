package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/validity"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

const msec = time.Millisecond

// watched returns a watch of one endpoint with 100 probes per second, which alternate between writes and
// reads. Each takes 20 ms, unless serve changes it.
func watched(length time.Duration, serve func(*bench.Sample), annotations ...time.Duration) analysis.Input {
	in := analysis.Input{Facts: results.Facts{
		Trial: "db-1", System: "db", Repeat: 1, Host: results.Endpoints, Nodes: []string{"n1"}, Arrivals: "constant", Rate: 100, Uncounted: true,
		Duration: length, Deadline: 10 * time.Second, Abandon: 10 * time.Second, Probe: 10 * msec, Probing: true, Kind: results.WatchKind, MinOutage: 100 * msec,
		Guarantees: results.Guarantees{Reads: "none", Survives: results.DurableNever},
	}}
	for due := time.Duration(0); due < length; due += 10 * msec {
		in.Facts.Offered++
		s := bench.Sample{Due: due, Sent: due, Done: due + 20*msec, Session: in.Facts.Offered, Key: in.Facts.Offered, Kind: bench.Read, Outcome: bench.OK, Class: bench.Main}
		if in.Facts.Offered%2 == 1 {
			s.Kind, s.Arg = bench.Write, s.Key
		}
		serve(&s)
		in.Samples = append(in.Samples, s)
	}
	for i, at := range annotations {
		in.Faults = append(in.Faults, bench.Interval{Step: i, Fault: "upgrade", Evidence: "typed", Start: at, Injected: at, HealFrom: at, End: at})
	}
	return in
}

// withLoad turns the requests of a watch into its load, and adds probes that fare the same.
func withLoad(in analysis.Input) analysis.Input {
	in.Facts.Probing, in.Samples = false, slices.Clone(in.Samples)
	for _, s := range in.Samples {
		s.Class, s.Session, s.Key = bench.Probe, s.Session+1<<32, s.Key+1<<32
		in.Samples = append(in.Samples, s)
	}
	return in
}

// asRun turns a watch into a run against the same endpoint.
func asRun(in analysis.Input) analysis.Input {
	in.Facts.Kind, in.Facts.MinOutage = results.RunKind, 0
	return in
}

func analyzed(in analysis.Input) []analysis.Summary {
	return []analysis.Summary{analysis.Analyze(in, analysis.Options{})}
}

func wantStatus(t *testing.T, all []analysis.Summary, text string, want threshold.Status) (detail string) {
	t.Helper()
	th, err := threshold.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	r := th.Evaluate(all, nil)[0]
	if r.Status != want {
		t.Errorf("%s: got %+v, want status %v", text, r, want)
	}
	return r.Detail
}

// slowRecovery fails from 8 s to 10 s, and is slow from then on.
func slowRecovery(s *bench.Sample) {
	switch {
	case s.Due >= 10*time.Second:
		s.Done += (s.Due - 10*time.Second) / 50
	case s.Due >= 8*time.Second:
		s.Outcome = bench.Unknown
	}
}

func TestWatchIsValidWhateverTheServiceDoes(t *testing.T) {
	settings := regexp.MustCompile(`(?i)warm-up|schedule the|between faults|first fault later|load agents|load\.|repeat the trial|MSER`)
	for _, annotations := range [][]time.Duration{nil, {0}, {300 * msec}, {7 * time.Second, 9 * time.Second}, {9 * time.Second}, {21 * time.Second}} {
		probes := watched(22*time.Second, slowRecovery, annotations...)
		for name, in := range map[string]analysis.Input{"probes": probes, "load": withLoad(probes)} {
			t.Run(fmt.Sprint(name, annotations), func(t *testing.T) {
				all := analyzed(in)
				for _, g := range all[0].Gates {
					if !g.Pass || settings.MatchString(g.Saw+g.Do) {
						t.Errorf("%+v", g)
					}
				}
				mustNotSay(t, summaryOf(t, all, View{}), "†", "warm-up")
				wantStatus(t, all, "write_downtime < 5s", threshold.Pass)
			})
		}
	}
}

func TestRecoveryNeedsABaselineInAWatch(t *testing.T) {
	healthy := func(*bench.Sample) {}
	early := analyzed(watched(10*time.Second, healthy, 500*msec))
	wantStatus(t, early, "goodput_recovery < 5s", threshold.Inconclusive)
	mustSay(t, summaryOf(t, early, View{}), "99.8 ops/s 20.0 ms") // the latency of the whole watch
	wantStatus(t, analyzed(watched(10*time.Second, healthy, 3*time.Second)), "goodput_recovery < 5s", threshold.Pass)
}

func TestRemediesSuitAnExistingCluster(t *testing.T) {
	messages := golden.Open(t)
	in := asRun(watched(22*time.Second, slowRecovery))
	if all := analyzed(in); !all[0].Valid {
		t.Errorf("a run with only probes is invalid:\n%s", summaryOf(t, all, View{}))
	}
	for gate, in := range map[string]analysis.Input{
		analysis.GateSteady:   withLoad(in),
		validity.GateBaseline: asRun(watched(22*time.Second, slowRecovery, 15*time.Second)),
	} {
		all := analyzed(in)
		if !slices.ContainsFunc(all[0].Gates, func(g analysis.Gate) bool { return g.Name == gate && !g.Pass }) {
			t.Errorf("%s did not fail: %+v", gate, all[0].Gates)
		}
		messages.Check(t, gate, messageText(summarize(all).Warnings...))
	}
}

// paused holds back the requests of nines for some time from 4 s and from 8 s on.
func paused(length, latency time.Duration) func(*bench.Sample) {
	return func(s *bench.Sample) {
		for _, from := range []time.Duration{4 * time.Second, 8 * time.Second} {
			if s.Due >= from && s.Due < from+length {
				s.Sent = from + length
			}
		}
		s.Done = s.Sent + latency
	}
}

func TestLatencyThatIsMostlyLagIsUnreliable(t *testing.T) {
	messages := golden.Open(t)
	const length = 14 * time.Second
	long := watched(length, paused(700*msec, 20*msec))
	for name, c := range map[string]struct {
		in     analysis.Input
		metric string
		marked bool
		valid  bool
	}{
		"long pauses":            {long, "latency_p99", true, false},
		"long pauses under load": {withLoad(long), "latency_p99", true, false},
		"a run":                  {asRun(withLoad(long)), "latency_p99", true, false},
		"short pauses":           {watched(length, paused(90*msec, 20*msec)), "latency_p99", true, true},
		"too few for a p99":      {watched(3*time.Second, func(s *bench.Sample) { s.Sent, s.Done = s.Due+30*msec, s.Done+30*msec }), "latency_max", true, true},
		"before an annotation":   {watched(10*length, paused(90*msec, 20*msec), 9*time.Second), "baseline_latency_p99", true, true},
		"a small part":           {watched(length, paused(90*msec, time.Second)), "latency_p99", false, true},
		"an ordinary machine":    {watched(length, func(s *bench.Sample) { s.Sent, s.Done = s.Due+2*msec, s.Due+3*msec }), "latency_p99", false, true},
		"late by over a period":  {fastProbes(length), "latency_p99", true, false},
	} {
		t.Run(name, func(t *testing.T) {
			all := analyzed(c.in)
			got := summaryOf(t, all, View{})
			if all[0].Valid != c.valid {
				t.Errorf("valid is %v:\n%s", all[0].Valid, got)
			}
			messages.Check(t, name, messageText(summarize(all).Warnings...))
			if !c.marked {
				mustNotSay(t, got, "†")
				wantStatus(t, all, c.metric+" < 2s", threshold.Pass)
				return
			}
			mustSay(t, got, "ms†")
			if detail := wantStatus(t, all, c.metric+" < 21ms", threshold.Inconclusive); c.valid {
				messages.Check(t, name+": threshold", detail)
			}
			wantStatus(t, all, c.metric+" < 2s", threshold.Pass)
			wantStatus(t, all, "error_rate < 1%", threshold.Pass)
			if c.valid {
				wantStatus(t, all, "connect_downtime = 0", threshold.Pass) // it is in no metric group
			}
		})
	}
}

// fastProbes returns a run whose probes are 8 ms late, which is more than their period.
func fastProbes(length time.Duration) analysis.Input {
	in := asRun(watched(length, func(s *bench.Sample) { s.Sent, s.Done = s.Due+8*msec, s.Done+8*msec }))
	in.Facts.Probe = 5 * msec
	return in
}

func TestSkippedProbesWarnOnlyIfTheyMatter(t *testing.T) {
	for skipped, warns := range map[uint64]bool{1: false, 100: true, 1000: true} {
		for _, outage := range []time.Duration{0, 2 * time.Second} {
			all := analyzed(watched(time.Minute, func(s *bench.Sample) {
				switch {
				case s.Due >= 5*time.Second && s.Due < 5*time.Second+outage:
					s.Outcome = bench.Rejected
				case s.Key > 1500 && s.Key <= 1500+3*skipped && s.Key%3 == 0:
					s.Outcome, s.Sent, s.Done = bench.Dropped, bench.Never, bench.Never
				}
			}))
			if out := flat(summaryOf(t, all, View{})); strings.Contains(out, "requests not sent") != warns {
				t.Errorf("%d skipped probes, outage of %v: want a warning: %v, got %s", skipped, outage, warns, out)
			}
		}
	}
}

func TestConsecutiveSkippedProbesMayHideAnOutage(t *testing.T) {
	all := analyzed(watched(10*time.Minute, func(s *bench.Sample) {
		if s.Due >= 5*time.Second && s.Due < 5500*msec {
			s.Outcome, s.Sent, s.Done = bench.Dropped, bench.Never, bench.Never
		}
	}))
	if gaps := all[0].Gaps.Uncounted; len(gaps) != 1 || gaps[0].Reason != "unobserved" {
		t.Errorf("the uncounted gaps are %+v, want one that was not observed", gaps)
	}
	golden.Open(t).Check(t, "half a second", messageText(summarize(all).Warnings...))
}
