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
	"nines/internal/outage"
	"nines/internal/testenv"
)

var firstSeed = flag.Uint64("seed", 0, "the seed of the first simulated service")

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

type scores struct{ bounds, counted, thresholds, healthy, exact, live score }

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
	allowed := 0.01
	if seeds == few { // one wrong case in so few is within that
		allowed = 0.1
	}
	all.bounds.want(t, "the true length is within the bounds", allowed)
	all.healthy.want(t, "a healthy service has no outage", allowed)
	all.live.want(t, "the live lines have the outages of the report", allowed)
	all.counted.want(t, "a distinct outage is counted, and not only covered by an upper bound", 2*allowed)
	all.thresholds.want(t, "a threshold that the truth violates does not pass", 0)
	all.exact.want(t, "a clean outage is exact to the resolution", 0)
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

	var longest, total, writes time.Duration
	for _, i := range s.incidents {
		if i.shape == slowdown {
			continue
		}
		gaps := &sum.Gaps
		switch {
		case i.node != "":
			gaps = &sum.ByNode[1].Gaps
		case i.kind != 0:
			gaps, writes = &sum.ByKind[slices.IndexFunc(sum.ByKind, func(k analysis.KindOut) bool { return k.Kind == bench.Write.String() })].Gaps, writes+i.Length()
		default:
			longest, total, writes = max(longest, i.Length()), total+i.Length(), writes+i.Length()
		}
		// Only a part of an outage is observed if a pause of the prober hides the rest.
		found := overlapping(gaps.List, outage.Outage{From: i.From, To: i.To + s.latency})
		lower, upper := boundsOf(append(overlapping(gaps.Uncounted, outage.Outage{From: i.From, To: i.To + s.latency}), found...))
		upper = max(upper, toDuration(gaps.NoiseFloor))
		all.bounds.check(lower <= i.Length() && i.Length() <= upper, describe("%v is not between %v and %v", i, lower, upper))
		// Otherwise it may be impossible to tell it from slow responses, or from a shortage of connections.
		if i.Length() > 2*(s.latency+s.jitter+i.extra) && s.pauses == nil && !s.errorsHang && s.errors < 0.3 {
			all.counted.check(len(found) > 0, describe("%v is not counted", i))
		}
		if clean {
			all.exact.check(len(found) == 1 && (toDuration(found[0].Length)-i.Length()).Abs() <= toDuration(gaps.Resolution)+s.latency/20,
				describe("%v is reported as %v", i, found))
		}
	}
	for metric, truth := range map[string]time.Duration{"gap_max": longest, "gap_total": total, "write_downtime": writes} {
		if truth > 0 && (metric != "write_downtime" || !s.readOnly) {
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

// boundsOf returns the bounds on the length of one outage that was reported as these gaps.
func boundsOf(gaps []analysis.Outage) (lower, upper time.Duration) {
	for _, g := range gaps {
		lower, upper = max(lower, toDuration(g.Lower)), max(upper, toDuration(g.Upper))
	}
	return lower, upper
}

// evaluate evaluates a threshold as if every validity check had passed, so that only the bounds decide.
func evaluate(t *testing.T, text string, sum *analysis.Summary) threshold.Result {
	t.Helper()
	th, err := threshold.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	valid := *sum
	valid.Valid, valid.Gates, valid.InvalidMetrics = true, nil, nil
	return th.Evaluate([]analysis.Summary{valid}, nil)[0]
}
