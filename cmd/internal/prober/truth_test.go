package prober

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/threshold"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results/measure/outage"
)

// TestSimulatedServices asserts rates that chance can miss, so it ignores [testenv.FirstSeed].
var firstSeed = flag.Uint64("seed", 0, "the first seed of TestSimulatedServices")

// A score counts how often a property was checked, and lists the cases in which it did not hold.
type score struct {
	mu      sync.Mutex
	checked int
	wrong   []string
}

func (s *score) check(holds bool, describe func() string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.checked++; !holds {
		s.wrong = append(s.wrong, describe())
	}
}

// want fails if the property is wrong in more than a fraction of the cases.
func (s *score) want(t *testing.T, name string, fraction float64) {
	t.Helper()
	t.Logf("%s: wrong in %d of %d", name, len(s.wrong), s.checked)
	if slices.Sort(s.wrong); s.checked == 0 || float64(len(s.wrong)) > fraction*float64(s.checked) {
		t.Errorf("%s: want at most %g%% wrong:\n%s", name, 100*fraction, strings.Join(s.wrong[:min(len(s.wrong), 20)], "\n"))
	}
}

type scores struct{ bounds, counted, aboveFloor, thresholds, healthy, exact, live score }

// TestSimulatedServices compares what a watch reports with the truth, for random services.
func TestSimulatedServices(t *testing.T) {
	const few, many = 40, 2000
	seeds := testenv.Seeds[uint64](few, many)
	var all scores
	t.Run("cases", func(t *testing.T) {
		const workers = 4
		for worker := range uint64(workers) {
			t.Run(fmt.Sprint(worker), func(t *testing.T) {
				t.Parallel()
				for seed := worker; seed < seeds; seed += workers {
					all.simulate(t, *firstSeed+seed)
				}
			})
		}
	})
	allowed := func(fraction float64) float64 {
		if seeds == few { // one wrong case in so few is within that
			return 0.1
		}
		return fraction
	}
	all.counted.want(t, "an outage above the floor is counted, to within 25% or two probe periods", allowed(0.01))
	all.aboveFloor.want(t, "an incident is above the floor", 0.25)
	all.healthy.want(t, "a healthy service has no outage", allowed(1./200))
	all.bounds.want(t, "the true length is within the bounds", allowed(0.01))
	all.live.want(t, "the live lines have the outages of the report", allowed(0.01))
	all.thresholds.want(t, "a threshold that the truth violates does not pass", 0)
	all.exact.want(t, "a clean outage is exact to the resolution", 0)
}

// window returns the period in which clients can notice an incident.
func (s *service) window(i incident) outage.Outage {
	w := i.Outage
	if i.shape == slowdown {
		w.To = i.From
	}
	if !i.backlog {
		w.To += i.extra
	}
	w.To = min(w.To+s.latency+s.jitter+s.batch, s.length)
	return w
}

// recordedPauses returns the periods between two successes in the service's own record that begin in the window of an
// incident, by one of their timestamps.
func (s *service) recordedPauses(i incident, timeOf func(response) time.Duration) (periods []outage.Outage) {
	times := []time.Duration{s.length}
	for _, r := range s.served {
		if i.affects(r.node, r.kind) && r.done < s.length {
			times = append(times, timeOf(r))
		}
	}
	slices.Sort(times)
	w := s.window(i)
	for n := 1; n < len(times) && times[n-1] < w.To; n++ {
		if times[n] > w.From {
			periods = append(periods, outage.Outage{From: times[n-1], To: times[n]})
		}
	}
	if times[0] > w.From {
		periods = append(periods, outage.Outage{To: times[0]})
	}
	return periods
}

func arrival(r response) time.Duration    { return r.arrived }
func completion(r response) time.Duration { return r.done }

// truth returns the periods in which an incident certainly left its clients without service.
func (s *service) truth(i incident) (periods []outage.Outage) {
	if i.shape == refuse || i.shape == silence {
		return []outage.Outage{{From: i.From, To: min(i.To, s.length)}}
	}
	for _, p := range s.recordedPauses(i, completion) {
		p.From = max(p.From, i.From)
		p.To = min(p.To, s.window(i).To)
		periods = append(periods, p)
	}
	return periods
}

// lengths returns the total and the longest of the periods that are longer than least.
func lengths(periods []outage.Outage, least time.Duration) (total, longest time.Duration) {
	for _, p := range periods {
		if p.Length() > least {
			total += p.Length()
			longest = max(longest, p.Length())
		}
	}
	return total, longest
}

// observable returns the parts of the periods in which the prober was running.
func (s *service) observable(periods []outage.Outage) (parts []outage.Outage) {
	blind := outage.BlindSpots{Unobserved: s.pauses}
	for _, p := range periods {
		parts = append(parts, blind.Remove(p, 0)...)
	}
	return parts
}

