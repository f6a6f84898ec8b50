package threshold

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/view"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
)

const (
	ms          = time.Millisecond
	trialLength = 8 * time.Second
)

// A service has one outage, in which it refuses or holds its requests.
type service struct {
	latency time.Duration
	down    record.Period
	refuses bool
}

func randomService(r *rand.Rand) service {
	return service{
		latency: time.Duration(1+r.IntN(4)) * ms,
		down:    recordtest.Sec(4, 4.8+r.Float64()),
		refuses: r.IntN(2) == 0,
	}
}

// requests sends at a fixed rate, except in the stalls of the load generator. A closed loop waits for each response.
func (v service) requests(class bench.Class, closed bool, stalls []record.Period) (all []bench.Sample) {
	for due := time.Duration(0); due < trialLength; due += 10 * ms {
		id := uint64(class)<<32 + uint64(len(all)+1)
		s := bench.Sample{Due: due, Sent: due, Session: id, Key: id, Arg: id, Kind: bench.Write, Outcome: bench.OK, Class: class}
		for _, p := range stalls {
			if p.From <= s.Sent && s.Sent < p.To {
				s.Sent = p.To
			}
		}
		s.Done = s.Sent + v.latency
		switch down := v.down.From <= s.Sent && s.Sent < v.down.To; {
		case down && v.refuses:
			s.Outcome = bench.Unknown
			s.Done = s.Sent + 200*ms
		case down:
			s.Done = v.down.To + v.latency
		}
		if closed {
			due = s.Done.Truncate(10 * ms)
		}
		all = append(all, s)
	}
	return all
}

// measure analyzes a trial of the service, after kind has adapted its record.
func (v service) measure(closed bool, stalls []record.Period, kind func(*analysis.Input)) *analysis.Summary {
	load := v.requests(bench.Main, closed, stalls)
	in := analysis.Input{
		Facts: results.Facts{
			Trial: "a-1", System: "a", Repeat: 1, Nodes: []string{"n1"}, Arrivals: "constant", Rate: 100, Offered: uint64(len(load)),
			Duration: trialLength, Deadline: 100 * ms, Abandon: 10 * time.Second, Probe: 10 * ms,
			Guarantees: results.Guarantees{Reads: "unchecked", Survives: results.DurableNever},
		},
		Samples: slices.Concat(load, v.requests(bench.Probe, false, stalls)),
		Faults:  []bench.Interval{{Fault: "kill(n1)", Down: []string{"n1"}, Evidence: "killed", Start: v.down.From, Injected: v.down.From, HealFrom: 7 * time.Second, End: 7 * time.Second}},
	}
	if closed {
		in.Facts.Arrivals = record.ClosedLoop
	}
	kind(&in)
	return new(analysis.Analyze(in, analysis.Options{}))
}

func asRun(*analysis.Input) {}

func asWatch(in *analysis.Input) {
	in.Facts.Kind = results.WatchKind
	in.Facts.MinOutage = 100 * ms
	in.Facts.Deadline = time.Second
	in.Faults = nil
}

func asLog(in *analysis.Input) {
	in.Samples = in.Samples[:in.Facts.Offered]
	for i := range in.Samples {
		in.Samples[i].Key = 0 // the log has no labels
	}
	in.Faults = nil
	in.Facts.Probe = 0
	in.Facts.Arrivals = ""
	in.Facts.Kind = results.ImportKind
	in.Facts.Elsewhere = &results.Elsewhere{Log: &results.RequestLog{}}
}

func evaluate(t *testing.T, text string, trials, baseline []*analysis.Summary) Result {
	t.Helper()
	c, err := Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return c.results(trials, baseline)[0]
}

// randomStalls returns short stalls at regular times, or a single long one.
func randomStalls(r *rand.Rand) (all []record.Period) {
	if r.IntN(3) == 0 {
		from := 1 + 5*r.Float64()
		return []record.Period{recordtest.Sec(from, from+0.9)}
	}
	length := 0.03 + 0.12*r.Float64()
	for from := r.Float64(); from < 7.5; from += 0.8 {
		all = append(all, recordtest.Sec(from, from+length))
	}
	return all
}

func TestNoiseWidensBounds(t *testing.T) {
	for seed := range testenv.SeedRange(12, 100) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 1))
			v := randomService(r)
			kind := []func(*analysis.Input){asRun, asWatch}[seed%2]
			quiet := v.measure(false, nil, kind)
			noisy := v.measure(false, randomStalls(r), kind)
			wantStatuses(t, of(noisy), map[string]Status{
				"write_downtime < 6s": Pass, "median(write_downtime) < 6s": Pass, "gap_max < 4s": Pass, "gaps < 30": Pass,
				"latency_p99 < 4s": Pass, "error_rate < 60%": Pass, "success_ratio > 30%": Pass, "throughput > 40": Pass,
				"write_downtime > 7s": Fail, "latency_p50 > 1s": Fail,
			})
			for _, id := range []metric.ID{
				metric.WriteDowntime, metric.LongestOutage, metric.SLOOutage, metric.Outages, metric.LatencyP50, metric.LatencyP90,
				metric.LatencyP99, metric.BaselineP99, metric.ErrorRate, metric.SuccessRatio, metric.Throughput, metric.Goodput,
			} {
				m := id.Metric()
				truth := m.Trial(quiet)
				o := view.Observe(m, m.Trial(noisy), noisy, nil)
				got := view.Weigh(m, []view.Observation{o}).Samples[0]
				if o.Noise != nil && (rounded(truth.Upper) < rounded(got.Lower) || rounded(truth.Lower) > rounded(got.Upper)) {
					t.Errorf("%s is %+v without noise, but %+v with it", id, truth.Value, got.Value)
				}
			}
		})
	}
}

