package validity

import (
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
)

// There are 20,000 arrivals in 10 s, or 20 per 10 ms bin. Delaying each send to the next multiple of 50
// ms puts about 100 in every fifth bin and none in the others, which is far too bursty.
func TestArrivalsGate(t *testing.T) {
	sent := func(arrivals string, dues []time.Duration, hold time.Duration) record.Input {
		in := record.Input{Facts: recordtest.Facts(10 * time.Second)}
		in.Facts.Arrivals = arrivals
		for _, due := range dues {
			at := due
			if hold > 0 {
				at = (due + hold - 1) / hold * hold
			}
			in.Samples = append(in.Samples, bench.Sample{Due: due, Sent: at, Done: at + msec, Class: bench.Main, Outcome: bench.OK})
		}
		return in
	}
	random, even := recordtest.Poisson(2000, 9, 10*time.Second), recordtest.Every(500*time.Microsecond, 0, 10*time.Second)
	r := rand.New(rand.NewPCG(1, 1))
	var paired []time.Duration // arrivals in pairs, which doubles the variance
	for at := 0.0; at < 10; at += r.ExpFloat64() / 1000 {
		paired = append(paired, time.Duration(at*1e9), time.Duration(at*1e9))
	}
	for _, c := range []struct {
		name, arrivals string
		dues           []time.Duration
		hold           time.Duration
		want           string
	}{
		{"poisson", "poisson", random, 0, passes},
		{"poisson in bursts", "poisson", random, 50 * msec, warns},
		{"pairs are not poisson", "poisson", paired, 0, fails},
		{"constant is not poisson", "poisson", even, 0, fails},
		{"constant", "constant", even, 0, passes},
		{"constant in bursts", "constant", even, 50 * msec, warns},
		{"poisson is not constant", "constant", random, 0, fails},
	} {
		g, _, ok := newTrial(sent(c.arrivals, c.dues, c.hold)).arrivals(true, nil)
		if !ok {
			t.Errorf("%s: no gate", c.name)
		}
		wants(t, c.name, g, c.want)
		if c.want == warns { // bursts fail the check if the send lag is also too high
			g, _, _ := newTrial(sent(c.arrivals, c.dues, c.hold)).arrivals(false, nil)
			wants(t, c.name+", late", g, fails)
		}
	}
	dropped := sent("poisson", random, 0) // requests are dropped for 1 s, which is not an error of the arrival process
	for i := range dropped.Samples {
		if s := &dropped.Samples[i]; s.Due >= 5*time.Second && s.Due < 6*time.Second {
			s.Outcome, s.Sent, s.Done = bench.Dropped, bench.Never, bench.Never
		}
	}
	g, _, _ := newTrial(dropped).arrivals(true, nil)
	wants(t, "dropped", g, warns)
	extra := sent("poisson", paired, 0)
	extra.Faults = []bench.Interval{{Fault: "isolate(all) + requests(leader, 20)"}}
	for name, in := range map[string]record.Input{
		"extra":   extra,
		"closed":  sent(record.ClosedLoop, even, 0),
		"nothing": sent("poisson", nil, 0),
		"few":     sent("poisson", random[:20], 0),
	} {
		if g, _, ok := newTrial(in).arrivals(true, nil); ok {
			t.Errorf("%s: %+v, want no gate", name, g)
		}
	}
}

// Arrivals are compared with the intended rate at each time. A different shape or level fails the check.
func TestProfileGate(t *testing.T) {
	const end = 10 * time.Second
	ramp := bench.Profile{Rate: 500, Ramp: &bench.Ramp{To: 3500, Over: end}}
	burst := bench.Profile{Rate: 1000, Burst: &bench.Burst{Times: 6, Every: time.Second, For: 200 * msec}}
	made := func(p bench.Profile, even bool) (dues []time.Duration) {
		next := bench.PoissonProfile(p, 0, end, rand.New(rand.NewPCG(1, 1)))
		if even {
			next = bench.ConstantProfile(p, 0, end)
		}
		for due, ok := next(); ok; due, ok = next() {
			dues = append(dues, due)
		}
		return dues
	}
	for _, c := range []struct {
		name     string
		meant    bench.Profile
		arrivals string
		dues     []time.Duration
		want     string
	}{
		{"ramp", ramp, "poisson", made(ramp, false), passes},
		{"even ramp", ramp, "constant", made(ramp, true), passes},
		{"burst", burst, "poisson", made(burst, false), passes},
		{"even burst", burst, "constant", made(burst, true), passes},
		{"steady instead of a ramp", ramp, "poisson", made(bench.Profile{Rate: 2000}, false), fails},
		{"ramp instead of bursts", burst, "poisson", made(ramp, false), fails},
		{"even instead of random", ramp, "poisson", made(ramp, true), fails},
		{"the right course, a tenth too fast", ramp, "poisson", made(bench.Profile{Rate: 550, Ramp: &bench.Ramp{To: 3850, Over: end}}, false), fails},
		{"the right course, a thousandth too slow", ramp, "constant", made(bench.Profile{Rate: 499.5, Ramp: &bench.Ramp{To: 3496.5, Over: end}}, true), fails},
	} {
		in := record.Input{Facts: recordtest.Facts(end)}
		in.Facts.Arrivals, in.Facts.Profile = c.arrivals, &c.meant
		for _, due := range c.dues {
			in.Samples = append(in.Samples, bench.Sample{Due: due, Sent: due, Done: due + msec, Class: bench.Main, Outcome: bench.OK})
		}
		g, _, ok := newTrial(in).arrivals(true, nil)
		if !ok {
			t.Errorf("%s: no gate", c.name)
		}
		wants(t, c.name, g, c.want)
		in.Facts.Kind = results.WatchKind
		in.Facts.MinOutage = 100 * msec // a watch, which skips probes while the service is slow
		if g, _, ok := newTrial(in).arrivals(true, nil); ok && !g.Pass {
			t.Errorf("%s fails a watch: %s", c.name, g.Saw)
		}
	}
}
