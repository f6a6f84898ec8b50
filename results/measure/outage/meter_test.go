package outage

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

var every10ms = RuleOfWatch(Cadence{Period: 10 * ms, Step: 10 * ms}, 100*ms)

const (
	second = time.Second
	length = 30 * second
)

// A service returns the latency and the outcome of a probe. Its trouble begins at time 0.
type service func(sent time.Duration) (time.Duration, Outcome)

// probe sends probes every 10 ms, from 5 s before the trouble.
func (s service) probe() (all []Probe) {
	for at := time.Duration(0); at < length; at += 10 * ms {
		latency, outcome := s(at - 5*second)
		all = append(all, Probe{Sent: at, Done: at + latency, Outcome: outcome})
	}
	return all
}

func describe(gaps []Gap) string {
	var all []string
	for _, g := range gaps {
		if g.Verdict <= Unobserved {
			all = append(all, fmt.Sprintf("%v %.1f in [%.1f, %.1f]", g.Verdict, g.Length().Seconds(), g.Lower.Seconds(), g.Upper.Seconds()))
			if g.Censored {
				all[len(all)-1] += " censored"
			}
		}
	}
	return strings.Join(all, "; ")
}

func outagesIn(gaps []Gap) []Gap {
	return slices.DeleteFunc(slices.Clone(gaps), func(g Gap) bool { return g.Verdict != Down })
}

func during(at, length time.Duration) bool { return 0 <= at && at < length }

func refuses(length time.Duration) service {
	return func(at time.Duration) (time.Duration, Outcome) {
		if during(at, length) {
			return ms, Failed
		}
		return 5 * ms, Succeeded
	}
}

// hangs returns a service that holds its requests, and then takes slow for 5 s. Probes time out after 10 s.
func hangs(length, slow time.Duration) service {
	return func(at time.Duration) (time.Duration, Outcome) {
		latency := 5 * ms
		if during(at, length+5*second) {
			latency = max(0, length-at) + slow
		}
		if latency > 10*second {
			return 10 * second, Failed
		}
		return latency, Succeeded
	}
}

