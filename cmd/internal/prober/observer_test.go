package prober

import (
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/results"
	"nines/results/measure/outage"
	"nines/testbed/support/golden"
)

// TestObserver sends probes as a trial does: from a warm-up until a fixed time, with a pause before the end.
func TestObserver(t *testing.T) {
	messages := golden.Open(t)
	synctest.Test(t, func(t *testing.T) {
		const period, warmup, length = 20 * ms, 2 * time.Second, 20 * time.Second
		s := &scenario{
			nodes: 1, base: time.Now().Add(warmup), flaky: between(10000, 15000),
			failures: []failure{{Outage: between(-1500, -500)}, {Outage: between(3000, 5000)}}, stalls: []outage.Outage{between(7000, 7600)},
		}
		var lines transcript
		o := Observe(t.Context(), Config{
			Cluster: s, Base: s.base, Rate: 1 / period.Seconds(), Writes: true, Timeout: time.Second, MinOutage: 400 * ms,
			OnBegin: lines.begin, OnOutage: lines.end, OnNotice: lines.notice,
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

		lines.want(t, messages, "lines", "begin [reads and writes] refused", "down [reads and writes] 2.0", "begin degraded", "degraded [] 4.")
		if len(facts.Stalls) != 1 || facts.Stalls[0].From != 7000*ms || facts.Stalls[0].To != 7600*ms {
			t.Errorf("stalls %+v, want one from 7 s to 7.6 s", facts.Stalls)
		}
		if len(facts.Incidents) != 1 || facts.Incidents[0].Kind != results.Degraded || facts.Errors["status 502"] != facts.Incidents[0].Failed {
			t.Errorf("incidents %+v, errors %v", facts.Incidents, facts.Errors)
		}
	})
}
