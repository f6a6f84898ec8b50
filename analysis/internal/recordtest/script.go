package recordtest

import (
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// A Script builds the history of a trial on three servers, in which n1 is the first leader.
type Script struct{ record.Input }

// NewScript returns an empty history of a replicated system with the given guarantees. Its times are in seconds.
func NewScript(g results.Guarantees) *Script {
	s := &Script{record.Input{Facts: Facts(time.Minute)}}
	g.Replicated, g.Source = true, "https://example.org/guarantees"
	s.Facts.Nodes, s.Facts.Guarantees = []string{"n1", "n2", "n3"}, g.WithDurability(g.Survives, g.AsyncReplication)
	s.Facts.Replicas = &results.Replicas{Reference: "n1", Waited: 20 * time.Second}
	for _, n := range s.Facts.Nodes {
		s.Facts.Replicas.Nodes = append(s.Facts.Replicas.Nodes, results.Replica{Node: n, Keys: 100})
		s.Facts.Statuses = append(s.Facts.Statuses, results.Final{Node: n, Up: true, Leader: "n1", Term: 1, Applied: 1424})
	}
	return s.Elect(-5, 1, "n1", "n2", "n3")
}

// Elect makes the first node the leader, and the others its followers.
func (s *Script) Elect(at float64, term uint64, leader string, followers ...string) *Script {
	s.Events = append(s.Events, bench.Event{At: Seconds(at), Node: leader, Kind: bench.EventLeader, Term: term})
	for _, n := range followers {
		s.Events = append(s.Events, bench.Event{At: Seconds(at), Node: n, Kind: bench.EventFollows, Detail: leader, Term: term})
	}
	return s
}

// Fault adds a fault that took effect.
func (s *Script) Fault(text string, from, to float64) *Script {
	s.Faults = append(s.Faults, bench.Interval{Fault: text, Start: Seconds(from), Injected: Seconds(from), HealFrom: Seconds(to), End: Seconds(to), Evidence: "done"})
	return s
}

// Op adds a successful operation at node n1, n2 or n3, which the caller may still change.
func (s *Script) Op(at float64, node int, op bench.Sample) *bench.Sample {
	op.Due, op.Sent, op.Done = Seconds(at), Seconds(at), Seconds(at)+msec
	op.Node, op.Session, op.Outcome = uint16(node-1), uint64(len(s.Samples)+1), bench.OK
	s.Samples = append(s.Samples, op)
	return &s.Samples[len(s.Samples)-1]
}

// Write adds a write of the workload.
func (s *Script) Write(at float64, node int, key, value uint64) *bench.Sample {
	return s.Op(at, node, bench.Sample{Kind: bench.Write, Class: bench.Main, Key: key, Arg: value})
}

// Read adds a read of the workload that found a value.
func (s *Script) Read(at float64, node int, key, value uint64) *bench.Sample {
	return s.Op(at, node, bench.Sample{Kind: bench.Read, Class: bench.Main, Key: key, Result: value})
}

// Final adds a final read at n1.
func (s *Script) Final(key, value uint64) *bench.Sample {
	return s.Op(70, 1, bench.Sample{Kind: bench.Read, Class: bench.Final, Key: key, Result: value})
}

// Transact adds a successful transaction. found has the results of its first micro-operations.
func (s *Script) Transact(at float64, node int, micros []bench.Micro, found ...bench.Found) *bench.Sample {
	id := uint64(1000 + len(s.Txns))
	found = append(found, make([]bench.Found, len(micros)-len(found))...)
	s.Facts.Txns = true
	s.Txns = append(s.Txns, bench.TxnRecord{ID: id, Txn: &bench.Txn{Micros: micros}, Reply: &bench.TxnReply{Found: found}})
	return s.Op(at, node, bench.Sample{Kind: bench.Transact, Class: bench.Main, Key: micros[0].Key, Arg: id})
}

// Append adds a transaction that appends an element to a list.
func (s *Script) Append(at float64, node int, key, element uint64) *bench.Sample {
	return s.Transact(at, node, []bench.Micro{{Kind: bench.Append, Key: key, Arg: element}})
}

// List adds a transaction that reads a list.
func (s *Script) List(at float64, node int, key uint64, elements ...uint64) *bench.Sample {
	return s.Transact(at, node, []bench.Micro{{Kind: bench.List, Key: key}}, bench.Found{List: elements})
}

// Abandon turns the last transaction into one without a response.
func (s *Script) Abandon() {
	s.Samples[len(s.Samples)-1].Outcome, s.Txns[len(s.Txns)-1].Reply = bench.Unknown, nil
}