// The service refuses 21.5% of the requests, but a stall delays half of those until after the outage.
func TestStallHidesTheEndOfAnOutage(t *testing.T) {
	v := service{latency: ms, down: recordtest.Sec(4, 5.72), refuses: true}
	s := v.measure(false, []record.Period{recordtest.Sec(4.845, 5.745)}, asWatch)
	wantStatuses(t, of(s), map[string]Status{"error_rate < 21%": Inconclusive, "error_rate < 25%": Pass})
}

func TestNoisyFailover(t *testing.T) {
	stalls := []record.Period{recordtest.Sec(1, 1.1), recordtest.Sec(4.4, 4.5), recordtest.Sec(6, 6.1)}
	measure := func(outage float64) *analysis.Summary {
		return service{latency: ms, down: recordtest.Sec(4, 4+outage)}.measure(false, stalls, asRun)
	}
	s := measure(1)
	if s.Valid {
		t.Fatal("the stalls left the trial valid")
	}
	expect := expecting(t)
	expect("write_downtime < 60s", of(s), nil, "pass a")
	expect("write_downtime < 1s", of(s), nil, "inconclusive a")
	expect("write_downtime < 500ms", of(s), nil, "fail a")
	expect("outcome = recovered", of(s), nil, "pass a")
	base := slices.Repeat(of(s), 4)
	expect("write_downtime < baseline + 100%", base, base, "pass a")
	expect("write_downtime < baseline + 10%", slices.Repeat(of(measure(1.8)), 4), base, "fail a")
}

func TestCoordinatedOmissionDoesNotPass(t *testing.T) {
	for seed := range uint64(8) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			v := randomService(rand.New(rand.NewPCG(seed, 2)))
			kind := []func(*analysis.Input){asRun, asLog}[seed%2]
			open := v.measure(false, nil, kind)
			closed := v.measure(true, nil, kind)
			hidden := "latency_p99 < 50ms"
			if v.refuses {
				hidden = "error_rate < 5%"
			}
			wantStatuses(t, of(open), map[string]Status{hidden: Fail, "success_ratio > 95%": Fail})
			wantStatuses(t, of(closed), map[string]Status{
				hidden: Inconclusive, "success_ratio > 95%": Inconclusive,
				"success_ratio > 70%": Pass, "latency_p50 < 10ms": Pass, "latency_max < 2s": Pass, "gap_max < 3s": Pass,
			})
			for _, s := range of(open, closed) {
				got := evaluate(t, "latency_p50 < 10ms", of(s), nil)
				if strings.Contains(got.Detail, "coordinated omission") != (s == closed) {
					t.Errorf("closed loop: %t, but the result is %+v", s == closed, got)
				}
			}
		})
	}
	healthy := service{latency: ms, down: recordtest.Sec(4, 4)}.measure(true, nil, asRun)
	expecting(t)("success_ratio > 99.9%", of(healthy), nil, "pass a: coordinated omission")
}

func TestNoiseNeverMakesAThresholdPass(t *testing.T) {
	for seed := range testenv.SeedRange(10, 100) {
		r := rand.New(rand.NewPCG(seed, 4))
		v := randomService(r)
		quiet := v.measure(false, nil, asRun)
		noisy := v.measure(false, randomStalls(r), asRun)
		better := quiet.SuccessRatio + flaws.Tolerance*(1-quiet.SuccessRatio) // a smaller error leaves a value valid
		length := v.down.To - v.down.From
		for _, text := range []string{
			fmt.Sprint("write_downtime < ", length), fmt.Sprint("gap_max < ", length), fmt.Sprint("latency_p50 < ", v.latency),
			fmt.Sprintf("success_ratio > %.2f%%", 100*better), "write_downtime < baseline - 5%",
		} {
			if got := evaluate(t, text, slices.Repeat(of(noisy), 4), slices.Repeat(of(quiet), 4)); got.Status == Pass {
				t.Errorf("seed %d: %s passes with %s", seed, text, got.Detail)
			}
		}
	}
}

// Requests that were due before the fault are sent during the outage, and wait for its end.
func TestStallCarriesTheBaselineIntoAFault(t *testing.T) {
	r := rand.New(rand.NewPCG(111222362, 1))
	s := randomService(r).measure(false, randomStalls(r), asRun)
	wantStatuses(t, of(s), map[string]Status{"baseline_latency_p99 < 5ms": Inconclusive})
}
