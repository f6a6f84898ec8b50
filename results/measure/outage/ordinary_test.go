package outage

import (
	"slices"
	"testing"
	"time"
)

// pausing returns the probes of a service that holds its requests in some periods, which are sorted.
func pausing(end time.Duration, pauses ...Outage) (probes []Probe) {
	for sent := time.Duration(0); sent < end; sent += 10 * ms {
		served := sent
		for _, p := range pauses {
			if during(served-p.From, p.Length()) {
				served = p.To
			}
		}
		probes = append(probes, Probe{Sent: sent, Done: served + ms, Outcome: Succeeded})
	}
	return probes
}

// watchUntil feeds a meter as a running watch does, and returns the gaps that are final at a time.
func watchUntil(now time.Duration, probes []Probe) []Gap {
	m := NewMeter(every10ms, new(BlindSpots))
	for _, p := range probes {
		if p.Done <= now {
			m.Done(m.Sent(p.Sent, 0), p)
		}
	}
	return m.Take(now)
}

func hasOutage(gaps []Gap, want Outage) bool {
	return slices.ContainsFunc(outagesIn(gaps), func(g Gap) bool {
		return g.overlaps(want) && (g.Length()-want.Length()).Abs() <= every10ms.Period
	})
}

// One slow spell spans the first two stretches, and an election is in the third. Their median is 400 ms, but
// the service never pauses again.
func TestSlowStartDoesNotHideAnOutage(t *testing.T) {
	const end = 8 * second
	election := period(3200, 4180)
	pauses := []Outage{period(800, 990), period(1300, 1690), election}
	probes := pausing(end, pauses...)

	m := NewMeter(every10ms, new(BlindSpots))
	gaps := m.Replay(slices.Values(probes), end)
	for _, want := range pauses {
		if !hasOutage(gaps, want) {
			t.Errorf("got %q, want an outage of %v", describe(gaps), want.Length())
		}
	}
	if m.Floor() > m.Shortest() {
		t.Errorf("the floor is %v, want at most the minimum length", m.Floor())
	}
	if live := watchUntil(6*second, probes); !hasOutage(live, election) {
		t.Errorf("after a stretch without pauses, the watch has %q, want the election", describe(live))
	}
}

// Whether an outage counts must not depend on how much of the service's ordinary behaviour precedes it.
func TestOutageCountsAfterAnySlowStart(t *testing.T) {
	for slowFor := 700 * ms; slowFor <= 8*second; slowFor += 700 * ms {
		for rest := 100 * ms; rest < 3*second; rest += 300 * ms {
			var pauses []Outage
			for at := 100 * ms; at+400*ms < slowFor; at += 700 * ms {
				pauses = append(pauses, Outage{From: at, To: at + 400*ms})
			}
			election := Outage{From: slowFor + rest, To: slowFor + rest + second}
			end := election.To + 3*second
			probes := pausing(end, append(pauses, election)...)
			gaps := NewMeter(every10ms, new(BlindSpots)).Replay(slices.Values(probes), end)
			if !hasOutage(gaps, election) {
				t.Errorf("slow for %v, and down %v later: got %q, want an outage of 1 s", slowFor, rest, describe(gaps))
			}
		}
	}
}

func TestRegularPausesAreOrdinaryFromTheStart(t *testing.T) {
	var pauses []Outage
	for at := 300 * ms; at < length; at += 700 * ms {
		pauses = append(pauses, Outage{From: at, To: at + 390*ms})
	}
	probes := pausing(length, pauses...)
	for _, end := range []time.Duration{5 * second, 8 * second, length} {
		m := NewMeter(every10ms, new(BlindSpots))
		if got := describe(m.Replay(slices.Values(probes), end)); got != "" || m.Floor() != 1190*ms {
			t.Errorf("a watch of %v has %q and the floor %v, want no outage and 1.19 s", end, got, m.Floor())
		}
	}
	if len(watchUntil(20*second, probes)) == 0 {
		t.Error("after 20 s, the watch has still not judged any pause")
	}
}

// Only a pause that the first stretches would excuse has to wait for more of them.
func TestEarlyOutageIsFinalAtOnce(t *testing.T) {
	election := period(3500, 4500)
	if got := watchUntil(election.To+100*ms, pausing(length, election)); !hasOutage(got, election) {
		t.Errorf("got %q, want the election", describe(got))
	}
}
