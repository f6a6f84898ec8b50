package downtime

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/property"
)

const (
	historyEnd = 30 * time.Second
	faultStart = 10 * time.Second
	faultEnd   = 25 * time.Second
)

// A history is a trial of three nodes whose probes all succeed, with a fault and a workload of writes.
type history struct {
	record.Input
	random *rand.Rand
}

func newHistory(seed uint64, fault string) *history {
	h := &history{Input: recordtest.Alternating(3, historyEnd, msec, bench.Write, record.Period{}, true), random: rand.New(rand.NewPCG(seed, 1))}
	h.Faults = []bench.Interval{{Fault: fault, Nodes: []string{"n1"}, Evidence: "seen", Start: faultStart, Injected: faultStart, HealFrom: faultEnd, End: faultEnd}}
	return h
}

// send adds Poisson arrivals at a rate that may vary, on random nodes. serve may change what became of each request.
func (h *history) send(latency time.Duration, rate func(at time.Duration) float64, serve func(*bench.Sample)) {
	for second := -time.Second; second < historyEnd; second += time.Second {
		for offset := h.random.ExpFloat64() / rate(second); offset < 1; offset += h.random.ExpFloat64() / rate(second) {
			due := second + recordtest.Seconds(offset)
			s := bench.Sample{Due: due, Sent: due, Done: due + latency, Node: uint16(h.random.IntN(3)), Kind: bench.Write, Outcome: bench.OK, Class: bench.Main}
			serve(&s)
			h.Samples = append(h.Samples, s)
		}
	}
}

// changeProbes changes the probes that were due in a period.
func (h *history) changeProbes(p record.Period, change func(*bench.Sample)) {
	for i := range h.Samples {
		if s := &h.Samples[i]; s.Class == bench.Probe && during(p, s) {
			change(s)
		}
	}
}

func during(p record.Period, s *bench.Sample) bool { return p.From <= s.Due && s.Due < p.To }

func steadily(rate float64) func(time.Duration) float64 {
	return func(time.Duration) float64 { return rate }
}

func reject(s *bench.Sample) { s.Outcome = bench.Rejected }

func timeOut(s *bench.Sample) {
	s.Outcome = bench.Unknown
	s.Done = s.Sent + 10*time.Second
}

func abort(s *bench.Sample) {
	s.Kind = bench.Transact
	s.Outcome = bench.Rejected
	s.SetReason(bench.ReasonAborted)
}

func waitUntil(at time.Duration) func(*bench.Sample) {
	return func(s *bench.Sample) { s.Done += at - s.Sent }
}

func (h *history) writes() Stream {
	return Measure(recordtest.Load(h.Input), nothingLost).ByKind()[bench.Write]
}

func TestOutageThatOnlyTheWorkloadSees(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := newHistory(rapid.Uint64().Draw(t, "seed"), "crash(n1)")
		rate := rapid.SampledFrom([]float64{20, 100, 500}).Draw(t, "rate")
		latency := rapid.SampledFrom([]time.Duration{msec, 60 * msec, 400 * msec}).Draw(t, "latency")
		errorRate := rapid.SampledFrom([]float64{0, 0.1}).Draw(t, "error rate")
		length := time.Duration(rapid.Int64Range(int64(3*time.Second), int64(9*time.Second)).Draw(t, "length"))
		blocked := record.Period{From: faultStart, To: faultStart + length}
		block := rapid.SampledFrom([]func(*bench.Sample){reject, timeOut, abort, waitUntil(blocked.To)}).Draw(t, "symptom")
		h.send(latency, steadily(rate), func(s *bench.Sample) {
			if during(blocked, s) {
				block(s)
			} else if h.random.Float64() < errorRate {
				reject(s)
			}
		})

		writes := h.writes()
		margin := 10_000/rate + float64(number.Millis(latency))
		if got := writes.Gaps; got.Count != 1 || math.Abs(float64(got.Total-number.Millis(length))) > margin || got.List[0].WorkloadOnly != got.Total {
			t.Fatalf("want one outage of %v that only the workload saw: %+v", length, got)
		}
		if writes.SLO.Total != writes.Gaps.Total {
			t.Errorf("an SLO outage of %v ms, but a downtime of %v ms", writes.SLO.Total, writes.Gaps.Total)
		}
		e := analyze(h.Input).Episodes[0]
		if e.OutWrites.Total != writes.Gaps.Total || e.Unready || e.Outcome.Ending != Recovered || e.OutReads.Total != 0 || e.Out.Total != 0 {
			t.Errorf("the fault should have the write outage, and no other: %+v, %v, %+v", e.OutWrites, e.Unready, e.Outcome)
		}
	})
}

