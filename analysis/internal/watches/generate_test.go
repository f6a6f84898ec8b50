package watches_test

import (
	"math/rand/v2"
	"slices"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/results"
)

const (
	ms      = time.Millisecond
	spacing = 5 * ms // between two writes
	keys    = 4
)

// A stream is a correct history under construction: writes, and what one watcher on each node received.
type stream struct {
	level    results.WatchLevel
	writes   []bench.Sample
	changes  []bench.Sample // the writes that took effect, with their revision in Result
	watchers [][]bench.Sample
}

// write adds one that takes 1 ms. Revisions have gaps, because other keys are written too.
func (s *stream) write(key uint64, outcome bench.Outcome, applied bool) {
	n := len(s.writes)
	at := time.Duration(n) * spacing
	w := bench.Sample{
		Due: at, Sent: at, Done: at + ms, Session: uint64(100 + n), Key: key, Arg: uint64(1_000_000 + n), Result: uint64(10 + 3*n),
		Kind: bench.Write, Outcome: outcome, Class: bench.Main, Tries: 1,
	}
	if applied {
		s.changes = append(s.changes, w)
	}
	if outcome != bench.OK {
		w.Result = 0
	}
	s.writes = append(s.writes, w)
}

func (s *stream) add(node int, at time.Duration, x bench.Sample) {
	if own := s.watchers[node]; len(own) > 0 {
		at = max(at, own[len(own)-1].Done+10) // leaves room for a planted event
	}
	x.Due, x.Sent, x.Done, x.Session, x.Node, x.Class = at, at, at, uint64(node+1), uint16(node), bench.Delivery
	s.watchers[node] = append(s.watchers[node], x)
}

func (s *stream) state(node int, at time.Duration, outcome bench.Outcome, listed uint64) {
	s.add(node, at, bench.Sample{Kind: bench.Watch, Outcome: outcome, Key: keys, Expect: listed})
}

func (s *stream) event(node int, at time.Duration, c bench.Sample, through uint64) {
	s.add(node, at, bench.Sample{Kind: bench.Receive, Outcome: bench.OK, Key: c.Key, Result: c.Arg, Arg: c.Result, Expect: through})
}

// generate returns a history with rejected writes, writes whose outcome is unknown, errors, and compactions or
// skipped values.
func generate(r *rand.Rand, level results.WatchLevel, writes int) *stream {
	s := &stream{level: level, watchers: make([][]bench.Sample, 3)}
	for range writes {
		switch key := r.Uint64N(keys); r.IntN(20) {
		case 0:
			s.write(key, bench.Rejected, false)
		case 1:
			s.write(key, bench.Unknown, r.IntN(2) == 0)
		default:
			s.write(key, bench.OK, true)
		}
	}
	for node := range s.watchers {
		if level == results.EveryChange {
			s.deliverEveryChange(r, node)
		} else {
			s.deliverLatestValues(r, node)
		}
	}
	return s
}

func (s *stream) deliverEveryChange(r *rand.Rand, node int) {
	s.state(node, -ms, bench.OK, 1)
	for i := 0; i < len(s.changes); i++ {
		c := s.changes[i]
		switch r.IntN(40) {
		case 0:
			s.state(node, c.Sent, bench.Unknown, 0)
			s.state(node, c.Sent+20*ms, bench.OK, 0)
		case 1:
			i = min(i+r.IntN(5), len(s.changes)-1)
			s.state(node, c.Sent, bench.Rejected, 0)
			s.state(node, s.changes[i].Done, bench.OK, s.changes[i].Result)
			continue
		}
		s.event(node, c.Sent+time.Duration(r.IntN(3000))*time.Microsecond, c, c.Result) // perhaps before the acknowledgement
	}
}

// deliverLatestValues reads the changed keys after every few writes, in any order.
func (s *stream) deliverLatestValues(r *rand.Rand, node int) {
	s.state(node, -ms, bench.OK, 0)
	for rest := s.changes; len(rest) > 0; {
		n := min(1+r.IntN(6), len(rest))
		latest, last := make(map[uint64]bench.Sample), rest[n-1]
		for _, c := range rest[:n] {
			latest[c.Key] = c
		}
		for _, key := range r.Perm(keys) {
			if c, ok := latest[uint64(key)]; ok {
				s.event(node, last.Done, c, 0)
			}
		}
		s.watchers[node][len(s.watchers[node])-1].Expect = last.Result
		if rest = rest[n:]; r.IntN(20) == 0 {
			s.state(node, last.Done, bench.Unknown, 0)
			s.state(node, last.Done, bench.OK, 0)
		}
	}
}

func (s *stream) samples() []bench.Sample {
	return slices.Concat(s.writes, slices.Concat(s.watchers...))
}

func (s *stream) input(faults ...bench.Interval) analysis.Input {
	g := results.Guarantees{Reads: "linearizable", Watches: s.level}
	facts := results.Facts{
		Trial: "t-1", Nodes: []string{"n1", "n2", "n3"}, Object: bench.Watches, Guarantees: g, Duration: time.Duration(len(s.writes)) * spacing,
		Deadline: 100 * ms, SLOBin: 100 * ms, SLOTarget: 0.95,
	}
	return analysis.Input{Facts: facts, Samples: s.samples(), Faults: faults}
}
