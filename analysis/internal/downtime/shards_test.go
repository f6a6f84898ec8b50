package downtime

import (
	"math"
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results/measure/shard"
)

// Healthy shards do not hide one that is down, and the outages of two shards do not add up.
func TestDeadShard(t *testing.T) {
	in := recordtest.Sharded(func(owner int, at time.Duration) bool {
		return owner == 1 && at >= time.Second && at < 1500*msec || owner == 2 && at >= 2*time.Second && at < 2300*msec
	})
	in.Faults = []bench.Interval{
		{Fault: "kill(n2)", Nodes: []string{"n2"}, Start: time.Second, HealFrom: 1500 * msec, End: 1500 * msec, Evidence: "x"},
		{Fault: "kill(n3)", Nodes: []string{"n3"}, Start: 2 * time.Second, HealFrom: 2300 * msec, End: 2300 * msec, Evidence: "x"},
	}
	in.Events = []bench.Event{{At: 1500 * msec, Node: "n2", Kind: bench.EventLeader, Term: 7}}
	s := analyze(in)
	near := func(what string, got number.MS, want float64) {
		t.Helper()
		if d := float64(got) - want; d < -30 || d > 30 { // one period of three probes
			t.Errorf("%s: %v ms, want %v ± 30", what, got, want)
		}
	}
	if s.Gaps.Count != 1 || s.Gaps.Resolution != 30 {
		t.Errorf("gaps of the cluster: %+v, want one, of the worst owner", s.Gaps)
	}
	near("longest gap", s.Gaps.Max, 500)
	near("SLO outage", s.SLO.Total, 500)
	for i, want := range []float64{500, 300} {
		e := s.Episodes[i]
		near("gap of "+e.Fault, e.Inject.Gap.Length, want)
		near("SLO outage of "+e.Fault, e.Inject.SLO.Length, want)
		near("gap seen by clients of n1", e.ByNode[0].Inject.Gap.Length, want)
		if e.Detect == e.Detect {
			t.Errorf("%s: a new leader after %v ms where every node leads its own part", e.Fault, e.Detect)
		}
	}
	for _, n := range s.ByNode {
		near("longest gap seen by clients of "+n.Node, n.Gaps.Max, 500)
	}
	in.Facts.Guarantees.Partitioned = false // as a control: without shards, the healthy nodes hide the outage
	if s := analyze(in); s.Gaps.Count != 0 {
		t.Errorf("without owners: %+v, want no gap", s.Gaps)
	}
}

// One of three shards accepts no writes. A node's probes write to each shard in turn and then read from
// each, so each shard gets each kind every six periods.
func TestWriteOutageOfOneShard(t *testing.T) {
	in := recordtest.Sharded(func(int, time.Duration) bool { return false })
	for i := range in.Samples {
		s := &in.Samples[i]
		if turn := int((s.Due + time.Second) / recordtest.ProbePeriod); turn/3%2 == 0 {
			s.Kind = bench.Write
		}
		if s.Kind == bench.Write && shard.OfProbe(s.Key) == 1 && s.Due >= time.Second && s.Due < 1800*msec {
			s.Outcome, s.Done = bench.Unknown, s.Due+time.Second
		}
	}
	s := analyze(in)
	byKind := probesOf(in).ByKind()
	reads, writes := byKind[bench.Read], byKind[bench.Write]
	if s.Gaps.Count > 0 || reads.Gaps.Count > 0 || writes.Gaps.Count != 1 || writes.Gaps.Resolution != 60 || math.Abs(float64(writes.Gaps.Max)-800) > 60 {
		t.Errorf("all %+v, reads %+v, writes %+v; want one gap of 800 ms ± 60 ms, of writes", s.Gaps, reads.Gaps, writes.Gaps)
	}
}
