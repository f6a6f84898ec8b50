package recordtest

import (
	"fmt"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// A Cluster describes a trial whose shards are groups of nodes. Shard s1 has the nodes n1 and n2, s2 has n3 and
// n4, and so on. The first node of each is its leader in a term that is ten times the shard's number.
type Cluster struct {
	Shards   int
	Routed   bool
	Routers  int  // further nodes, r1 and so on, that belong to no shard
	Hidden   bool // only the routers are known
	Duration time.Duration

	Down     map[int][]record.Period    // when each shard refuses all requests, by its index
	NoWrites map[int][]record.Period    // when it refuses only writes
	Dead     map[string][]record.Period // when a node refuses the requests that go through it
}

// Input returns the trial's probes, a workload that visits all shards, and the first leaders.
func (c Cluster) Input() record.Input {
	in := record.Input{Facts: Facts(c.Duration)}
	f := &in.Facts
	f.Nodes = nil
	m := &shard.Map{Routed: c.Routed}
	for i := range c.Shards {
		s := results.Shard{Name: shard.Name(i)}
		if !c.Hidden {
			s.Nodes = []string{fmt.Sprint("n", 2*i+1), fmt.Sprint("n", 2*i+2)}
			in.Events = append(in.Events, Elected(-time.Second, s.Nodes[0], uint64(10*(i+1)), s.Nodes[1])...)
		}
		f.Nodes = append(f.Nodes, s.Nodes...)
		m.Shards = append(m.Shards, s)
	}
	for i := range c.Routers {
		f.Nodes = append(f.Nodes, fmt.Sprint("r", i+1))
	}
	shard.Record(f, m)
	f.Guarantees = results.Guarantees{Partitioned: true} // the reads find no values, so nothing can be checked
	senders, period := shard.Schedule(f).Senders()
	for node := range senders {
		phase := period * time.Duration(node) / time.Duration(senders)
		for i, due := 0, phase-time.Second; due < c.Duration; i, due = i+1, due+period {
			owner := (i + c.Shards - node%c.Shards) % c.Shards
			s := c.request(f, node, owner, due, i/c.Shards%2 == 0)
			s.Class = bench.Probe
			s.Key = shard.ProbeKey(node) | uint64(owner)<<16 | uint64(i/(2*c.Shards))<<32
			in.Samples = append(in.Samples, s)
		}
	}
	for i, due := 0, time.Duration(0); due < c.Duration; i, due = i+1, due+2*msec {
		in.Samples = append(in.Samples, c.request(f, i/c.Shards%len(f.Nodes), i%c.Shards, due, false))
	}
	return in
}

func (c Cluster) request(f *results.Facts, node, owner int, due time.Duration, write bool) bench.Sample {
	s := bench.Sample{
		Due: due, Sent: due, Done: due + msec/2, Session: uint64(node + 1), Node: uint16(node),
		Class: bench.Main, Kind: bench.Read, Outcome: bench.OK,
	}
	if write {
		s.Kind = bench.Write
		s.Arg = uint64(due+2*time.Second)<<8 | uint64(node)
	}
	dead := !c.Routed && within(c.Dead[f.Nodes[node]], due)
	if dead || within(c.Down[owner], due) || write && within(c.NoWrites[owner], due) {
		s.Outcome = bench.Rejected
	}
	return s
}

func within(periods []record.Period, at time.Duration) bool {
	for _, p := range periods {
		if p.From <= at && at < p.To {
			return true
		}
	}
	return false
}

// Elected returns the polled events of a new leader and its followers.
func Elected(at time.Duration, leader string, term uint64, followers ...string) []bench.Event {
	events := []bench.Event{{At: at, Node: leader, Kind: bench.EventLeader, Term: term, Within: 10 * msec}}
	for _, node := range followers {
		events = append(events, bench.Event{At: at, Node: node, Kind: bench.EventFollows, Detail: leader, Term: term, Within: 10 * msec})
	}
	return events
}

// Crash adds a fault that stops a node for a period, with its events.
func Crash(in *record.Input, node string, p record.Period) {
	in.Faults = append(in.Faults, bench.Interval{
		Step: len(in.Faults), Fault: "crash(" + node + ")", Nodes: []string{node}, Evidence: "it stopped",
		Start: p.From, Injected: p.From, HealFrom: p.To, End: p.To,
	})
	in.Events = append(in.Events,
		bench.Event{At: p.From, Node: node, Kind: bench.EventKilled},
		bench.Event{At: p.To, Node: node, Kind: bench.EventRestarted})
}

// TwoFailovers returns a trial of 20 s with three or more shards. The leader of s1 crashes at 2 s, and s1 is down
// for 2.7 s, in two outages. The leader of s2 crashes at 10 s, and s2 is down for 2 s. All other shards are down
// for the last 300 ms of that.
func TwoFailovers(c Cluster) record.Input {
	c.Duration = 20 * time.Second
	c.Down = map[int][]record.Period{0: {Sec(2, 3.5), Sec(4, 5.2)}, 1: {Sec(10, 12)}}
	for i := range c.Shards {
		if i != 1 {
			c.Down[i] = append(c.Down[i], Sec(11.7, 12))
		}
	}
	c.Dead = map[string][]record.Period{"n1": {Sec(2, 7)}, "n3": {Sec(10, 15)}}
	in := c.Input()
	Crash(&in, "n1", Sec(2, 7))
	in.Events = append(in.Events, Elected(3400*msec, "n2", 11)...)
	Crash(&in, "n3", Sec(10, 15))
	in.Events = append(in.Events, Elected(11900*msec, "n4", 21)...)
	return in
}
