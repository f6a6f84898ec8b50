package recordtest

import (
	"fmt"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// ProbePeriod is the time between two probes of one node.
const ProbePeriod = 10 * msec

// Writes returns successful writes of one class on one node, one per period.
func Writes(class bench.Class, node int, phase, period, from, to, service time.Duration, stalls ...record.Period) []bench.Sample {
	out := make([]bench.Sample, 0, max(0, (to-from)/period+1))
	for due := from + phase; due < to; due += period {
		id := uint64(len(out)+1)<<8 | uint64(node)<<4 | uint64(class)
		out = append(out, bench.Sample{
			Due: due, Sent: due, Done: DoneAt(due, service, stalls...),
			Session: id, Key: id, Arg: id, Size: 16, User: uint32(len(out) % 10), Node: uint16(node),
			Kind: bench.Write, Outcome: bench.OK, Class: class,
		})
	}
	return out
}

// Probed returns a trial of n nodes whose probes are evenly staggered. The stalls affect all nodes.
func Probed(n int, end, service time.Duration, stalls ...record.Period) record.Input {
	in := record.Input{Facts: Facts(end)}
	in.Facts.Nodes = nil
	for i := range n {
		in.Facts.Nodes = append(in.Facts.Nodes, fmt.Sprint("n", i+1))
		phase := ProbePeriod * time.Duration(i) / time.Duration(n)
		in.Samples = append(in.Samples, Writes(bench.Probe, i, phase, ProbePeriod, -time.Second, end, service, stalls...)...)
	}
	return in
}

// Alternating returns a trial of n nodes whose probes alternate between writes and reads. Probes of one
// kind stall or are refused.
func Alternating(n int, end, service time.Duration, kind bench.Kind, out record.Period, refuse bool) record.Input {
	in := record.Input{Facts: Facts(end)}
	in.Facts.Nodes = nil
	for i := range n {
		in.Facts.Nodes = append(in.Facts.Nodes, fmt.Sprint("n", i+1))
		phase := ProbePeriod * time.Duration(i) / time.Duration(n)
		for k, due := 0, phase-time.Second; due < end; k, due = k+1, due+ProbePeriod {
			s := bench.Sample{Due: due, Sent: due, Done: due + service, Session: uint64(i + 1), Node: uint16(i), Kind: bench.Write, Outcome: bench.OK, Class: bench.Probe}
			if k%2 == 1 {
				s.Kind = bench.Read
			}
			switch {
			case s.Kind != kind:
			case refuse && due >= out.From && due < out.To:
				s.Outcome = bench.Unknown
			case !refuse:
				s.Done = DoneAt(due, service, out)
			}
			in.Samples = append(in.Samples, s)
		}
	}
	return in
}

// Sharded returns a trial of three shards. Each node is probed every 10 ms, for each shard in turn,
// and responds after 1 ms unless that shard is down.
func Sharded(down func(owner int, at time.Duration) bool) record.Input {
	end := 3 * time.Second
	in := record.Input{Facts: Facts(end)}
	in.Facts.Nodes = []string{"n1", "n2", "n3"}
	in.Facts.Guarantees = results.Guarantees{Partitioned: true}
	in.Facts.Probe = ProbePeriod
	for node := range 3 {
		for i := 0; ; i++ {
			due := -time.Second + time.Duration(i)*ProbePeriod + time.Duration(node)*ProbePeriod/3
			if due >= end {
				break
			}
			owner := (3 + i - node) % 3
			s := bench.Sample{Due: due, Sent: due, Done: due + msec, Session: uint64(node + 1), Node: uint16(node), Class: bench.Probe,
				Key: 1<<62 | uint64(owner)<<16 | uint64(node), Kind: bench.Read, Outcome: bench.OK}
			if down(owner, due) {
				s.Outcome, s.Done = bench.Unknown, due+time.Second
			}
			in.Samples = append(in.Samples, s)
		}
	}
	return in
}

// LeaderFailure returns a trial of three nodes in which n1, the leader in term 1, is hit from 4 s to 6 s.
// Writes are down until 5.2 s, and n1's clients until 6.3 s.
func LeaderFailure(events ...bench.Event) record.Input {
	in := Alternating(3, 10*time.Second, msec, bench.Write, Sec(4, 5.2), false)
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Node == 0 && s.Due >= 4*time.Second && s.Due < 6300*msec {
			s.Outcome = bench.Unknown
		}
	}
	in.Faults = []bench.Interval{{Fault: "f", Nodes: []string{"n1"}, Start: 4 * time.Second, HealFrom: 6 * time.Second, End: 6 * time.Second}}
	in.Events = []bench.Event{{At: -time.Second, Node: "n1", Kind: bench.EventLeader, Term: 1}}
	for _, node := range in.Facts.Nodes[1:] {
		in.Events = append(in.Events, bench.Event{At: -time.Second, Node: node, Kind: bench.EventFollows, Detail: "n1", Term: 1})
	}
	in.Events = append(in.Events, events...)
	return in
}

// WithOutages returns a trial of three nodes with a fault from 4 s to 8 s and the given full outages.
// The election timeout is 500 ms.
func WithOutages(events []bench.Event, out ...record.Period) record.Input {
	in := record.Input{Facts: Facts(12 * time.Second), Events: append([]bench.Event{{At: -time.Second, Node: "n1", Kind: bench.EventLeader, Term: 1}}, events...)}
	in.Facts.Nodes, in.Facts.Election = []string{"n1", "n2", "n3"}, 500*msec
	for node := range in.Facts.Nodes {
		in.Samples = append(in.Samples, Writes(bench.Probe, node, time.Duration(node)*3*msec, in.Facts.Probe, -time.Second, in.Facts.Duration, msec, out...)...)
	}
	in.Faults = []bench.Interval{{Fault: "f", Evidence: "it bit", Start: 4 * time.Second, Injected: 4 * time.Second, HealFrom: 8 * time.Second, End: 8 * time.Second}}
	return in
}

// WrittenOnce returns probes that write a new key every 20 ms on each of three nodes from 0 to 10 s, with reads
// in between. kept decides whether each write is acknowledged, and whether it survives.
func WrittenOnce(kept func(node int, at time.Duration) (answered, there bool)) (out []bench.Sample) {
	for node := range 3 {
		for at := time.Duration(0); at < 10*time.Second; at += 20 * msec {
			due := at + time.Duration(node)*3*msec
			key := 1<<62 | uint64(node) | uint64(1+at/msec)<<32
			answered, there := kept(node, at)
			w := bench.Sample{Due: due, Sent: due, Done: due + msec, Session: 1, Key: key, Arg: key, Node: uint16(node), Kind: bench.Write, Class: bench.Probe, Outcome: bench.OK}
			r := bench.Sample{Due: due + 10*msec, Sent: due + 10*msec, Done: due + 11*msec, Session: 1, Key: key, Result: key, Node: uint16(node), Kind: bench.Read, Class: bench.Probe, Outcome: bench.OK}
			f := bench.Sample{Due: time.Minute, Sent: time.Minute, Done: time.Minute + msec, Session: 2, Key: key, Result: key, Kind: bench.Read, Class: bench.Final, Outcome: bench.OK}
			if !answered {
				w.Outcome, r.Outcome = bench.Unknown, bench.Rejected
			}
			if !there {
				r.Result, f.Result = bench.IdleValue, bench.IdleValue
			}
			out = append(out, w, r, f)
		}
	}
	return out
}
