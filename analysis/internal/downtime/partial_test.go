package downtime

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// newProbedHistory is like [newHistory], with a given number of probes per second and node.
func newProbedHistory(seed uint64, rate int) *history {
	h := newHistory(seed, "crash(n1)")
	h.random = rand.New(rand.NewPCG(seed, uint64(rate)))
	h.Facts.Probe = time.Second / time.Duration(rate)
	h.Samples = nil
	for i := 0; ; i++ {
		due := h.Facts.Probe*time.Duration(i)/3 - time.Second
		if due >= historyEnd {
			return h
		}
		kind := []bench.Kind{bench.Write, bench.Read}[i/3%2]
		h.Samples = append(h.Samples, bench.Sample{Due: due, Sent: due, Done: due + msec, Node: uint16(i % 3), Kind: kind, Outcome: bench.OK, Class: bench.Probe})
	}
}

// serve adds a workload of reads and writes, unless its rate is 0, and lets change decide about every request.
func (h *history) serve(rate float64, change func(*bench.Sample)) {
	h.changeProbes(record.Period{To: historyEnd}, change)
	if rate > 0 {
		h.send(msec, steadily(rate), func(s *bench.Sample) {
			s.Kind = []bench.Kind{bench.Write, bench.Read}[h.random.IntN(2)]
			change(s)
		})
	}
}

// A partialOutage is a fault under which a share of the requests fail, and all those of the first node if that is dead.
type partialOutage struct {
	probes       int
	load, share  float64
	dead, silent bool
}

func partialOutages(shares ...float64) (all []partialOutage) {
	for _, probes := range []int{3, 10, 40} {
		for _, load := range []float64{0, 40} {
			for _, share := range shares {
				for i := range 4 {
					all = append(all, partialOutage{probes: probes, load: load, share: share, dead: i%2 == 1, silent: i/2 == 1})
				}
			}
		}
	}
	return all
}

// history returns a trial in which every request also fails during a full outage.
func (c partialOutage) history(seed uint64, full record.Period) *history {
	h := newProbedHistory(seed, c.probes)
	h.serve(c.load, func(s *bench.Sample) {
		unlucky := during(record.Period{From: faultStart, To: faultEnd}, s) && (c.dead && s.Node == 0 || h.random.Float64() < c.share)
		switch {
		case !unlucky && !during(full, s):
		case c.silent:
			timeOut(s)
		default:
			reject(s)
		}
	})
	return h
}

func (h *history) streams() map[string]Stream {
	p := Measure(recordtest.Load(h.Input), nothingLost)
	return map[string]Stream{"all": p.ofSystem(p.cluster), "read": p.ByKind()[bench.Read], "write": p.ByKind()[bench.Write]}
}

func TestFailuresByChanceMakeNoOutage(t *testing.T) {
	for _, c := range partialOutages(0.1, 0.35, 0.5) {
		for seed := range uint64(3) {
			for name, st := range c.history(seed, record.Period{}).streams() {
				if st.Gaps.Count > 0 {
					t.Errorf("%+v, seed %d, %s: %+v", c, seed, name, st.Gaps.List)
				}
			}
		}
	}
}

func TestOutageKeepsItsLengthInAPartialOne(t *testing.T) {
	for _, c := range partialOutages(0, 0.1, 0.35) {
		period := time.Second / time.Duration(c.probes)
		length := 30 * period
		if c.share == 0 { // a dead node alone is no reason to doubt a short outage
			length = 9 * period
		}
		for seed := range uint64(2) {
			from := faultStart + time.Duration(seed)*2010*msec
			for name, st := range c.history(seed, record.Period{From: from, To: from + length}).streams() {
				// Failures by chance can adjoin it.
				margin := float64(st.Gaps.Resolution) * (1 + 10*c.share)
				if st.Gaps.Count != 1 || math.Abs(float64(st.Gaps.Total-number.Millis(length))) > margin {
					t.Errorf("%+v, seed %d, %s: want %v, got %+v", c, seed, name, length, st.Gaps.List)
				}
			}
		}
	}
}

