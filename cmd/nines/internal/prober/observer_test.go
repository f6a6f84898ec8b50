package prober

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/internal/outage"
	"nines/results"
)

// TestObserver sends probes as a trial does: from a warm-up until a fixed time, with a pause before the end.
func TestObserver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const period, warmup, length = 20 * ms, 2 * time.Second, 20 * time.Second
		s := &scenario{
			nodes: 1, base: time.Now().Add(warmup), flaky: between(10000, 15000),
			failures: []failure{{Outage: between(-1500, -500)}, {Outage: between(3000, 5000)}}, stalls: []outage.Outage{between(7000, 7600)},
		}
		var lines []string
		o := Observe(t.Context(), Config{
			Cluster: s, Base: s.base, Rate: 1 / period.Seconds(), Writes: true, Timeout: time.Second, MinOutage: 400 * ms,
			OnBegin:  func(o Outage) { lines = append(lines, o.Beginning()) },
			OnOutage: func(o Outage) { lines = append(lines, o.String()) },
			OnNotice: func(n Notice) { lines = append(lines, n.String()) },
		})
		_, err := bench.Run(t.Context(), bench.Config{
			Cluster: s, Base: s.base, Abandon: time.Second, Recorder: new(recording), Pacer: bench.Sleeping(s.base),
			Open: []bench.Open{{
				Class: bench.Probe, Arrivals: bench.Constant(1/period.Seconds(), -warmup, length), Source: &probes{scenario: s},
				Picker: bench.Pinned(0), Dialer: o.Dialer(0), MaxInFlight: 100,
			}},
		})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(3 * time.Second)
		var facts results.Facts
		o.End(&facts)

		want := []string{"reads and writes went down: refused", "reads and writes were down for 2.0", "the service became degraded", "the service was degraded for 4."}
		if len(lines) != len(want) {
			t.Fatalf("want %d lines, got:\n%s", len(want), strings.Join(lines, "\n"))
		}
		for i := range want {
			if !strings.HasPrefix(lines[i], want[i]) {
				t.Errorf("line %d is %q, want %q", i, lines[i], want[i])
			}
		}
		if len(facts.Stalls) != 1 || facts.Stalls[0].From != 7000*ms || facts.Stalls[0].To != 7600*ms {
			t.Errorf("stalls %+v, want one from 7 s to 7.6 s", facts.Stalls)
		}
		if len(facts.Incidents) != 1 || facts.Incidents[0].Kind != results.Degraded || facts.Errors["status 502"] != facts.Incidents[0].Failed {
			t.Errorf("incidents %+v, errors %v", facts.Incidents, facts.Errors)
		}
	})
}
