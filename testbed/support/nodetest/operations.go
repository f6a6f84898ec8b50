//go:build unix

package nodetest

import (
	"testing"
	"time"

	"nines/bench"
)

// waitTimeout limits the wait for anything that must happen. It allows for a busy machine.
const waitTimeout = 2 * time.Minute

// Leader waits for a leader and returns its name. If the last argument names a node, Leader waits for a
// leader other than that node.
func Leader(t testing.TB, in bench.Inspector, nodes []string, other string) string {
	t.Helper()
	for deadline := time.Now().Add(waitTimeout); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if i := bench.Leads(in, nodes); i >= 0 && nodes[i] != other {
			return nodes[i]
		}
	}
	statuses := make(map[string]bench.Status)
	for _, n := range nodes {
		statuses[n] = in.Status(n)
	}
	t.Fatalf("after %v the nodes report %+v, want a leader other than %q", waitTimeout, statuses, other)
	return ""
}

// An Ask performs an operation in a session with a node.
type Ask func(node string, op bench.Op) (bench.Reply, error)

// Last is the final value that [Registers] writes.
const Last = 1<<63 + 6

// Registers checks that reads, writes and compare-and-swaps on an unwritten key behave as the
// consistency checkers expect, through every node. Reads are repeated with each of readers.
func Registers(t testing.TB, nodes []string, ask Ask, readers ...Ask) {
	t.Helper()
	for i, step := range []struct {
		op   bench.Op
		want uint64
	}{
		{bench.Op{Kind: bench.Read}, bench.IdleValue},
		{bench.Op{Kind: bench.CAS, Expect: 5, Arg: 1}, bench.IdleValue},
		{bench.Op{Kind: bench.CAS, Expect: bench.IdleValue, Arg: 2}, bench.IdleValue},
		{bench.Op{Kind: bench.Read}, 2},
		{bench.Op{Kind: bench.CAS, Expect: 2, Arg: 3}, 2},
		{bench.Op{Kind: bench.CAS, Expect: 2, Arg: 4}, 3},
		{bench.Op{Kind: bench.CAS, Expect: bench.IdleValue, Arg: 5}, 3},
		{bench.Op{Kind: bench.Write, Arg: Last}, 0},
		{bench.Op{Kind: bench.Read}, Last},
	} {
		step.op.Key, step.op.Size = 7, 100
		askers := []Ask{ask}
		if step.op.Kind == bench.Read {
			askers = append(askers, readers...)
		}
		for _, ask := range askers {
			if got, err := ask(nodes[i%len(nodes)], step.op); err != nil || got.Value != step.want {
				t.Errorf("step %d, %v through %s: got %d, %v; want %d", i, step.op.Kind, nodes[i%len(nodes)], got.Value, err, step.want)
			}
		}
	}
}
