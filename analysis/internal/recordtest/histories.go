package recordtest

import (
	"math/rand/v2"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/results"
)

// Imported returns an imported history of writes and reads of one register.
func Imported(samples []bench.Sample) record.Input {
	return record.Input{Samples: samples, Facts: results.Facts{
		Nodes: []string{"n1"}, Duration: time.Second, Deadline: time.Second, SLOBin: time.Second, SLOTarget: 0.95,
		Guarantees: results.Guarantees{Reads: "linearizable"},
		Kind:       results.ImportKind, Elsewhere: &results.Elsewhere{Due: true, Names: &bench.Names{
			Values: bench.Named{First: 1, List: []string{"apples", "pears", "plums"}}, Absent: "nil", Clock: bench.Clock{Base: 1000 * time.Second, Unit: "ms"},
		}},
	}}
}

// OperationAt returns an operation that takes one millisecond.
func OperationAt(at int, kind bench.Kind, value uint64) bench.Sample {
	s := bench.Sample{Due: time.Duration(at) * time.Millisecond, Kind: kind, Outcome: bench.OK, Class: bench.Main, Session: uint64(at)}
	s.Sent, s.Done = s.Due, s.Due+time.Millisecond
	if kind == bench.Read {
		s.Result = value
	} else {
		s.Arg = value
	}
	return s
}

// Pace is the interval between the operations of [Play].
const Pace = 50 * time.Microsecond

// Play passes a legal history to each: reads and writes or, with swaps, lock acquisitions and releases.
// Each operation takes effect when it is sent, and some get no response. All keys are read at the end.
// pick chooses the keys.
func Play(operations, keys int, swaps bool, pick func(*rand.Rand) uint64, each func(bench.Sample)) {
	const clientUnit = 1 << 40 // a client's ID within the values that it writes
	r := rand.New(rand.NewPCG(1, 2))
	values := make([]uint64, keys)
	for i := range operations {
		at, client := time.Duration(i)*Pace, uint64(r.IntN(64))
		s := bench.Sample{Due: at, Sent: at, Done: at + msec + time.Duration(r.IntN(2_000_000)), Session: client, User: uint32(client),
			Node: uint16(i % 3), Key: pick(r), Size: 16, Tries: 1, Kind: bench.Read, Outcome: bench.OK, Class: bench.Main}
		value := &values[s.Key]
		switch {
		case r.IntN(2) == 0:
		case swaps:
			s.Kind, s.Expect, s.Arg = bench.CAS, *value, uint64(i+1)<<1|(*value&1^1)
		default:
			s.Kind, s.Arg = bench.Write, (client+1)*clientUnit+uint64(i)
		}
		s.Result = *value
		effect := s.Kind != bench.Read
		if luck := r.IntN(200); luck < 2 {
			s.Outcome, s.Done, s.Result, effect = bench.Unknown, at+10*time.Second, 0, effect && luck == 0
		} else if luck == 2 {
			s.Outcome, s.Result, effect = bench.Rejected, 0, false
		}
		if effect {
			*value = s.Arg
		}
		if s.Kind == bench.Write {
			s.Result = 0
		}
		each(s)
	}
	end := time.Duration(operations)*Pace + 20*time.Second
	for key, value := range values {
		end += Pace
		each(bench.Sample{Due: end, Sent: end, Done: end + msec, Session: 99, Key: uint64(key), Result: value, Tries: 1, Kind: bench.Read, Outcome: bench.OK, Class: bench.Final})
	}
}
