package outage

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/testbed/support/property"
)

// observations adds the periods of the outages.
type observations struct {
	Observations
	Outages []Outage
}

func request(sent, done time.Duration, failed bool) Probe {
	if failed {
		return Probe{Sent: sent, Done: done, Outcome: Failed}
	}
	return Probe{Sent: sent, Done: done, Outcome: Succeeded}
}

func observe(t rapid.TB, requests []Probe) observations {
	t.Helper()
	slices.SortFunc(requests, func(a, b Probe) int { return int(a.Sent - b.Sent) })
	o, ok := Traffic{Requests: slices.Values(requests), Deadline: 100 * time.Millisecond}.Observe()
	if !ok {
		t.Fatal("too few requests")
	}
	all := observations{Observations: o}
	for _, g := range o.Gaps {
		if g.Verdict == Down {
			all.Outages = append(all.Outages, g.Outage)
		}
	}
	return all
}

// steady returns a request every 100 ms in [from, to), in seconds.
func steady(from, to float64, failed bool) (all []Probe) {
	for at := time.Duration(from*1000) * time.Millisecond; at.Seconds() < to; at += 100 * time.Millisecond {
		all = append(all, request(at, at+2*time.Millisecond, failed))
	}
	return all
}

func TestTraffic(t *testing.T) {
	span := func(from, to float64, censored bool) Outage {
		return Outage{time.Duration(from*1000) * time.Millisecond, time.Duration(to*1000) * time.Millisecond, censored}
	}
	same := func(a, b Outage) bool { // to within the latency
		return (a.From-b.From).Abs() <= 2*ms && (a.To-b.To).Abs() <= 2*ms && a.Censored == b.Censored
	}
	hung := []Probe{{Sent: time.Second, Done: time.Minute, Outcome: Failed}}
	for name, c := range map[string]struct {
		requests   []Probe
		outages    []Outage
		unobserved int
	}{
		"failures":                {slices.Concat(steady(0, 2, false), steady(2, 5, true), steady(5, 7, false)), []Outage{span(2, 5, false)}, 0},
		"one failure":             {slices.Concat(steady(0, 2, false), steady(2, 2.05, true), steady(2.1, 7, false)), nil, 0},
		"a pause":                 {slices.Concat(steady(0, 2, false), steady(3600, 3602, false)), nil, 1},
		"a pause and a straggler": {slices.Concat(steady(0, 2, false), hung, steady(5, 7, false)), nil, 0},
		"failures, then a pause":  {slices.Concat(steady(0, 2, false), steady(2, 3, true), steady(60, 62, false)), []Outage{span(2, 2.9, true)}, 1},
		"a pause, then failures":  {slices.Concat(steady(0, 2, false), steady(60, 61, true), steady(61, 63, false)), []Outage{span(60, 61, true)}, 1},
		"a pause within failures": {slices.Concat(steady(0, 2, false), steady(2, 3, true), steady(60, 61, true), steady(61, 63, false)), []Outage{span(2, 2.9, true), span(60, 61, true)}, 1},
		"no recovery":             {slices.Concat(steady(0, 2, false), steady(2, 5, true)), []Outage{span(2, 4.9, true)}, 0},
		"no success":              {steady(0, 5, true), []Outage{span(0, 4.901, true)}, 0},
	} {
		o := observe(t, c.requests)
		if !slices.EqualFunc(o.Outages, c.outages, same) || len(o.Unobserved) != c.unobserved || o.Resolution > 102*ms {
			t.Errorf("%s: %+v; want %v and %d unobserved", name, o, c.outages, c.unobserved)
		}
	}
}

// TestTrafficHangsUntilTheEnd: the clients are stuck if a request times out, or if several wait.
func TestTrafficHangsUntilTheEnd(t *testing.T) {
	for name, hung := range map[string][]Probe{
		"one times out": {request(2*time.Second, time.Minute, true)},
		"two succeed":   {request(2*time.Second, time.Minute, false), request(2100*ms, time.Minute, false)},
	} {
		o := observe(t, append(steady(0, 2, false), hung...))
		if len(o.Gaps) != 1 || len(o.Outages) != 1 || o.Gaps[0].Lower < 57*time.Second || o.Gaps[0].Lower > 58*time.Second {
			t.Errorf("%s: %+v", name, o.Gaps)
		}
	}
}

