package analysis

import (
	"math"
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/availability"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/speed"
	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// wantAbout allows the error of a few outages at the coarsest resolution of these tests.
func wantAbout(t *testing.T, what string, got MS, want float64) {
	t.Helper()
	if !(math.Abs(float64(got)-want) <= 130) {
		t.Errorf("%s: %v ms, want %v", what, got, want)
	}
}

func TestShardGroups(t *testing.T) {
	for name, c := range map[string]recordtest.Cluster{
		"routed":               {Shards: 3, Routed: true},
		"routed with a router": {Shards: 3, Routed: true, Routers: 1},
		"through each node":    {Shards: 3, Routers: 1},
	} {
		t.Run(name, func(t *testing.T) {
			s := Analyze(recordtest.TwoFailovers(c), Options{})
			for i, want := range []float64{3000, 2000, 300} {
				shard := &s.ByShard[i]
				wantAbout(t, shard.Name, shard.Gaps.Total, want)
				wantAbout(t, "writes of "+shard.Name, shard.Writes.Total, want)
				wantAbout(t, "reads of "+shard.Name, shard.Reads.Total, want)
			}
			wantAbout(t, "total", s.Gaps.Total, 3000)
			wantAbout(t, "longest, which is not on the worst shard", s.Gaps.Max, 2000)
			for k, want := range [][]float64{{2700, 0, 0}, {300, 2000, 300}} {
				e := &s.Episodes[k]
				wantAbout(t, e.Fault, e.OutWrites.Total, slices.Max(want))
				for i, shard := range e.ByShard {
					wantAbout(t, shard.Name+" after "+e.Fault, shard.OutWrites.Total, want[i])
				}
			}
			// Both new terms are below that of s3.
			if a, b := s.Episodes[0], s.Episodes[1]; a.Detect != 1400 || b.Detect != 1900 || *s.Changes != 2 || *b.Outcome.Changes != 1 {
				t.Errorf("new leaders after %v and %v ms, %d changes; want 1400, 1900 and 2", a.Detect, b.Detect, *s.Changes)
			}
			if r := s.Roles[len(s.Roles)-1]; c.Routers > 0 && (len(r.Spans) != 1 || r.Spans[0].Role != RoleUp) {
				t.Errorf("the router: %+v, want it up", r)
			}
			isOfCommit := func(c Check) bool { return c.Name == "atomic" || c.Name == "settled" }
			if !math.IsNaN(float64(s.InDoubt.Max)) || record.ReportsDoubt(&s.Facts) || slices.ContainsFunc(s.Checks, isOfCommit) {
				t.Errorf("in doubt without transactions: %+v", s.InDoubt)
			}
		})
	}
}

func TestRoutedProbesSayNothingAboutNodes(t *testing.T) {
	s := Analyze(recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routed: true}), Options{})
	e := &s.Episodes[0]
	if s.ByNode != nil || e.ByNode != nil || !math.IsNaN(float64(e.InjectReach.Partial.Total)) || !math.IsNaN(float64(e.Failover.All.After)) {
		t.Errorf("by node %+v, partial %+v, all serve %+v", s.ByNode, e.InjectReach.Partial, e.Failover.All)
	}
	if slices.ContainsFunc(s.Shares, func(x availability.Share) bool { return x.Node != "" }) || slices.ContainsFunc(s.Latency, func(x speed.Latency) bool { return x.Node != "" }) {
		t.Error("the workload is split by node")
	}
}

func TestHealthyNodeIsNotDown(t *testing.T) {
	s := Analyze(recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routers: 1}), Options{})
	for _, n := range s.ByNode {
		if n.Node == "n1" || n.Node == "n3" {
			wantAbout(t, n.Node, n.Gaps.Total, 5000)
		} else if n.Gaps.Count > 0 || n.SLO.Count > 0 {
			t.Errorf("%s was down: %+v, %+v", n.Node, n.Gaps.List, n.SLO.List)
		}
	}
	if r := s.Episodes[1].InjectReach; r.Nodes != 1 {
		t.Errorf("%d nodes were unavailable, want 1", r.Nodes)
	}
}

func TestShardsWithoutNodes(t *testing.T) {
	c := recordtest.Cluster{Shards: 4, Routers: 2, Hidden: true, Duration: 10 * time.Second}
	c.Down = map[int][]record.Period{0: {recordtest.Sec(2, 4)}, 1: {recordtest.Sec(2, 4)}, 2: {recordtest.Sec(2, 4)}}
	c.NoWrites = map[int][]record.Period{3: {recordtest.Sec(5, 8)}}
	s := Analyze(c.Input(), Options{})
	wantAbout(t, "full", s.Gaps.Total, 2000)
	wantAbout(t, "writes", s.ByKind[slices.IndexFunc(s.ByKind, func(k KindOut) bool { return k.Kind == "write" })].Gaps.Total, 3000)
	if s.Changes != nil || s.ByNode[0].Gaps.Count+s.ByNode[1].Gaps.Count > 0 {
		t.Errorf("leader changes %v, nodes %+v", s.Changes, s.ByNode)
	}
}