func TestWorkloadMakesNoFalseOutage(t *testing.T) {
	fault := record.Period{From: faultStart, To: faultEnd}
	loads := map[string]func(time.Duration) float64{
		"steady": steadily(200),
		"sparse": steadily(2),
		"bursty": func(at time.Duration) float64 { return []float64{400, 400, 400, 1, 1}[(at/time.Second+5)%5] },
		"paused": func(at time.Duration) float64 { return []float64{200, 1e-9}[(at/(6*time.Second))%2] },
		"fading": func(at time.Duration) float64 { return 500 * math.Pow(0.7, at.Seconds()) },
	}
	onFirstNode := func(change func(*bench.Sample)) func(*history, *bench.Sample) {
		return func(_ *history, s *bench.Sample) {
			if during(fault, s) && s.Node == 0 {
				change(s)
			}
		}
	}
	sometimes := func(fraction float64, change func(*bench.Sample)) func(*history, *bench.Sample) {
		return func(h *history, s *bench.Sample) {
			if s.Class == bench.Main && h.random.Float64() < fraction {
				change(s)
			}
		}
	}
	incidents := map[string]func(*history, *bench.Sample){
		"none":                 func(*history, *bench.Sample) {},
		"a dead node":          onFirstNode(reject),
		"a silent node":        onFirstNode(timeOut),
		"a paused node":        onFirstNode(waitUntil(faultEnd)),
		"half of them fail":    sometimes(0.5, reject),
		"a long tail":          sometimes(0.1, func(s *bench.Sample) { s.Done += 3 * time.Second }),
		"most of them aborted": sometimes(0.9, abort),
	}
	for name, incident := range incidents {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			property.Check(t, func(t *rapid.T) {
				h := newHistory(rapid.Uint64().Draw(t, "seed"), "crash(n1)")
				load := rapid.SampledFrom([]string{"steady", "sparse", "bursty", "paused", "fading"}).Draw(t, "load")
				pinned := rapid.Bool().Draw(t, "pinned")
				h.changeProbes(fault, func(s *bench.Sample) { incident(h, s) })
				h.send(rapid.SampledFrom([]time.Duration{msec, 400 * msec}).Draw(t, "latency"), loads[load], func(s *bench.Sample) {
					if pinned {
						s.Node = 0
					}
					incident(h, s)
				})
				if got := h.writes().Gaps; got.Count > 0 {
					t.Errorf("%+v", got.List)
				}
			})
		})
	}
}

// Aborts are an outage only if a fault may have left locks behind, and contention never starved writers for as long.
func TestAbortsWithoutACommit(t *testing.T) {
	for name, c := range map[string]struct {
		fault   string
		earlier record.Period
		want    int
	}{
		"after a crash":         {fault: "crash(n1)", want: 1},
		"on slow links":         {fault: "delay(n1, 50ms)"},
		"as before a crash too": {fault: "crash(n1)", earlier: recordtest.Sec(2, 5)},
	} {
		h := newHistory(1, c.fault)
		h.send(msec, steadily(200), func(s *bench.Sample) {
			if during(recordtest.Sec(10, 14), s) || during(c.earlier, s) {
				abort(s)
			}
		})
		if got := h.writes().Gaps; got.Count != c.want {
			t.Errorf("%s: %+v", name, got.List)
		}
	}
}

// The probes' value stays unless the workload was down for longer than their resolution explains.
func TestWorkloadExtendsTheOutageOfTheProbes(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := newHistory(rapid.Uint64().Draw(t, "seed"), "crash(n1)")
		failover := recordtest.Sec(10, 11.2)
		backlog := rapid.SampledFrom([]time.Duration{0, 4 * time.Second, historyEnd}).Draw(t, "backlog")
		block := rapid.SampledFrom([]func(*bench.Sample){reject, timeOut}).Draw(t, "symptom")
		h.changeProbes(failover, block)
		probed := h.writes().Gaps
		h.send(msec, steadily(rapid.SampledFrom([]float64{20, 500}).Draw(t, "rate")), func(s *bench.Sample) {
			if during(record.Period{From: failover.From, To: failover.To + backlog}, s) {
				block(s)
			}
		})

		got := h.writes().Gaps
		if backlog == 0 && (got.Count != 1 || got.List[0] != probed.List[0]) {
			t.Fatalf("the probes saw %+v, and the result is %+v", probed.List, got.List)
		}
		want := number.Millis(min(backlog, historyEnd-failover.To))
		if o := got.List[0]; got.Count != 1 || math.Abs(float64(o.WorkloadOnly-want)) > 500 || o.Censored != (backlog == historyEnd) {
			t.Fatalf("want one outage, of which only the workload saw %v ms: %+v", want, got.List)
		}
	})
}

