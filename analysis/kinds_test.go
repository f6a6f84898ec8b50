package analysis

import (
	"encoding/json"
	"fmt"
	"math"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/bench"
)

// alternating returns a trial of n nodes whose probes alternate between writes and reads. Probes of one
// kind stall or are refused.
func alternating(n int, end, service time.Duration, kind bench.Kind, out record.Period, refuse bool) Input {
	in := Input{Facts: facts(end)}
	in.Facts.Nodes = nil
	for i := range n {
		in.Facts.Nodes = append(in.Facts.Nodes, fmt.Sprint("n", i+1))
		phase := period * time.Duration(i) / time.Duration(n)
		for k, due := 0, phase-time.Second; due < end; k, due = k+1, due+period {
			s := bench.Sample{Due: due, Sent: due, Done: due + service, Session: uint64(i + 1), Node: uint16(i), Kind: bench.Write, Outcome: bench.OK, Class: bench.Probe}
			if k%2 == 1 {
				s.Kind = bench.Read
			}
			switch {
			case s.Kind != kind:
			case refuse && due >= out.From && due < out.To:
				s.Outcome = bench.Unknown
			case !refuse:
				s.Done = stalled(due, service, out)
			}
			in.Samples = append(in.Samples, s)
		}
	}
	return in
}

// An outage of only writes, or only reads, is measured to within one period of that kind, for any number
// of nodes and any phase. It affects neither the other kind nor the gaps of all probes together.
func TestOutageOfOneKind(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		n := rapid.IntRange(1, 5).Draw(t, "nodes")
		length := time.Duration(rapid.Int64Range(int64(8*period), int64(3*time.Second)).Draw(t, "length"))
		from := time.Duration(rapid.Int64Range(int64(msec), int64(2*time.Second)).Draw(t, "from"))
		service := time.Duration(rapid.Int64Range(1, int64(5*msec)).Draw(t, "service"))
		refuse := rapid.Bool().Draw(t, "refused")
		kind := rapid.SampledFrom([]bench.Kind{bench.Read, bench.Write}).Draw(t, "kind")
		out := record.Period{from, from + length}
		in := alternating(n, 6*time.Second, service, kind, out, refuse)
		in.Faults = []bench.Interval{{Fault: "f", Start: from, HealFrom: 5500 * msec, End: 5500 * msec}}
		s := Analyze(in, Options{})
		if s.Gaps.Count > 0 || s.Episodes[0].Out.Count > 0 {
			t.Fatalf("all probes together: %+v", s.Gaps)
		}
		if len(s.ByKind) != 2 {
			t.Fatalf("%d kinds", len(s.ByKind))
		}
		e := &s.Episodes[0]
		for i, episode := range []Stretches{e.OutReads, e.OutWrites} {
			k := &s.ByKind[i]
			if k.Gaps.Resolution != 2*number.Millis(period) || !k.Gaps.Measured || k.Due != 0 || k.SuccessRatio == k.SuccessRatio {
				t.Fatalf("%+v", k)
			}
			if k.Kind != kind.String() {
				if k.Gaps.Count > 0 || k.SLO.Count > 0 || episode.Count > 0 {
					t.Fatalf("%ss: %+v, %+v, %+v while %ss were out", k.Kind, k.Gaps, k.SLO, episode, kind)
				}
				continue
			}
			slo := length
			if !refuse {
				slo += 2*service - 100*msec
			}
			near(t, "gap", k.Gaps.Max, length)
			near(t, "all gaps", k.Gaps.Total, length)
			near(t, "out in the episode", episode.Total, length)
			if slo > 4*period {
				near(t, "SLO outage", k.SLO.Total, slo)
			}
		}
	})
}

// near allows an error of one period of a kind, which is two probe periods.
func near(t *rapid.T, what string, got MS, want time.Duration) {
	if d := float64(got - number.Millis(want)); !(math.Abs(d) <= float64(2*number.Millis(period))+1e-3) {
		t.Fatalf("%s of %v measured as %v ms", what, want, got)
	}
}

// One of three shards accepts no writes. A node's probes write to each shard in turn and then read from
// each, so each shard gets each kind every six periods.
func TestWriteOutageOfOneShard(t *testing.T) {
	in := ownedProbes(func(int, time.Duration) bool { return false })
	for i := range in.Samples {
		s := &in.Samples[i]
		if turn := int((s.Due + time.Second) / period); turn/3%2 == 0 {
			s.Kind = bench.Write
		}
		if s.Kind == bench.Write && record.ProbeOwner(s.Key) == 1 && s.Due >= time.Second && s.Due < 1800*msec {
			s.Outcome, s.Done = bench.Unknown, s.Due+time.Second
		}
	}
	s := Analyze(in, Options{})
	reads, writes := &s.ByKind[0], &s.ByKind[1]
	if s.Gaps.Count > 0 || reads.Gaps.Count > 0 || writes.Gaps.Count != 1 || writes.Gaps.Resolution != 60 || math.Abs(float64(writes.Gaps.Max)-800) > 60 {
		t.Errorf("all %+v, reads %+v, writes %+v; want one gap of 800 ms ± 60 ms, of writes", s.Gaps, reads.Gaps, writes.Gaps)
	}
}

// One user alternates reads and writes every 10 ms, and writes fail from 1 s to 1.5 s. A quarter of the
// writes, and of the time between them, is bad.
func TestLoadByKind(t *testing.T) {
	in := Input{Facts: facts(2 * time.Second)}
	in.Facts.SLOBin, in.Facts.SLOTarget = 100*msec, 0.95
	for i, due := range every(10*msec, 0, 2*time.Second) {
		s := bench.Sample{Due: due, Sent: due, Done: due + msec, User: 1, Kind: bench.Read + bench.Kind(i%2), Outcome: bench.OK, Class: bench.Main}
		if s.Kind == bench.Write && due >= time.Second && due < 1500*msec {
			s.Outcome = bench.Unknown
		}
		in.Samples = append(in.Samples, s)
	}
	s := Analyze(in, Options{})
	reads, writes := s.ByKind[0], s.ByKind[1]
	if reads.SuccessRatio != 1 || reads.IntervalAvailability != 1 || reads.UserUptime != 1 || reads.Downtime != 0 || reads.Gaps.Measured {
		t.Errorf("reads: %+v", reads)
	}
	// 25 of the 99 stretches of 20 ms begin with a failed write.
	if writes.Due != 100 || writes.Good != 75 || writes.SuccessRatio != 0.75 || writes.IntervalAvailability != 0.75 || writes.Downtime != 500 ||
		math.Abs(writes.UserUptime-74.0/99) > 1e-9 {
		t.Errorf("writes: %+v", writes)
	}
	if s.IntervalAvailability != 0.75 || s.UserUptime < 0.87 || s.SuccessRatio != 0.875 {
		t.Errorf("all: %v %v %v", s.IntervalAvailability, s.UserUptime, s.SuccessRatio)
	}
	b, err := json.Marshal(KindOut{Kind: "read", SuccessRatio: math.NaN(), UserUptime: 0.5, IntervalAvailability: math.NaN()})
	var back KindOut
	if err == nil {
		err = json.Unmarshal(b, &back)
	}
	if err != nil || back.Kind != "read" || back.SuccessRatio == back.SuccessRatio || back.UserUptime != 0.5 {
		t.Errorf("%s: %+v, %v", b, back, err)
	}
}
