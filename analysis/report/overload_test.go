package report

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/number"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/view"
	"nines/analysis/saturation"
	"nines/bench"
	"nines/internal/testenv"
)

// A queueModel is a server that serves its requests one at a time, and an open-loop client.
type queueModel struct {
	rate, capacity      float64 // per second
	roundTrip, deadline time.Duration
	timeout             time.Duration // of the client
	maxInFlight         int           // the client drops further requests; 0 means no limit
	serverTimeout       time.Duration // the server fails a request that has waited this long; 0 means never
	refused             float64       // the fraction of the requests that get an error at once
	refusesFrom         time.Duration
	refusal             bench.Outcome
}

func oneOf[T any](random *rand.Rand, all ...T) T { return all[random.IntN(len(all))] }

func randomQueue(random *rand.Rand) queueModel {
	m := queueModel{
		rate: oneOf(random, 30., 200), roundTrip: oneOf(random, time.Millisecond, 250*time.Millisecond),
		deadline: oneOf(random, time.Millisecond, 100*time.Millisecond), timeout: oneOf(random, 2*time.Second, 10*time.Second),
		refusal: oneOf(random, bench.Unknown, bench.Rejected),
	}
	m.capacity = 10 * m.rate
	return m
}

func (m queueModel) history(random *rand.Rand) analysis.Input {
	f := recordtest.Facts(20 * time.Second)
	f.Rate, f.Deadline, f.Abandon, f.Probe, f.Warmup = m.rate, m.deadline, m.timeout, 0, 2*time.Second
	in := analysis.Input{Facts: f}
	free := -f.Warmup // when the server has finished its queue
	var inFlight []time.Duration
	for due := -f.Warmup; due < f.Duration; due += time.Duration(float64(time.Second) / m.rate) {
		id := uint64(len(in.Samples) + 1)
		s := bench.Sample{Due: due, Sent: due, Session: id, Key: id, Arg: id, Kind: bench.Write, Class: bench.Main, Tries: 1}
		for len(inFlight) > 0 && inFlight[0] <= due {
			inFlight = inFlight[1:]
		}
		wait := max(0, free-due)
		service := time.Duration((0.5 + random.Float64()) * float64(time.Second) / m.capacity)
		switch {
		case m.maxInFlight > 0 && len(inFlight) >= m.maxInFlight:
			s.Outcome, s.Sent, s.Done = bench.Dropped, bench.Never, bench.Never
		case due >= m.refusesFrom && random.Float64() < m.refused:
			s.Outcome, s.Done = m.refusal, due+m.roundTrip+time.Duration(random.ExpFloat64()*float64(5*time.Millisecond))
		case m.serverTimeout > 0 && wait > m.serverTimeout:
			s.Outcome, s.Done = m.refusal, due+m.roundTrip+m.serverTimeout
		case wait+service+m.roundTrip > m.timeout:
			s.Outcome, s.Done = m.refusal, due+m.timeout
		default:
			free = due + wait + service
			s.Outcome, s.Done = bench.OK, free+m.roundTrip
			inFlight = append(inFlight, s.Done)
		}
		if due >= 0 {
			in.Facts.Offered++
		}
		in.Samples = append(in.Samples, s)
	}
	return in
}

func TestOnlyRequestsThatWaitAreABacklog(t *testing.T) {
	overload := func(m *queueModel, random *rand.Rand) { m.capacity = m.rate * (0.3 + 0.4*random.Float64()) }
	for name, c := range map[string]struct {
		change              func(*queueModel, *rand.Rand)
		overloaded, refuses bool
	}{
		"healthy": {change: func(*queueModel, *rand.Rand) {}},
		"a quota fills": {refuses: true, change: func(m *queueModel, random *rand.Rand) {
			m.refused, m.refusesFrom = 1, time.Duration(1+random.IntN(14))*time.Second
		}},
		"some are refused": {refuses: true, change: func(m *queueModel, random *rand.Rand) { m.refused = 0.2 + 0.7*random.Float64() }},
		"the queue grows": {overloaded: true, change: func(m *queueModel, random *rand.Rand) {
			overload(m, random)
			m.timeout = time.Minute
		}},
		"the client times out": {overloaded: true, change: overload},
		"the server times out": {overloaded: true, change: func(m *queueModel, random *rand.Rand) {
			overload(m, random)
			m.serverTimeout = time.Second
		}},
		"the client drops requests": {overloaded: true, change: func(m *queueModel, random *rand.Rand) {
			overload(m, random)
			m.maxInFlight = int(m.capacity)
		}},
		"an overloaded server refuses some": {overloaded: true, refuses: true, change: func(m *queueModel, random *rand.Rand) {
			m.refused, m.capacity = 0.3, 0.3*m.rate
		}},
	} {
		for seed := range testenv.SeedRange(6, 100) {
			random := rand.New(rand.NewPCG(seed, uint64(len(name))))
			m := randomQueue(random)
			c.change(&m, random)
			s := analysis.Analyze(m.history(random), analysis.Options{})
			what := fmt.Sprintf("%s, seed %d, %+v", name, seed, m)
			if got := view.Overloaded(&s); got != c.overloaded {
				t.Errorf("%s: overloaded is %t", what, got)
			}
			if j := saturation.Judge(&s, time.Second); saturation.Grows(j.Growth, m.rate, s.Facts.Duration) != c.overloaded {
				t.Errorf("%s: a search finds that the backlog grows by %g per second", what, j.Growth)
			}
			var out strings.Builder
			if err := Ending(&out, []analysis.Summary{s}, View{}); err != nil {
				t.Fatal(err)
			}
			text := strings.Join(strings.Fields(out.String()), " ")
			phrases := map[string]bool{"backlog": c.overloaded, "system refused": c.refuses}
			if c.overloaded || c.refuses { // a healthy system gets a hint at its maximum throughput
				phrases["nines saturate"] = c.overloaded
			}
			for phrase, want := range phrases {
				if strings.Contains(text, phrase) != want {
					t.Errorf("%s: want %q to be %t in\n%s", what, phrase, want, &out)
				}
			}
		}
	}
}

func TestRefusalsOfALongTrialAreNoBacklog(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	m := randomQueue(random)
	m.refused, m.deadline = 0.5, time.Millisecond
	in, err := analysis.LoadThinned(recordtest.Store(t, m.history(random)), analysis.Thinning{Whole: 100, Load: 100}, nil)
	if err != nil {
		t.Fatal(err)
	}
	s := analysis.Analyze(in, analysis.Options{})
	growth := saturation.Growth(s.Timeline, number.Duration(s.BinMS))
	if s.Thinned == nil || view.Refusals(&s) != s.Counts.Due-s.Counts.OK || math.Abs(growth) > 0.01*m.rate {
		t.Errorf("%d refusals of %+v, and a growth of %g, in a sample %+v", view.Refusals(&s), s.Counts, growth, s.Thinned)
	}
}