// The idle time between bursts neither hides an outage nor prolongs it.
func TestOutageOfABurst(t *testing.T) {
	for _, blocked := range []record.Period{recordtest.Sec(10.5, 11.5), recordtest.Sec(10, 12)} {
		for _, block := range []func(*bench.Sample){reject, waitUntil(blocked.To)} {
			h := newHistory(1, "crash(n1)")
			h.send(msec, func(at time.Duration) float64 { return []float64{200, 200, 1e-9, 1e-9, 1e-9}[(at/time.Second+5)%5] }, func(s *bench.Sample) {
				if during(blocked, s) {
					block(s)
				}
			})
			if got := h.writes().Gaps; got.Count != 1 || math.Abs(float64(got.Total-number.Millis(blocked.To-blocked.From))) > 50 {
				t.Errorf("%v: %+v", blocked, got.List)
			}
		}
	}
}

// Without a known fault, the outages themselves must not pass for the usual latency or the ordinary pause.
func TestWorkloadOutagesWithoutAFault(t *testing.T) {
	for name, c := range map[string]struct {
		serve func(*bench.Sample)
		want  number.MS
	}{
		"most requests wait": {func(s *bench.Sample) {
			if during(recordtest.Sec(2, 22), s) {
				waitUntil(22 * time.Second)(s)
			}
		}, 20_000},
		"every other second fails": {func(s *bench.Sample) {
			if s.Due/time.Second%2 == 1 {
				reject(s)
			}
		}, 15_000},
	} {
		h := newHistory(1, "")
		h.Faults = nil
		h.send(msec, steadily(200), c.serve)
		if got := h.writes().Gaps.Total; math.Abs(float64(got-c.want)) > 200 {
			t.Errorf("%s: %v ms, want %v", name, got, c.want)
		}
	}
}

// Conflicting commands across regions execute in batches, a few round trips apart.
func TestBatchesOfTheWorkloadAreNoOutage(t *testing.T) {
	const batch = 400 * msec
	h := newHistory(1, "crash(n1)")
	h.send(200*msec, steadily(200), func(s *bench.Sample) {
		if s.Due >= faultStart {
			s.Done = (s.Done/batch + 1) * batch
		}
	})
	if got := h.writes().Gaps; got.Count > 0 {
		t.Errorf("%+v", got.List)
	}
}

// A slow fsync delays the probes as much as the workload. Where those are too few to show its pauses, it stays slowness.
func TestSlowServiceWithCoarseProbes(t *testing.T) {
	const batch = 250 * msec
	for name, c := range map[string]struct {
		delay func(*bench.Sample)
		want  int
	}{
		"batches": {func(s *bench.Sample) {
			if s.Due >= faultStart {
				s.Done = (s.Due/batch + 1) * batch
			}
		}, 0},
		"one pause": {func(s *bench.Sample) {
			if during(record.Period{From: faultStart, To: faultStart + batch}, s) {
				s.Done = faultStart + batch
			}
		}, 1},
	} {
		h := newHistory(1, "slow-sync(n1, 250ms)")
		h.Facts.Probe *= 11 // an odd factor keeps reads and writes alternating
		h.Samples = slices.DeleteFunc(h.Samples, func(s bench.Sample) bool { return (s.Due+time.Second)/recordtest.ProbePeriod%11 != 0 })
		h.changeProbes(record.Period{To: historyEnd}, c.delay)
		h.send(msec, steadily(200), c.delay)
		if got := h.writes().Gaps; got.Count != c.want {
			t.Errorf("%s: %+v", name, got.List)
		}
	}
}