func TestOutageContainsNoSuccessOfItsKind(t *testing.T) {
	for _, c := range partialOutages(0, 0.35, 0.8, 0.95) {
		for seed := range uint64(2) {
			h := c.history(seed, recordtest.Sec(12, 15))
			for name, st := range h.streams() {
				for _, o := range st.Gaps.List {
					within := func(s bench.Sample) bool {
						ofKind := name == "all" || name == s.Kind.String()
						return ofKind && s.Outcome == bench.OK && o.period().From < s.Sent && s.Done < o.period().To
					}
					if i := slices.IndexFunc(h.Samples, within); i >= 0 {
						t.Errorf("%+v, seed %d, %s: %+v contains %+v", c, seed, name, o, h.Samples[i])
					}
				}
			}
		}
	}
}

// The workload's successes shorten an outage at one end. That must not make outages too short on average.
func TestWorkloadDoesNotBiasTheLength(t *testing.T) {
	const trials, length = 40, 3 * time.Second
	var with, without number.MS
	for seed := range uint64(trials) {
		from := faultStart + time.Duration(seed)*17*msec
		full := record.Period{From: from, To: from + length}
		with += partialOutage{probes: 3, load: 100}.history(seed, full).writes().Gaps.Total / trials
		without += partialOutage{probes: 3}.history(seed, full).writes().Gaps.Total / trials
	}
	if want := number.Millis(length); math.Abs(float64(with-want)) > math.Abs(float64(without-want))+100 {
		t.Errorf("%v ms with a workload, and %v ms without, want %v", with, without, want)
	}
}

func TestSuccessfulWorkloadDisprovesAnOutageOfTheProbes(t *testing.T) {
	for _, lost := range []bool{false, true} {
		h := newHistory(1, "crash(n1)")
		if !lost {
			h.changeProbes(recordtest.Sec(10, 12), reject)
		}
		h.send(msec, steadily(5000), func(*bench.Sample) {})
		isLost := func(s *bench.Sample) bool { return lost && s.Kind == bench.Write && during(recordtest.Sec(10, 12), s) }
		got := Measure(recordtest.Load(h.Input), isLost).ByKind()[bench.Write]
		if lost != (got.Gaps.Total > 1950) || lost != (got.SLO.Count > 0) {
			t.Errorf("the leader lost its writes: %v: %+v", lost, got)
		}
	}
}

func TestFlappingOutagesDoNotExcuseEachOther(t *testing.T) {
	h := newProbedHistory(1, 10)
	h.serve(0, func(s *bench.Sample) {
		if during(recordtest.Sec(10, 20), s) && s.Due%time.Second < 700*msec {
			reject(s)
		}
	})
	if got := h.streams()["all"].Gaps; got.Count != 10 {
		t.Errorf("%+v", got.List)
	}
}

func TestSecondFaultDoesNotTakeTheOutageOfTheFirst(t *testing.T) {
	for _, rate := range []int{3, 5, 10, 100} {
		for _, load := range []float64{0, 20} {
			for phase := range time.Duration(7) {
				t.Run(fmt.Sprint(rate, load, phase), func(t *testing.T) {
					first := faultStart + phase*100*msec
					second := first + 1500*msec
					h := newProbedHistory(1, rate)
					h.Faults = []bench.Interval{
						{Fault: "stall(all)", Evidence: "seen", Start: first, Injected: first, HealFrom: first + 2*time.Second, End: first + 2*time.Second},
						{Fault: "crash(n1)", Evidence: "seen", Start: second, Injected: second, HealFrom: faultEnd, End: faultEnd},
					}
					h.serve(load, func(s *bench.Sample) {
						if s.Kind == bench.Write && during(record.Period{From: first, To: first + 4*time.Second}, s) {
							timeOut(s)
						}
					})
					episodes := analyze(h.Input).Episodes
					resolution := float64(h.writes().Gaps.Resolution)
					if got := episodes[0].OutWrites; !got.Censored || math.Abs(float64(got.Total)-1500) > resolution {
						t.Errorf("%+v, and then %+v", got, episodes[1].OutWrites)
					}
				})
			}
		}
	}
}