// TestTrafficResolution checks that the true length of an outage is within the stated resolution, for open
// and closed loops, and for a service that refuses, delays or drops requests.
func TestTrafficResolution(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		draw := func(name string, least, most int) time.Duration {
			return time.Duration(rapid.IntRange(least, most).Draw(t, name)) * time.Millisecond
		}
		from, length, latency, spacing, timeout := draw("from", 20_000, 21_000), draw("length", 3000, 9000), draw("latency", 1, 200), draw("spacing", 5, 500), draw("timeout", 1000, 5000)
		mode, clients := rapid.SampledFrom([]string{"refuse", "delay", "drop"}).Draw(t, "mode"), rapid.IntRange(0, 4).Draw(t, "closed-loop clients")
		var all []Probe
		stuckUntil := from + length // a closed loop notices the recovery only after its timeout
		for range max(1, clients) {
			for at := time.Duration(0); at < 50*time.Second; at += spacing {
				r := request(at, at+latency, false)
				switch {
				case at < from || at >= from+length:
				case mode == "delay":
					r.Done = from + length + latency
				case mode == "drop":
					r = request(at, at+timeout, true)
				default:
					r = request(at, at+time.Millisecond, true)
				}
				if all = append(all, r); clients > 0 {
					at = r.Done
					if r.Outcome == Failed {
						stuckUntil = max(stuckUntil, r.Done)
					}
				}
			}
		}
		o := observe(t, all)
		if len(o.Outages) != 1 || len(o.Unobserved) != 0 || o.Outages[0].Censored || (o.Outages[0].Length()-(stuckUntil-from)).Abs() > o.Resolution {
			t.Fatalf("%+v; want %v", o, stuckUntil-from)
		}
		if bound := (spacing + latency + ms) * 11 / 10; o.Resolution > bound {
			t.Fatalf("the resolution is %v, want at most %v", o.Resolution, bound)
		}
	})
}

// One client waits 150 ms between requests. A success takes 200 ms, and a refusal 1 ms.
func TestRefusalsDoNotRefineTheResolution(t *testing.T) {
	var all []Probe
	for at := time.Duration(0); at < 50*time.Second; at = all[len(all)-1].Done + 150*ms {
		if at > 20*time.Second && at < 27*time.Second {
			all = append(all, request(at, at+ms, true))
		} else {
			all = append(all, request(at, at+200*ms, false))
		}
	}
	if o := observe(t, all); o.Resolution != 350*ms || len(o.Gaps) != 1 {
		t.Errorf("got a resolution of %v and %d gaps, want 350ms and 1", o.Resolution, len(o.Gaps))
	}
}

// TestScatteredFailures checks that random arrivals with random failures are rarely taken for an outage,
// and do not hide a real one.
func TestScatteredFailures(t *testing.T) {
	const logs = 100
	falseOutages := 0
	for seed := range uint64(logs) {
		random := rand.New(rand.NewPCG(seed, 0))
		var healthy, down []Probe
		for at := time.Duration(0); at < 2*time.Minute; at += time.Duration(random.ExpFloat64() * float64(50*time.Millisecond)) {
			r := request(at, at+time.Millisecond, random.Float64() < 0.3)
			healthy = append(healthy, r)
			r = request(r.Sent, r.Done, r.Outcome == Failed || at/(3*time.Second) == 10)
			down = append(down, r)
		}
		falseOutages += len(observe(t, healthy).Outages)
		o := observe(t, down)
		if !slices.ContainsFunc(o.Outages, func(o Outage) bool { return (o.Length() - 3*time.Second).Abs() < 700*time.Millisecond }) {
			t.Errorf("seed %d: %+v", seed, o)
		}
	}
	if falseOutages > 4 {
		t.Errorf("%d outages in %d healthy logs", falseOutages, logs)
	}
}
