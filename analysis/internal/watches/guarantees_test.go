package watches_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/watches"
	"nines/bench"
	"nines/internal/testenv"
	"nines/results"
)

var levels = []results.WatchLevel{results.EveryChange, results.LatestValue}

// failedChecks returns the checks of events that did not pass.
func failedChecks(in analysis.Input) []analysis.Check {
	return slices.DeleteFunc(analysis.Checks(in), func(c analysis.Check) bool {
		unclaimed := c.Name == "events-unique" && in.Facts.Guarantees.Watches == results.LatestValue
		return !strings.HasPrefix(c.Name, "events-") || c.Verdict == analysis.VerdictOK || unclaimed && c.Verdict == analysis.VerdictNA
	})
}

func TestCorrectStreamsPass(t *testing.T) {
	for seed := range testenv.SeedRange(100, 3000) {
		for _, level := range levels {
			r := rand.New(rand.NewPCG(seed, 1))
			in := generate(r, level, 200).input()
			r.Shuffle(len(in.Samples), func(i, j int) { in.Samples[i], in.Samples[j] = in.Samples[j], in.Samples[i] })
			if failed := failedChecks(in); len(failed) > 0 {
				t.Fatalf("seed %d, %s: %+v", seed, level, failed)
			}
		}
	}
}

// A plant makes one error at the event i of a watcher, and returns the revision that the finding must name. It returns
// 0 and changes nothing if that event does not suit it.
type plant func(s *stream, events *[]bench.Sample, i int) (revision uint64)

// insertAfter adds an event that guarantees nothing.
func insertAfter(events *[]bench.Sample, i int, e bench.Sample) uint64 {
	at := (*events)[i].Done + 1
	e.Due, e.Sent, e.Done, e.Expect = at, at, at, 0
	*events = slices.Insert(*events, i+1, e)
	return e.Arg
}

func (s *stream) writeOf(e bench.Sample) bench.Sample { return s.writes[e.Result-s.writes[0].Arg] }

func repeat(_ *stream, events *[]bench.Sample, i int) uint64 {
	return insertAfter(events, (i+len(*events))/2, (*events)[i])
}

func swap(_ *stream, events *[]bench.Sample, i int) uint64 {
	if i+1 == len(*events) || (*events)[i+1].Kind != bench.Receive {
		return 0
	}
	e := (*events)[i]
	*events = slices.Delete(*events, i, i+1)
	return insertAfter(events, i, e)
}

// goBack repeats an event after the next one of its key.
func goBack(_ *stream, events *[]bench.Sample, i int) uint64 {
	e := (*events)[i]
	next := slices.IndexFunc((*events)[i+1:], func(x bench.Sample) bool { return x.Kind == bench.Receive && x.Key == e.Key })
	if next < 0 {
		return 0
	}
	return insertAfter(events, i+1+next, e)
}

// drop removes an acknowledged write's event that is directly followed by another, which proves the gap.
func drop(s *stream, events *[]bench.Sample, i int) uint64 {
	e := (*events)[i]
	if i+1 == len(*events) || s.writeOf(e).Outcome != bench.OK {
		return 0
	}
	if next := (*events)[i+1]; next.Kind != bench.Receive || next.Expect == 0 || s.level == results.LatestValue && e.Expect != 0 {
		return 0
	}
	*events = slices.Delete(*events, i, i+1)
	if s.level == results.LatestValue { // the finding names the first of the key's changes that the watcher lacks
		return (*events)[i].Arg
	}
	return e.Arg
}

// skipSilently reads the state after an error that was no compaction.
func skipSilently(s *stream, events *[]bench.Sample, i int) uint64 {
	all := *events
	lost := all[i]
	isEvent := func(at int) bool { return at < len(all) && all[at].Kind == bench.Receive }
	if !isEvent(i-1) || !isEvent(i+1) || s.writeOf(lost).Outcome != bench.OK {
		return 0
	}
	all[i].Kind, all[i].Key, all[i].Arg, all[i].Result = bench.Watch, keys, 0, 0
	return lost.Arg
}

// forge adds a changed copy of an event.
func forge(change func(s *stream, e *bench.Sample) bool) plant {
	return func(s *stream, events *[]bench.Sample, i int) uint64 {
		if e := (*events)[i]; change(s, &e) {
			return insertAfter(events, i, e)
		}
		return 0
	}
}

func ofRejectedWrite(s *stream, e *bench.Sample) bool {
	at := slices.IndexFunc(s.writes, func(w bench.Sample) bool { return w.Outcome == bench.Rejected && w.Sent < e.Done })
	if at >= 0 {
		e.Key, e.Result = s.writes[at].Key, s.writes[at].Arg
	}
	return at >= 0
}

func ofFutureWrite(s *stream, e *bench.Sample) bool {
	last := s.changes[len(s.changes)-1]
	e.Key, e.Result, e.Arg = last.Key, last.Arg, last.Result
	return last.Sent > e.Done+1
}