func (all *scores) simulate(t *testing.T, seed uint64) {
	outages, clean := []int{0, 0, 0, 1, 1, 1, 2, 2, 2, 2}[seed%10], seed%10 == 9
	s := randomService(rand.New(rand.NewPCG(seed, 0)), outages, clean)
	r, sum := s.watch(t, seed)
	describe := func(format string, args ...any) func() string {
		return func() string {
			return fmt.Sprintf("seed %d: %s\n  %v\n  %s", seed, fmt.Sprintf(format, args...), s, strings.ReplaceAll(r.text(), "\n", "\n  "))
		}
	}
	if outages == 0 {
		all.healthy.check(len(r.Outages) == 0, describe("a false outage"))
	}
	reported := r.analyzed(&sum)
	all.live.check(slices.EqualFunc(r.Outages, reported, func(a, b Outage) bool { return a.What == b.What && (a.Length()-b.Length()).Abs() <= a.Resolution }),
		describe("the report has %q", measured(reported)))

	truths := make(map[string]time.Duration)
	for n, i := range s.incidents {
		gaps := &sum.Gaps
		switch {
		case i.node != "":
			gaps = &sum.ByNode[1].Gaps
		case i.kind != 0:
			gaps = &sum.ByKind[slices.IndexFunc(sum.ByKind, func(k analysis.KindOut) bool { return k.Kind == bench.Write.String() })].Gaps
		}
		window, truth, period := s.window(i), s.truth(i), toDuration(gaps.Resolution)
		if n+1 < len(s.incidents) {
			window.To = min(window.To, s.incidents[n+1].From)
		}
		found := overlapping(gaps.List, window)
		var counted, lower time.Duration
		for _, o := range found {
			counted += toDuration(o.Length)
			lower += toDuration(o.Lower)
		}
		total, longest := lengths(truth, toDuration(gaps.Threshold)+period)
		// Dead connections and a cold cache prolong what clients see.
		silent, _ := lengths(s.recordedPauses(i, completion), toDuration(gaps.Threshold))
		failing, _ := lengths(s.recordedPauses(i, arrival), toDuration(gaps.Threshold))
		most := max(total, silent, failing)
		least, _ := lengths(s.observable(truth), toDuration(max(gaps.Threshold, gaps.Floor))+period)
		if i.shape != slowdown {
			all.aboveFloor.check(least > 0, describe("%v is below the floor", i))
		}
		if least > 0 {
			all.counted.check(counted >= least-max(least/4, 2*period) && counted <= most+max(most/4, 2*period),
				describe("%v is %v to %v, but counted as %v", i, least, most, counted))
		}
		upper := upperBound(gaps, window)
		all.bounds.check(lower <= most && total <= upper, describe("%v is %v to %v, but the bounds are %v and %v", i, total, most, lower, upper))
		if clean {
			all.exact.check(len(found) == 1 && (counted-i.Length()).Abs() <= period+s.latency/20, describe("%v is reported as %v", i, found))
		}
		if i.node == "" && !s.readOnly {
			truths["write_downtime"] += total
		}
		if i.node == "" && i.kind == 0 {
			truths["gap_total"] += total
			truths["gap_max"] = max(truths["gap_max"], longest)
		}
	}
	for metric, truth := range truths {
		if truth > 0 {
			text := fmt.Sprintf("%s < %v", metric, truth)
			result := evaluate(t, text, &sum)
			all.thresholds.check(result.Status != threshold.Pass, describe("%s passes with %s", text, result.Detail))
		}
	}
}

func toDuration(ms analysis.MS) time.Duration { return time.Duration(ms * 1e6) }

func overlapping(list []analysis.Outage, period outage.Outage) []analysis.Outage {
	return slices.DeleteFunc(slices.Clone(list), func(o analysis.Outage) bool {
		return toDuration(o.Start) >= period.To || toDuration(o.Start+o.Length) <= period.From
	})
}

// upperBound returns how much downtime the gaps allow in a period.
func upperBound(gaps *analysis.Outages, period outage.Outage) (upper time.Duration) {
	for _, g := range overlapping(slices.Concat(gaps.List, gaps.Uncounted), period) {
		upper += toDuration(g.Upper)
	}
	return upper
}

// evaluate evaluates a threshold as if every validity check had passed, so that only the bounds decide.
func evaluate(t *testing.T, text string, sum *analysis.Summary) threshold.Result {
	t.Helper()
	th, err := threshold.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	valid := *sum
	valid.Valid, valid.Gates = true, nil
	return th.Evaluate([]analysis.Summary{valid}, nil)[0]
}
