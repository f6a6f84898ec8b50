package downtime

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/testbed/support/property"
)

func drawDuration(t *rapid.T, name string, from, to time.Duration) time.Duration {
	return time.Duration(rapid.Int64Range(int64(from), int64(to)).Draw(t, name))
}

// drawService returns a history with some deadline, whose probes all take the same time within it.
func drawService(t *rapid.T) *history {
	h := newHistory(1, "crash(n1)")
	h.Facts.Deadline = drawDuration(t, "deadline", 20*msec, 2*time.Second)
	latency := drawDuration(t, "latency", msec, h.Facts.Deadline/2)
	h.changeProbes(record.Period{From: -time.Second, To: historyEnd}, func(s *bench.Sample) { s.Done = s.Sent + latency })
	return h
}

func TestOrdinaryFailoverHasOneLength(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := drawService(t)
		failover := record.Period{From: faultStart, To: faultStart + drawDuration(t, "length", 200*msec, 8*time.Second)}
		h.changeProbes(failover, rapid.SampledFrom([]func(*bench.Sample){reject, timeOut, waitUntil(failover.To)}).Draw(t, "symptom"))

		writes, r := h.writes(), analyze(h.Input)
		e := r.Episodes[0]
		want := writes.Gaps.Total
		if want == 0 || writes.SLO.Total != want || e.OutWrites.Total != want || e.ByKind[1].OutSLO.Total != want {
			t.Errorf("writes: %+v and %+v in the trial, %+v and %+v in the episode", writes.Gaps, writes.SLO, e.OutWrites, e.ByKind[1].OutSLO)
		}
		if r.SLO.Total != r.Gaps.Total || e.OutSLO != e.Out {
			t.Errorf("all probes: %+v and %+v", e.Out, e.OutSLO)
		}
	})
}

func TestServiceThatServesOneKindHasNoFullSLOOutage(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := drawService(t)
		from := faultStart + drawDuration(t, "phase", 0, 100*msec)
		incident := record.Period{From: from, To: from + drawDuration(t, "length", 200*msec, 8*time.Second)}
		served := rapid.SampledFrom([]bench.Kind{bench.Read, bench.Write}).Draw(t, "served")
		serving := uint16(rapid.IntRange(1, 3).Draw(t, "serving nodes"))
		symptom := rapid.SampledFrom([]func(*bench.Sample){reject, timeOut}).Draw(t, "symptom")
		h.changeProbes(incident, func(s *bench.Sample) {
			if s.Kind != served || s.Node >= serving {
				symptom(s)
			}
		})

		r := analyze(h.Input)
		if r.SLO.Total != 0 || r.Episodes[0].OutSLO.Total != 0 || r.ByNode[0].SLO.Total != 0 {
			t.Errorf("the cluster has %+v, and its serving node %+v", r.SLO, r.ByNode[0].SLO)
		}
	})
}

func TestSLOOutageIsNeverShorterThanDowntime(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		h := drawService(t)
		second := h.Faults[0]
		second.Start = drawDuration(t, "second fault", faultStart+time.Second, faultEnd)
		second.Injected = second.Start
		h.Faults = append(h.Faults, second)
		for range rapid.IntRange(1, 6).Draw(t, "incidents") {
			from := drawDuration(t, "from", 0, historyEnd)
			incident := record.Period{From: from, To: from + drawDuration(t, "length", 10*msec, 6*time.Second)}
			delay := drawDuration(t, "delay", 0, 3*time.Second)
			slowDown := func(s *bench.Sample) { s.Done += delay }
			symptom := rapid.SampledFrom([]func(*bench.Sample){reject, timeOut, waitUntil(incident.To), slowDown}).Draw(t, "symptom")
			onlyWrites := rapid.Bool().Draw(t, "only writes")
			h.changeProbes(incident, func(s *bench.Sample) {
				if s.Kind == bench.Write || !onlyWrites {
					symptom(s)
				}
			})
		}

		r := analyze(h.Input)
		for _, s := range []Stream{{r.Gaps, r.SLO}, h.writes(), {r.ByNode[0].Gaps, r.ByNode[0].SLO}} {
			if s.SLO.Total < s.Gaps.Total || s.SLO.Max < s.Gaps.Max {
				t.Errorf("downtime %+v, SLO outages %+v", s.Gaps, s.SLO)
			}
		}
		for _, e := range r.Episodes {
			if e.OutSLO.Total < e.Out.Total || e.ByKind[0].OutSLO.Total < e.OutReads.Total || e.ByKind[1].OutSLO.Total < e.OutWrites.Total {
				t.Errorf("%+v", e)
			}
		}
	})
}