func TestPlantedErrorsAreNamed(t *testing.T) {
	every, latest := levels[:1], levels[1:]
	for name, c := range map[string]struct {
		levels []results.WatchLevel
		plant  plant
		check  string
	}{
		"repeated":       {every, repeat, "events-unique"},
		"swapped":        {every, swap, "events-ordered"},
		"older value":    {latest, goBack, "events-ordered"},
		"dropped":        {levels, drop, "events-complete"},
		"silent skip":    {every, skipSilently, "events-complete"},
		"damaged value":  {levels, forge(func(_ *stream, e *bench.Sample) bool { e.Result = bench.CorruptValue; return true }), "events-written"},
		"other key":      {levels, forge(func(_ *stream, e *bench.Sample) bool { e.Key = (e.Key + 1) % keys; return true }), "events-written"},
		"other revision": {levels, forge(func(s *stream, e *bench.Sample) bool { e.Arg++; return s.writeOf(*e).Outcome == bench.OK }), "events-written"},
		"rejected write": {levels, forge(ofRejectedWrite), "events-written"},
		"future write":   {levels, forge(ofFutureWrite), "events-written"},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range testenv.SeedRange(40, 1000) {
				for _, level := range c.levels {
					r := rand.New(rand.NewPCG(seed, 2))
					s, node := generate(r, level, 300), r.IntN(3)
					revision := plantOnce(r, s, node, c.plant)
					fault := bench.Interval{Fault: "pause(n1)", Nodes: []string{"n1"}, Start: 0, HealFrom: time.Hour, End: time.Hour}
					failed := failedChecks(s.input(fault))
					if len(failed) != 1 || failed[0].Name != c.check || failed[0].Verdict != analysis.VerdictIllegal {
						t.Fatalf("seed %d, %s: revision %d: want only %s to fail, got %+v", seed, level, revision, c.check, failed)
					}
					for _, want := range []string{fmt.Sprintf("watcher on n%d ", node+1), fmt.Sprintf("revision %d ", revision), "pause(n1)"} {
						if found := failed[0].Why + failed[0].Fault; !strings.Contains(found, want) {
							t.Fatalf("seed %d, %s: %q lacks %q", seed, level, found, want)
						}
					}
				}
			}
		})
	}
}

func plantOnce(r *rand.Rand, s *stream, node int, p plant) (revision uint64) {
	events := &s.watchers[node]
	for _, i := range r.Perm(len(*events)) {
		if revision == 0 && (*events)[i].Kind == bench.Receive {
			revision = p(s, events, i)
		}
	}
	return revision
}

// The level decides, and not the system's name.
func TestSkippedValuesBreachOnlyTheStrongerLevel(t *testing.T) {
	s := generate(rand.New(rand.NewPCG(1, 3)), results.LatestValue, 200)
	s.level = results.EveryChange
	if !slices.ContainsFunc(failedChecks(s.input()), func(c analysis.Check) bool { return c.Anomaly == "missed event" }) {
		t.Error("skipped values passed as every change")
	}
}

func TestWatcherWithoutTheLastEvents(t *testing.T) {
	for name, c := range map[string]struct {
		failed bool
		marker bench.Outcome
		want   int
	}{"its stream is open": {false, bench.OK, 1}, "the marker was rejected": {false, bench.Rejected, 1}, "it has got an error": {true, bench.OK, 0}} {
		s := steady(100, func(node int, at time.Duration) time.Duration {
			if node == 1 && at > 200*ms {
				return bench.Never
			}
			return at
		})
		s.writes[99].Class = bench.Delivery // the marker
		if s.writes[99].Outcome = c.marker; c.marker != bench.OK {
			for node, got := range s.watchers {
				s.watchers[node] = slices.DeleteFunc(got, func(e bench.Sample) bool { return e.Result == s.writes[99].Arg })
			}
		}
		if c.failed {
			s.state(1, time.Second, bench.Unknown, 0)
		}
		got := failedChecks(s.input())
		if len(got) != c.want || c.want > 0 && (got[0].Verdict != analysis.VerdictUnknown || !strings.Contains(got[0].Why, "n2")) {
			t.Errorf("%s: got %+v, want %d inconclusive checks", name, got, c.want)
		}
	}
}

// The time and the bytes per event must not grow with the history.
func BenchmarkCheck(b *testing.B) {
	for _, level := range levels {
		for _, writes := range []int{10_000, 100_000, 1_000_000} {
			b.Run(fmt.Sprintf("%s/%d", level, writes), func(b *testing.B) {
				samples := generate(rand.New(rand.NewPCG(1, 4)), level, testenv.Size(writes)).samples()
				each := func(yield func(*bench.Sample) bool) {
					for i := 0; i < len(samples) && yield(&samples[i]); i++ {
					}
				}
				b.ReportAllocs()
				for b.Loop() {
					if found := watches.Read(each).Check(level); len(found.Missed) > 0 {
						b.Fatal(found.Missed[0])
					}
				}
				b.ReportMetric(float64(b.Elapsed())/float64(b.N*len(samples)), "ns/sample")
			})
		}
	}
}