// losing reads back the probes of a trial. The given shard lacks those that it acknowledged in a period.
func losing(in Input, owner int, p record.Period) (_ Input, lost int) {
	in.Facts.Once = true
	in.Facts.Guarantees.Survives = results.DurableNever
	for _, s := range in.Samples {
		if s.Class != bench.Probe || s.Kind != bench.Write || s.Outcome != bench.OK {
			continue
		}
		read := bench.Sample{Due: time.Minute, Sent: time.Minute, Done: time.Minute + 1, Key: s.Key, Result: s.Arg, Kind: bench.Read, Class: bench.Final, Outcome: bench.OK}
		if shard.OfProbe(s.Key) == owner && p.From <= s.Due && s.Due < p.To {
			read.Result = bench.IdleValue
			lost++
		}
		in.Samples = append(in.Samples, read)
	}
	return in, lost
}

// The replica of s2 lags from before the crash on s1, which is nearer in time.
func TestLostWritesBelongToTheirShard(t *testing.T) {
	in, lost := losing(recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routed: true}), 1, recordtest.Sec(1.5, 3))
	s := Analyze(in, Options{})
	if first, second := s.Episodes[0].Writes, s.Episodes[1].Writes; lost == 0 || first.Lost != 0 || second.Lost != lost || second.Before != lost {
		t.Errorf("the faults lost %+v and %+v, want none and %d", first, second, lost)
	}
	wantAbout(t, "write downtime of s2", s.ByShard[1].Writes.Total, 2000)

	in.Facts.Host = results.Endpoints
	in.Faults = nil
	s = Analyze(in, Options{})
	if len(s.Failovers) != 3 || s.Failovers[2].Shard != "s2" || s.Failovers[2].Lost != lost {
		t.Fatalf("failovers %+v, want three, of which the last lost %d writes of s2", s.Failovers, lost)
	}
	wantAbout(t, "the failover of s2", s.Failovers[2].Downtime, 2000)
}

func TestDeposedLeaderOfAShard(t *testing.T) {
	in := recordtest.Cluster{Shards: 2, Routed: true, Duration: 10 * time.Second}.Input()
	in.Faults = []bench.Interval{{Fault: "isolate(n3)", Nodes: []string{"n3"}, Evidence: "x", Start: 2 * time.Second, Injected: 2 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second}}
	in.Events = append(in.Events, recordtest.Elected(4*time.Second, "n4", 21)...)
	in, lost := losing(in, 1, recordtest.Sec(2.01, 4.5))
	s := Analyze(in, Options{})
	if s.Writes.Deposed != lost {
		t.Errorf("%+v, want %d writes lost by a deposed leader", s.Writes, lost)
	}
	wantAbout(t, "write downtime", s.Episodes[0].OutWrites.Total, 2500)
}

// A leader may raise its term without an election, while other shards have higher terms.
func TestTermsBelongToAShard(t *testing.T) {
	in := recordtest.Cluster{Shards: 2, Routed: true, Duration: 5 * time.Second}.Input()
	in.Events = append(in.Events, recordtest.Elected(2*time.Second, "n1", 30, "n2")...)
	if s := Analyze(in, Options{}); *s.Changes != 0 || record.New(in).FailedOver() {
		t.Errorf("%d leader changes, want none", *s.Changes)
	}
}

// A router chooses the coordinator, and the polls show only that a transaction was in doubt.
func TestDoubtAmongShardGroups(t *testing.T) {
	in := recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routed: true})
	in.Facts.Txns = true
	in.Events = append(in.Events, bench.Event{At: 4 * time.Second, Node: "n3", Kind: bench.EventInDoubt, Txn: 1, Took: 2 * time.Second})
	s := Analyze(in, Options{})
	if e := &s.Episodes[0]; e.InDoubt.Max != 2000 || !math.IsNaN(float64(e.Orphaned.Max)) {
		t.Errorf("in doubt %+v, orphaned %+v; want 2000 ms, and an unknown coordinator", e.InDoubt, e.Orphaned)
	}
	if slices.ContainsFunc(s.Checks, func(c Check) bool { return c.Name == "atomic" }) {
		t.Error("the outcomes of the participants were checked, although they are unknown")
	}
}

func TestShardsWithoutVotesHaveNoTimeInDoubt(t *testing.T) {
	for _, votes := range []bool{false, true} {
		in := recordtest.TwoFailovers(recordtest.Cluster{Shards: 3})
		in.Facts.Txns = true
		in.Facts.Guarantees.ReportsOutcomes = votes
		longest := Analyze(in, Options{}).Episodes[0].InDoubt.Max
		if measured := !math.IsNaN(float64(longest)); measured != votes {
			t.Errorf("with votes %t: %v ms in doubt", votes, longest)
		}
	}
}
