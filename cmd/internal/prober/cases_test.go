package prober

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/threshold"
	"nines/results"
	"nines/results/measure/outage"
	"nines/testbed/support/golden"
)

func url(s *service) *service {
	s.nodes, s.readOnly, s.connections, s.rate, s.length = 1, true, 64, 100, 25*time.Second
	return s
}

// lowerRate lowers the rate as a watch does for a slow service.
func lowerRate(s *service) *service {
	s.rate = SustainableRate(s, s.rate, s.latency)
	return s
}

func TestThresholdsOnShapesOfOutages(t *testing.T) {
	const pass, fail, inconclusive = threshold.Pass, threshold.Fail, threshold.Inconclusive
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		*service
		line       string // how the values of the only line begin
		thresholds map[string]threshold.Status
	}{
		"a freeze, and then a cold cache": {
			url(&service{latency: 5 * ms, incidents: []incident{{Outage: between(6000, 11000), shape: hang, extra: time.Second, slowFor: 5 * time.Second}}}),
			"down [n1] 6.00 s ± 10 ms", map[string]threshold.Status{"gap_max < 1s": fail, "gap_max < 4.5s": fail, "gap_max < 5.5s": fail, "gap_max < 6.5s": pass,
				"error_rate = 0": pass, "success_ratio > 90%": fail},
		},
		"a drain with late responses": {
			url(&service{latency: 10 * ms, stragglers: 1. / 70, incidents: []incident{{Outage: between(6000, 9000), shape: refuse}}}),
			"down [n1] 3.0", map[string]threshold.Status{"gap_max < 2s": fail, "gaps = 1": pass, "gap_max < 3.2s": pass},
		},
		"refusals amid jitter": {
			url(&service{latency: 5 * ms, jitter: 300 * ms, incidents: []incident{{Outage: between(6000, 8000), shape: refuse}}}),
			"down [n1] 2.", map[string]threshold.Status{"gap_max < 1.9s": fail, "gap_total < 3s": pass},
		},
		"a pause whose backlog drains slowly": {
			url(&service{latency: 5 * ms, incidents: []incident{{Outage: between(3000, 6000), shape: hang, backlog: true, extra: 2700 * ms, slowFor: 27 * time.Second}}}),
			"down [n1] 3.0", map[string]threshold.Status{"gap_max < 1s": fail, "gap_total < 2.9s": fail},
		},
		"a slowdown": {
			url(&service{latency: 5 * ms, incidents: []incident{{Outage: between(6000, 6001), shape: slowdown, extra: 400 * ms, slowFor: time.Hour}}}),
			"down [n1] 400 ms", map[string]threshold.Status{"gap_max < 300ms": fail, "gaps = 0": fail, "gap_max < 1s": pass},
		},
		"a steadily slow service": {lowerRate(url(&service{latency: 800 * ms})), "", map[string]threshold.Status{"gaps = 0": pass, "gap_total = 0": pass, "gap_max < 200ms": pass}},
		"steady jitter":           {url(&service{latency: 5 * ms, jitter: 300 * ms}), "", map[string]threshold.Status{"gap_total < 1s": pass, "gap_max < 1s": pass}},
		"steady batches": {url(&service{latency: ms, batch: 200 * ms}), "", map[string]threshold.Status{
			"gap_max < 150ms": inconclusive, "gap_total < 4s": inconclusive, "gap_max < 300ms": pass}},
		"an outage while the prober is paused": {
			url(&service{latency: ms, pauses: []outage.Outage{between(4000, 17000)}, incidents: []incident{{Outage: between(6000, 12000), shape: refuse}}}),
			"unobserved [n1] 13.0", map[string]threshold.Status{"gap_max < 1s": inconclusive, "median(gap_max) < 1s": inconclusive, "gap_max < 14s": pass},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r, sum := c.watch(t, 1)
			if got := r.endedValues(); !strings.HasPrefix(got, c.line) || len(r.Outages) != strings.Count(c.line, "down") {
				t.Errorf("got\n%s\nwant only %q", got, c.line)
			}
			if c.line == "" && len(r.all) > 0 {
				t.Errorf("a healthy service has the live lines %q", r.all)
			}
			messages.Check(t, name, golden.Words(r.text()))
			for text, want := range c.thresholds {
				if got := evaluate(t, text, &sum); got.Status != want {
					t.Errorf("%s: status %d (%s), want %d", text, got.Status, got.Detail, want)
				}
			}
		})
	}
}

// TestHangingBackend: probes that hang use up our connections. That is neither an outage, nor an error, nor
// a fault of anybody's connection pool.
func TestHangingBackend(t *testing.T) {
	for _, share := range []float64{0.1, 0.5} {
		s := url(&service{latency: ms, errors: share, errorsHang: true, errorsIn: between(4000, 14000)})
		s.length = 30 * time.Second
		r, sum := s.watch(t, 1)
		incidents := slices.DeleteFunc(sum.Facts.Incidents, func(i results.Incident) bool { return i.Kind == results.Reconnecting })
		if len(r.Outages) > 0 || len(incidents) != 1 || incidents[0].Kind != results.Degraded {
			t.Fatalf("%v hang: want one degraded period and nothing else, got\n%s", share, strings.Join(r.all, "\n"))
		}
		if got := float64(incidents[0].Failed) / float64(incidents[0].Probes); got < share*0.8 || got > share*1.2 {
			t.Errorf("%v hang: %v of the probes failed", share, got)
		}
		if c := sum.Counts; len(r.samples) == int(c.Due) || c.Due-c.OK-c.Unfinished.Inferred != uint64(incidents[0].Failed) {
			t.Errorf("%v hang: %d probes give the counts %+v, want some left out and %d errors", share, len(r.samples), c, incidents[0].Failed)
		}
	}
}

// TestSleepIsUnobserved: the clock of a sleeping machine stops, so its probes show no gap.
func TestSleepIsUnobserved(t *testing.T) {
	s := &scenario{nodes: 1, length: 8 * time.Second, sleeps: []time.Duration{3050 * ms}}
	sum := s.run(t).analyze(s)
	messages := golden.Open(t)
	for _, text := range []string{"gap_max < 30m", "write_downtime < 30m", "gaps = 0"} {
		got := evaluate(t, text, &sum)
		if got.Status != threshold.Inconclusive {
			t.Errorf("%s after an hour of sleep: status %d (%s)", text, got.Status, got.Detail)
		}
		messages.Check(t, text, golden.Words(got.Detail))
	}
}

// TestAnnouncedNodeIsReportedAsBack covers a node whose outage hardly exceeds that of the whole cluster.
func TestAnnouncedNodeIsReportedAsBack(t *testing.T) {
	announced := 0
	for lead := time.Duration(100); lead <= 700; lead += 50 {
		s := &service{nodes: 3, connections: 64, rate: 100, length: 8 * time.Second, latency: ms, incidents: []incident{
			{Outage: between(4000-lead, 6000), shape: refuse, node: "n1"},
			{Outage: between(4000, 6000), shape: refuse},
		}}
		r, _ := s.watch(t, 1)
		lines := strings.Join(r.all, "\n")
		if !strings.Contains(lines, "n1 went down") {
			continue
		}
		announced++
		if !slices.ContainsFunc(r.lines, func(o Outage) bool { return o.Node == "n1" }) {
			t.Errorf("n1 failed %d ms before the others, and the end of its outage is missing:\n%s", lead, lines)
		}
	}
	if announced == 0 {
		t.Error("no outage of n1 was announced")
	}
}
