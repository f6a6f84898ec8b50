//go:build unix

package servertest

import (
	"context"
	"testing"

	"nines/bench"
	"nines/testbed/support/nodetest"
)

// Local is a site that implements [host.Shell]. Each node has its own address in 127.0.0.0/8.
type Local struct{ *local }

type local = nodetest.Local

// New returns a site with the given nodes.
func New(t testing.TB, nodes ...string) *Local {
	t.Helper()
	return &Local{nodetest.New(t, nodes...)}
}

// Leader waits for a leader and returns its name. If the last argument names a node, Leader waits for a
// leader other than that node.
func Leader(t testing.TB, in bench.Inspector, nodes []string, other string) string {
	t.Helper()
	return nodetest.Leader(t, in, nodes, other)
}

// An Ask performs an operation in a session with a node.
type Ask func(node string, op bench.Op) (bench.Reply, error)

// Last is the final value that [Registers] writes.
const Last = nodetest.Last

// Registers checks that reads, writes and compare-and-swaps on an unwritten key behave as the
// consistency checkers expect, through every node. Reads are repeated with each of readers.
func Registers(t testing.TB, nodes []string, ask Ask, readers ...Ask) {
	t.Helper()
	var others []nodetest.Ask
	for _, r := range readers {
		others = append(others, nodetest.Ask(r))
	}
	nodetest.Registers(t, nodes, nodetest.Ask(ask), others...)
}

// Transactions checks every kind of micro-operation on unwritten keys, through every node in turn.
func Transactions(t testing.TB, nodes []string, ask Ask) {
	t.Helper()
	nodetest.Transactions(t, nodes, nodetest.Ask(ask))
}

// Replicas checks that there are n replicas with the given names, and waits until all store the same data,
// with the given number of keys.
func Replicas(t testing.TB, c interface {
	ScanReplica(ctx context.Context, name string, visit func(key string, value []byte)) error
}, names []string, n, keys int,
) {
	t.Helper()
	nodetest.Replicas(t, c, names, n, keys)
}