func TestShapesOfOutages(t *testing.T) {
	for _, c := range []struct {
		name    string
		service service
		blind   BlindSpots
		want    string
	}{
		{name: "refuses", service: refuses(3 * second), want: "down 3.0 in [3.0, 3.0]"},
		{name: "refuses briefly", service: refuses(90 * ms)},
		{name: "never recovers", service: refuses(time.Hour), want: "down 25.0 in [25.0, 25.0] censored"},
		{name: "hangs", service: hangs(3*second, 5*ms), want: "down 3.0 in [3.0, 3.0]"},
		{name: "hangs until probes time out", service: hangs(12*second, 5*ms), want: "down 12.0 in [12.0, 12.0]"},
		{name: "hangs, and then has a cold cache", service: hangs(5*second, second), want: "down 6.0 in [6.0, 6.0]"},
		{name: "holds the first probes, and fails the others", want: "down 4.0 in [4.0, 4.0]", service: func(at time.Duration) (time.Duration, Outcome) {
			if during(at, 300*ms) {
				return 4*second - at + 5*ms, Succeeded
			}
			return refuses(4 * second)(at)
		}},
		{name: "slows down", service: hangs(0, 1500*ms), want: "down 1.5 in [1.5, 1.5]"},
		{name: "is slow, and refuses for less than its latency", want: "down 0.5 in [0.5, 0.5]", service: func(at time.Duration) (time.Duration, Outcome) {
			if during(at, 500*ms) {
				return ms, Failed
			}
			return 1500 * ms, Succeeded
		}},
		{name: "is slow, and is not probed for a while", want: "unobserved 1.0 in [0.0, 1.0]", service: func(at time.Duration) (time.Duration, Outcome) {
			if during(at, second) {
				return 0, Unsent
			}
			return 1500 * ms, Succeeded
		}},
		{name: "hangs until all connections wait", want: "down 3.0 in [3.0, 3.0]", service: func(at time.Duration) (time.Duration, Outcome) {
			if at >= 200*ms && at < 3*second {
				return 0, Unsent
			}
			return hangs(3*second, 5*ms)(at)
		}},
		{name: "hangs, and pauses again in its backlog while we reconnect", want: "down 3.0 in [3.0, 3.8]; down 1.0 in [1.0, 1.0]",
			blind: BlindSpots{Reconnects: []Outage{period(8200, 9100)}}, service: func(at time.Duration) (time.Duration, Outcome) {
				switch {
				case during(at, 100*ms):
					return 3*second + 5*ms - at, Succeeded
				case during(at, 200*ms):
					return 4*second + 15*ms - at, Succeeded
				case during(at, 4010*ms):
					return 0, Unsent
				}
				return 5 * ms, Succeeded
			}},
		{name: "refuses from the start", want: "down 5.0 in [5.0, 5.0] censored", service: func(at time.Duration) (time.Duration, Outcome) {
			return refuses(5 * second)(at + 5*second)
		}},
		{name: "hangs from the start", want: "down 5.0 in [5.0, 5.0] censored", service: func(at time.Duration) (time.Duration, Outcome) {
			return hangs(5*second, 5*ms)(at + 5*second)
		}},
		{name: "is always slow", service: func(time.Duration) (time.Duration, Outcome) { return 1500 * ms, Succeeded }},
		{name: "pauses, and drains its backlog at 70% load", want: "down 3.0 in [3.0, 3.0]", service: func(at time.Duration) (time.Duration, Outcome) {
			if during(at, 10*second) {
				return 3*second - at*3/10 + 5*ms, Succeeded
			}
			return 5 * ms, Succeeded
		}},
		{name: "refuses while earlier requests finish", want: "down 3.0 in [3.0, 3.0]", service: func(at time.Duration) (time.Duration, Outcome) {
			if at == -700*ms || at == -1400*ms {
				return 2500 * ms, Succeeded
			}
			return refuses(3 * second)(at)
		}},
		{name: "refuses while the last accepted requests finish", want: "down 3.0 in [3.0, 3.0]", service: func(at time.Duration) (time.Duration, Outcome) {
			if at == -20*ms || at == -10*ms {
				return 4*second + at*150, Succeeded
			}
			return refuses(3 * second)(at)
		}},
		{name: "flaps", want: strings.Repeat("down 0.5 in [0.5, 0.5]; ", 3) + "down 0.5 in [0.5, 0.5]", service: func(at time.Duration) (time.Duration, Outcome) {
			if during(at, 2400*ms) {
				at %= 600 * ms
			}
			return refuses(500 * ms)(at)
		}},
		{name: "is not probed for lack of connections", want: "unobserved 2.0 in [0.0, 2.0]", service: func(at time.Duration) (time.Duration, Outcome) {
			if during(at, 2*second) {
				return 0, Unsent
			}
			return 5 * ms, Succeeded
		}},
		{name: "seems to hang while the prober is stalled", service: hangs(2*second, 5*ms), blind: BlindSpots{Stalls: []Outage{period(5000, 7000)}},
			want: "unobserved 2.0 in [0.0, 2.0]"},
		{name: "refuses, and the prober stalls", service: refuses(3 * second), blind: BlindSpots{Stalls: []Outage{period(6000, 6500)}},
			want: "down 3.0 in [2.5, 3.0]"},
		{name: "refuses, and the prober is suspended", service: refuses(6 * second), blind: BlindSpots{Unobserved: []Outage{period(6000, 9000)}},
			want: "down 1.0 in [1.0, 1.0] censored; down 2.0 in [2.0, 2.0] censored; unobserved 6.0 in [0.0, 6.0]"},
	} {
		if got := describe(NewMeter(every10ms, &c.blind).Replay(slices.Values(c.service.probe()), length)); got != c.want {
			t.Errorf("a service that %s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

// noisy returns a service with jitter and errors, which also refuses for 1.5 s.
func noisy(seed uint64, jitter time.Duration, errors float64) service {
	random := rand.New(rand.NewPCG(seed, 0))
	return func(at time.Duration) (time.Duration, Outcome) {
		if random.Float64() < errors || during(at, 1500*ms) {
			return ms, Failed
		}
		return 5*ms + time.Duration(random.Int64N(int64(jitter))), Succeeded
	}
}

func TestNoiseNeitherMakesNorHidesAnOutage(t *testing.T) {
	for seed := range uint64(60) {
		s := noisy(seed, []time.Duration{1, 300 * ms}[seed%2], []float64{0, 0.1, 0.3}[seed%3])
		gaps := NewMeter(every10ms, new(BlindSpots)).Replay(slices.Values(s.probe()), length)
		if gaps = outagesIn(gaps); len(gaps) != 1 || gaps[0].Lower > 1500*ms || gaps[0].Upper < 1500*ms || gaps[0].ErrorBound() > 600*ms {
			t.Errorf("seed %d: %s", seed, describe(gaps))
		}
	}
}

// TestTakeAtAnyTime: a live caller gets the same gaps as a replay, whenever it asks for them.
func TestTakeAtAnyTime(t *testing.T) {
	type event struct {
		at   time.Duration
		id   int
		done bool
	}
	for seed := range uint64(20) {
		probes := noisy(seed, 600*ms, 0.4).probe()
		var events []event
		for id, p := range probes {
			events = append(events, event{p.Sent, id, false}, event{p.Done, id, true})
		}
		slices.SortStableFunc(events, func(a, b event) int { return cmp.Compare(a.at, b.at) })
		var live []Gap
		m, random := NewMeter(every10ms, new(BlindSpots)), rand.New(rand.NewPCG(seed, 1))
		for _, e := range events {
			switch {
			case e.at > length:
			case !e.done:
				m.Sent(e.at, 0)
			default:
				if m.Done(e.id, probes[e.id]); random.IntN(int(1+seed*seed)) == 0 {
					live = append(live, m.Take(e.at-250*ms)...)
				}
			}
		}
		m.End(length)
		live = append(live, m.Take(length)...)
		if replayed := NewMeter(every10ms, new(BlindSpots)).Replay(slices.Values(probes), length); len(outagesIn(live)) == 0 || !slices.Equal(outagesIn(live), outagesIn(replayed)) {
			t.Errorf("seed %d:\n    live %s\nreplayed %s", seed, describe(live), describe(replayed))
		}
	}
}

func TestLongOutageTakesNoMemory(t *testing.T) {
	m := NewMeter(every10ms, new(BlindSpots))
	for at := time.Duration(0); at < time.Hour; at += 10 * ms {
		m.Done(m.Sent(at, 0), Probe{Sent: at, Done: at + ms, Outcome: Failed})
	}
	if gap, ok := m.Open(time.Hour); !ok || gap.Length() != time.Hour || cap(m.queue) > 8 {
		t.Errorf("after an hour, the outage is %+v, and the meter has room for %d probes", gap, cap(m.queue))
	}
}

// The probes that were lost in an outage time out long after its end. A watch must not wait for that.
func TestOutageIsFinalBeforeItsProbesTimeOut(t *testing.T) {
	m := NewMeter(every10ms, new(BlindSpots))
	for at := time.Duration(0); at < 7*second; at += 10 * ms {
		if id := m.Sent(at, 0); !during(at-5*second, second) {
			m.Done(id, Probe{Sent: at, Done: at + ms, Outcome: Succeeded})
		}
	}
	if got, want := describe(m.Take(7*second)), "down 1.0 in [1.0, 1.0]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A watch of a service that has begun to batch reports the pauses only until they are the majority.
func TestWatchForgetsOldStretches(t *testing.T) {
	var probes []Probe
	for at := time.Duration(0); at < 5*time.Minute; at += 10 * ms {
		done := at + ms
		if at > 3*time.Minute {
			done = at.Truncate(200*ms) + 200*ms
		}
		probes = append(probes, Probe{Sent: at, Done: done, Outcome: Succeeded})
	}
	m := NewMeter(every10ms, new(BlindSpots))
	outages := outagesIn(m.Replay(slices.Values(probes), 5*time.Minute))
	if last := outages[len(outages)-1].To - 3*time.Minute; last < 30*second || last > 40*second || m.Floor() != 590*ms {
		t.Errorf("the last outage ended %v after the change, and the floor is %v", last, m.Floor())
	}
}

func TestPartIncludesFullOutages(t *testing.T) {
	down := func(from, to time.Duration) Gap { return Gap{Outage: period(from, to), span: period(from, to)} }
	var got []Outage
	for _, g := range Including([]Gap{down(1000, 3000), down(5010, 5500)}, []Gap{down(1000, 2000), down(4000, 4050), down(5000, 5500)}) {
		got = append(got, g.Outage)
	}
	if want := []Outage{period(1000, 3000), period(4000, 4050), period(5000, 5500)}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// The send times can show a longer outage than the responses. It must still end when the responses resume.
func TestOutageEndsWithTheFirstResponse(t *testing.T) {
	var s service = func(at time.Duration) (time.Duration, Outcome) {
		switch {
		case at < 0:
			return 200 * ms, Succeeded
		case at < second:
			return ms, Failed
		}
		return 5 * ms, Succeeded
	}
	got := outagesIn(NewMeter(every10ms, new(BlindSpots)).Replay(slices.Values(s.probe()), length))
	if len(got) != 1 || got[0].Outage != period(5005, 6005) {
		t.Errorf("got %+v, want one outage from 5.005 to 6.005 s", got)
	}
}
