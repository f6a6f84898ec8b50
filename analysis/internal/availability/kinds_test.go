package availability

import (
	"bytes"
	"encoding/json/jsontext"
	"math"
	"testing"
	"time"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// One user alternates reads and writes every 10 ms, and writes fail from 1 s to 1.5 s. A quarter of the
// writes, and of the time between them, is bad.
func TestLoadByKind(t *testing.T) {
	in := record.Input{Facts: recordtest.Facts(2 * time.Second)}
	in.Facts.SLOBin, in.Facts.SLOTarget = 100*msec, 0.95
	for i, due := range recordtest.Every(10*msec, 0, 2*time.Second) {
		s := bench.Sample{Due: due, Sent: due, Done: due + msec, User: 1, Kind: bench.Read + bench.Kind(i%2), Outcome: bench.OK, Class: bench.Main}
		if s.Kind == bench.Write && due >= time.Second && due < 1500*msec {
			s.Outcome = bench.Unknown
		}
		in.Samples = append(in.Samples, s)
	}
	s := analyze(in)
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
	var b bytes.Buffer
	err := number.Encode(jsontext.NewEncoder(&b), KindOut{Kind: "read", SuccessRatio: math.NaN(), UserUptime: 0.5, IntervalAvailability: math.NaN()})
	var back KindOut
	if err == nil {
		err = number.Decode(jsontext.NewDecoder(bytes.NewReader(b.Bytes())), &back)
	}
	if err != nil || back.Kind != "read" || back.SuccessRatio == back.SuccessRatio || back.UserUptime != 0.5 {
		t.Errorf("%s: %+v, %v", &b, back, err)
	}
}

// A kind of operation that only probes use has their outages, and no metrics of the workload.
func TestKindsOfProbes(t *testing.T) {
	stream := func(gaps, slo int) downtime.Stream {
		return downtime.Stream{Gaps: downtime.Outages{Measured: true, Count: gaps}, SLO: downtime.Outages{Measured: true, Count: slo}}
	}
	streams := map[bench.Kind]downtime.Stream{bench.Read: stream(1, 2), bench.Write: stream(3, 4)}
	got := Of(recordtest.Load(recordtest.Probed(1, time.Second, msec)), streams, 0).ByKind
	if len(got) != 2 {
		t.Fatalf("%d kinds", len(got))
	}
	for i, kind := range []bench.Kind{bench.Read, bench.Write} {
		k, want := got[i], streams[kind]
		if k.Kind != kind.String() || k.Gaps.Count != want.Gaps.Count || k.SLO.Count != want.SLO.Count {
			t.Errorf("%+v, want the outages %+v of %ss", k, want, kind)
		}
		if k.Due != 0 || !math.IsNaN(k.SuccessRatio) {
			t.Errorf("%+v, want no requests and no success ratio", k)
		}
	}
}
