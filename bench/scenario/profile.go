package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	yaml "go.yaml.in/yaml/v4"

	"nines/bench"
	"nines/internal/humanize"
)

// A Rate is a number of operations per second, or a fraction of each system's knee.
type Rate struct {
	PerSecond float64 // 0 if OfKnee is set
	OfKnee    float64 // 0 if PerSecond applies to all systems
}

// at returns the absolute rate for a system with this knee.
func (r Rate) at(knee float64) Rate { return Rate{PerSecond: cmp.Or(r.OfKnee*knee, r.PerSecond)} }

// A Ramp changes the rate linearly, starting at the base instant.
type Ramp struct {
	To   Rate
	Over time.Duration
}

// A Change sets the rate from a given time on.
type Change struct {
	At time.Duration
	Rate
}

// shapes are the fields of load that vary the rate. At most one may be given.
var shapes = []string{"ramp", "burst", "diurnal", "schedule"}

// A Choice documents an arrival process or a shape of the rate.
type Choice struct{ Name, Does, Example string }

// Spacings lists the arrival processes.
func Spacings() []Choice {
	return []Choice{
		{Name: string(Constant), Does: "Open loop, evenly spaced at load.rate"},
		{Name: string(Poisson), Does: "Open loop, a Poisson process at load.rate. This models many independent users"},
		{Name: string(Closed), Does: "Closed loop, with no target rate. Each of load.sessions sends its next operation when the previous one completes. A stall " +
			"then also stops the load, which hides it from the latency percentiles (coordinated omission)"},
	}
}

// Shapes lists the ways in which the rate of an open loop can vary.
func Shapes() []Choice {
	return []Choice{
		{shapes[0], "Change the rate linearly, then hold it. By default the ramp takes the whole measured period", "ramp: {to: 4000, over: 20s}"},
		{shapes[1], "Multiply the rate at the end of every period", "burst: {times: 4, every: 10s, for: 1s}"},
		{shapes[2], "Vary the rate as a sine wave. It rises first, and the amplitude is a fraction of load.rate", "diurnal: {amplitude: 50%, period: 20s}"},
		{shapes[3], "Set the rate in steps. This replaces load.rate", "schedule: [{at: 0s, rate: 500}, {at: 10s, rate: 2000}]"},
	}
}

// minPeriod limits how often the rate changes. Changes within one time bucket of the analysis would only
// make arrivals burstier than specified.
const minPeriod = 100 * time.Millisecond

// optional is the codec for a pointer that is nil if the field is missing.
func optional[T any](p **T, of func(*T) codec) codec {
	return codec{
		read: func(d *decoder, path string, n *yaml.Node) {
			*p = new(T)
			of(*p).read(d, path, n)
		},
		write: func() *yaml.Node {
			if *p == nil {
				return nil
			}
			return of(*p).write()
		},
		shape: func() shape { return of(new(T)).shape() },
	}
}

// Profile returns the rate over the measured period. Rates that are relative to a knee must first be
// converted by [Scenario.For].
func (l *Load) Profile() bench.Profile {
	p := bench.Profile{Rate: l.Rate, Burst: l.Burst, Diurnal: l.Diurnal}
	if l.Ramp != nil {
		p.Ramp = &bench.Ramp{To: l.Ramp.To.PerSecond, Over: l.Ramp.Over}
	}
	for _, c := range l.Schedule {
		p.Schedule = append(p.Schedule, bench.Change{At: c.At, Rate: c.PerSecond})
	}
	return p
}

// ofKnee reports whether any rate is relative to a knee.
func (l *Load) ofKnee() bool {
	return l.OfKnee > 0 || l.Ramp != nil && l.Ramp.To.OfKnee > 0 ||
		slices.ContainsFunc(l.Schedule, func(c Change) bool { return c.OfKnee > 0 })
}

// shapesGiven lists which of the load's fields ramp, burst, diurnal and schedule are set.
func (d *decoder) shapesGiven() (names []string) {
	for _, name := range shapes {
		if d.given("load." + name) {
			names = append(names, name)
		}
	}
	return names
}

// completeShape fills in the shape's defaults. A ramp lasts for the measured period, and the first rate
// of a schedule becomes the load's rate.
func (d *decoder) completeShape(s *Scenario) {
	l := &s.Load
	if cycle := l.cycle(); cycle > s.Duration {
		derive(d, s, "duration", &s.Duration, cycle)
	}
	if l.Ramp != nil && !d.given("load.ramp.over") {
		l.Ramp.Over = s.Duration
		s.derived = append(s.derived, "load.ramp.over")
	}
	if len(l.Schedule) > 0 && !d.given("load.rate") {
		l.Rate, l.OfKnee = l.Schedule[0].PerSecond, l.Schedule[0].OfKnee
	}
}

// cycle returns how long the rate takes to go through its shape once, or 0 if that follows from the duration.
func (l *Load) cycle() time.Duration {
	switch {
	case l.Ramp != nil:
		return l.Ramp.Over
	case l.Burst != nil:
		return l.Burst.Every
	case l.Diurnal != nil:
		return l.Diurnal.Period
	}
	return 0
}