// While its sessions wait, a closed loop sends nothing.
func TestOutageOfAClosedLoop(t *testing.T) {
	h := newHistory(1, "crash(n1)")
	h.Facts.Arrivals = record.ClosedLoop
	for session := range 3 {
		for at := time.Duration(session) * msec; at < historyEnd; {
			done := recordtest.DoneAt(at, 5*msec, recordtest.Sec(10, 12))
			h.Samples = append(h.Samples, bench.Sample{Due: at, Sent: at, Done: done, Node: uint16(session), Kind: bench.Write, Outcome: bench.OK, Class: bench.Main})
			at = done
		}
	}
	if got := h.writes().Gaps; got.Count != 1 || got.Total < 1980 || got.Total > 2020 {
		t.Errorf("%+v", got)
	}
}

func TestSlowClosedLoopHasNoOutage(t *testing.T) {
	h := newHistory(1, "delay(n1, 200ms)")
	h.Facts.Arrivals = record.ClosedLoop
	for at := time.Duration(0); at < historyEnd; {
		done := at + 5*msec
		if at >= faultStart { // the sessions are in step, and a write takes one round trip or two
			done = at + time.Duration(1+h.random.IntN(2))*210*msec
		}
		for node := range uint16(3) {
			h.Samples = append(h.Samples, bench.Sample{Due: at, Sent: at, Done: done, Node: node, Kind: bench.Write, Outcome: bench.OK, Class: bench.Main})
		}
		at = done
	}
	if got := h.writes().Gaps; got.Count > 0 {
		t.Errorf("%+v", got.List)
	}
}

// A suspended load generator leaves requests waiting too, and coarse probes may not show it.
func TestStallOfTheLoadGeneratorIsNoOutage(t *testing.T) {
	h := newHistory(1, "crash(n1)")
	stall := recordtest.Sec(12, 12.5)
	h.send(50*msec, steadily(500), func(s *bench.Sample) {
		if during(stall, s) {
			s.Sent = stall.To
		}
		s.Done = recordtest.DoneAt(s.Sent, 50*msec, stall)
	})
	if got := h.writes().Gaps; got.Count > 0 {
		t.Errorf("%+v", got.List)
	}
}

// Read-only transactions succeed on a snapshot while the others wait for locks.
func TestReadOnlyTransactionsHideNoWriteOutage(t *testing.T) {
	h := newHistory(1, "crash(n1)")
	h.send(msec, steadily(200), func(s *bench.Sample) {
		s.Kind = bench.Transact
		s.Arg = uint64(len(h.Txns) + 1)
		step := bench.Micro{Kind: []bench.Kind{bench.Read, bench.Add}[s.Arg%2]}
		h.Txns = append(h.Txns, bench.TxnRecord{ID: s.Arg, Txn: &bench.Txn{Micros: []bench.Micro{step}}})
		if step.Kind == bench.Add && during(recordtest.Sec(10, 12), s) {
			waitUntil(12 * time.Second)(s)
		}
	})
	if e := analyze(h.Input).Episodes[0]; e.OutWrites.Total < 1900 || e.OutReads.Total != 0 || e.Out.Total != 0 {
		t.Errorf("writes %+v, reads %+v, both %+v", e.OutWrites, e.OutReads, e.Out)
	}
}

// Two faults each stop another shard. Transactions that need both lose the sum, but requests for one key do not.
func TestWorkloadOutagesOfShards(t *testing.T) {
	down := []record.Period{recordtest.Sec(1, 1.5), recordtest.Sec(2, 2.5), {}}
	for keys, want := range map[int]number.MS{1: 500, 2: 1000} {
		in := recordtest.Sharded(func(owner int, at time.Duration) bool { return down[owner].From <= at && at < down[owner].To })
		for due := -time.Second; due < in.Facts.Duration; due += 5 * msec {
			s := bench.Sample{Due: due, Sent: due, Done: due + msec, Arg: uint64(len(in.Txns) + 1), Kind: bench.Transact, Outcome: bench.OK, Class: bench.Main}
			if during(down[0], &s) || during(down[1], &s) {
				reject(&s)
			}
			steps := []bench.Micro{{Kind: bench.Read, Key: 1}, {Kind: bench.Read, Key: 2}}
			in.Txns = append(in.Txns, bench.TxnRecord{ID: s.Arg, Txn: &bench.Txn{Micros: steps[:keys]}})
			in.Samples = append(in.Samples, s)
		}
		got := Measure(recordtest.Load(in), nothingLost).ByKind()[bench.Read].Gaps
		if math.Abs(float64(got.Total-want)) > 80 {
			t.Errorf("%d keys: %v ms, want %v", keys, got.Total, want)
		}
	}
}
