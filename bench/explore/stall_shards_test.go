package explore

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/results"
	"nines/results/measure/shard"
)

// shardedTrial returns a minute of a Redis Cluster with the primaries n1, n3 and n5, in which s2 acknowledges no write.
func shardedTrial(faults ...bench.Interval) *analysis.Input {
	in := &analysis.Input{Faults: faults, Facts: results.Facts{
		Nodes: setup.NodeNames(6), Duration: time.Minute, Routed: true,
	}}
	in.Facts.Guarantees.Design.PrimaryAlone = true
	keys := shard.NewProbeKeys(0, func() *shard.Map {
		return &shard.Map{Shards: make([]results.Shard, 3), Owner: shard.OfProbe}
	})
	for i := range 3 {
		nodes := in.Facts.Nodes[2*i : 2*i+2]
		in.Facts.Shards = append(in.Facts.Shards, results.Shard{Name: shard.Name(i), Nodes: nodes})
		in.Events = append(in.Events, bench.Event{At: -1, Node: nodes[0], Kind: bench.EventLeader, Term: uint64(i)})
		for at := time.Duration(0); at < time.Minute; at += time.Second {
			s := bench.Sample{Sent: at, Done: at + 1, Key: keys.Key(i), Kind: bench.Write, Class: bench.Probe, Outcome: bench.OK}
			if i == 1 {
				s.Outcome = bench.Unknown
			}
			in.Samples = append(in.Samples, s)
		}
	}
	return in
}

func TestShardStall(t *testing.T) {
	lasting := func(fault string, nodes ...string) bench.Interval {
		return bench.Interval{Fault: fault, Nodes: nodes, Start: 5 * time.Second, Injected: 5 * time.Second, HealFrom: time.Minute, End: time.Minute}
	}
	earlier := bench.Interval{Fault: "crash(n4)", Nodes: []string{"n4"}, HealFrom: time.Second, End: time.Second}
	for name, c := range map[string]struct {
		faults []bench.Interval
		change func(*results.Facts)
		want   string // "" if no progress is due
	}{
		"no fault":                {want: noRecovery},
		"moving slots":            {faults: []bench.Interval{lasting("move-slots(s1, s2)", "n1", "n3")}, want: noProgress},
		"a primary":               {faults: []bench.Interval{lasting("crash(n3)", "n3")}, want: noProgress},
		"all replicas":            {faults: []bench.Interval{lasting("crash({n2, n4, n6})", "n2", "n4", "n6")}, want: noProgress},
		"two primaries":           {faults: []bench.Interval{lasting("crash({n1, n3})", "n1", "n3")}},
		"two paused primaries":    {faults: []bench.Interval{lasting("pause({n1, n3})", "n1", "n3")}},
		"another shard":           {faults: []bench.Interval{lasting("crash(shard(s3))", "n5", "n6")}},
		"a restarted replica":     {faults: []bench.Interval{earlier, lasting("crash(n3)", "n3")}},
		"a replica with WAIT":     {faults: []bench.Interval{lasting("crash(n4)", "n4")}, change: func(f *results.Facts) { f.Guarantees.Design.PrimaryAlone = false }},
		"a node of a system file": {faults: []bench.Interval{lasting("crash(n4)", "n4")}, change: func(f *results.Facts) { f.Routed = false }},
		"a router":                {faults: []bench.Interval{lasting("crash(n7)", "n7")}, change: func(f *results.Facts) { f.Nodes = setup.NodeNames(7) }},
	} {
		in := shardedTrial(c.faults...)
		if c.change != nil {
			c.change(&in.Facts)
		}
		found, tested := stall(in, 30*time.Second)
		if tested != (c.want != "") || (found != nil) != tested {
			t.Errorf("%s: got %+v, and progress was checked: %t; want %q", name, found, tested, c.want)
		} else if tested && (found.Kind != c.want || !strings.Contains(found.Why, "s2")) {
			t.Errorf("%s: got %+v, want %s of s2", name, found, c.want)
		}
	}
}

func TestPlansTargetShards(t *testing.T) {
	s := spaceOf(t, "{system: redis-cluster, append-only: always}")
	var text strings.Builder
	for n := range uint64(100) {
		text.WriteString(s.Scenario(s.Plan(1, n)))
	}
	for _, want := range []string{"leader(s", "follower(s", "shard(s", "move-slots(s"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("no plan has %s…)", want)
		}
	}
	if slices.Contains(s.Kinds, readsOnly) {
		t.Errorf("the search injects %s, although the key decides which node gets a write", readsOnly)
	}
}