// completeAbandon raises the default client timeout if it would cut off the deadline, or the attempts of the policy. The
// last attempt has until the deadline to succeed.
func (d *decoder) completeAbandon(s *Scenario) {
	l := &s.Load
	needed := l.Deadline
	if d.cat.PolicyTime != nil {
		needed += d.cat.PolicyTime(l.Policy)
	}
	if needed > l.Abandon {
		derive(d, s, "load.abandon", &l.Abandon, min(needed, maxDuration))
	}
}

// checkShape validates the shape of the rate. It removes an invalid shape, so that nothing is computed
// from it.
func (d *decoder) checkShape(s *Scenario) {
	given := d.shapesGiven()
	if len(given) == 0 {
		return
	}
	path := "load." + given[0]
	defer func() {
		if d.anyBad(path) || len(given) > 1 {
			s.Load.Ramp, s.Load.Burst, s.Load.Diurnal, s.Load.Schedule = nil, nil, nil, nil
		}
	}()
	switch l := &s.Load; {
	case len(given) > 1:
		d.failf("load."+given[1], "the rate can have only one shape: want %s or %s, not both", given[0], given[1])
	case l.Arrivals == Closed && d.ok("load.arrivals"):
		d.failf(path, "a closed loop has no rate to vary: remove it, or set arrivals to poisson or constant")
	case d.anyBad(path):
	case l.Ramp != nil:
		d.require(path, "to", "the final rate, as in ramp: {to: 4000}")
	case l.Burst != nil:
		d.checkBurst(path, l.Burst)
		d.checkCycles(join(path, "every"), l.Burst.Every, s)
	case l.Diurnal != nil:
		d.require(path, "amplitude", "the amplitude as a fraction of the rate, as in diurnal: {amplitude: 50%, period: 20s}")
		d.require(path, "period", "the length of one cycle, as in diurnal: {amplitude: 50%, period: 20s}")
		d.checkCycles(join(path, "period"), l.Diurnal.Period, s)
	default:
		d.checkSchedule(path, s)
	}
}

// maxCycles limits the cycles of a periodic rate, because the analysis holds all of them in memory.
const maxCycles = 1_000_000

func (d *decoder) checkCycles(path string, period time.Duration, s *Scenario) {
	if period > 0 && d.ok(path, "duration") && s.Duration/period > maxCycles {
		d.failf(path, "%s would be %d cycles in %s, but the limit is %d: want a longer period", humanize.Span(period), int64(s.Duration/period), humanize.Span(s.Duration), maxCycles)
	}
}

// require reports a field that is missing.
func (d *decoder) require(path, name, what string) {
	if !d.given(join(path, name)) {
		d.failf(join(path, name), "is missing: want %s", what)
	}
}

func (d *decoder) checkBurst(path string, b *bench.Burst) {
	const example = ", as in burst: {times: 4, every: 10s, for: 1s}"
	d.require(path, "times", "the factor by which a burst multiplies the rate"+example)
	d.require(path, "every", "a period"+example)
	d.require(path, "for", "the duration of a burst"+example)
	if !d.anyBad(path) && b.For >= b.Every {
		d.failf(join(path, "for"), "%s of every %s leaves no time between bursts: want less", humanize.Span(b.For), humanize.Span(b.Every))
	}
}

func (d *decoder) checkSchedule(path string, s *Scenario) {
	const example = ": want schedule: [{at: 0s, rate: 500}, {at: 10s, rate: 2000}]"
	if d.given("load.rate") && s.Load.Schedule[0].Rate != (Rate{s.Load.Rate, s.Load.OfKnee}) {
		d.failf("load.rate", "load.schedule already sets the rate: remove one of them")
	}
	for i, c := range s.Load.Schedule {
		at := fmt.Sprintf("%s[%d]", path, i)
		for _, name := range []string{"at", "rate"} {
			if !d.given(join(at, name)) {
				d.failf(join(at, name), "is missing%s", example)
			}
		}
		switch {
		case d.anyBad(at):
		case i == 0 && c.At != 0:
			d.failf(join(at, "at"), "%s: the first entry sets the rate of the warm-up and of the start of the measured period: want 0s", humanize.Span(c.At))
		case i == 0 && c.Rate == (Rate{}):
			d.failf(join(at, "rate"), "0: the warm-up runs at the first rate: want more than 0 operations per second")
		case i > 0 && c.At <= s.Load.Schedule[i-1].At:
			d.failf(join(at, "at"), "%s is listed after %s: want increasing times", humanize.Span(c.At), humanize.Span(s.Load.Schedule[i-1].At))
		case c.At >= s.Duration && d.ok("duration"):
			d.failf(join(at, "at"), "%s is not within the measured period of %s", humanize.Span(c.At), humanize.Span(s.Duration))
		}
	}
}

// arrivals is the codec for the name of an arrival process.
func arrivals(a *Arrivals) codec {
	c := oneOf(a, "arrival process", Constant, Poisson, Closed)
	read := c.read
	c.read = func(d *decoder, path string, n *yaml.Node) {
		if n.Kind == yaml.ScalarNode && slices.Contains(shapes, n.Value) {
			d.failf(path, "%s is a shape of the rate, not an arrival process: set arrivals to poisson or constant, and add %s: {…} next to it; see nines list arrivals",
				n.Value, n.Value)
			return
		}
		read(d, path, n)
	}
	return c
}
