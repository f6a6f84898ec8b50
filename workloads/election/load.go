package election

import (
	"context"
	"fmt"
	"slices"

	"nines/bench"
)

// Guard returns a source whose writes carry the holder's fencing token in Expect, or 0 while no holder works.
func (c *Contenders) Guard(writes bench.Source) bench.Source { return guardedSource{writes, c} }

type guardedSource struct {
	writes bench.Source
	all    *Contenders
}

func (s guardedSource) Next(op *bench.Op) bool {
	more := s.writes.Next(op)
	if t := s.all.holder(); t != nil && t.works() {
		op.SetToken(t.token)
	}
	return more
}

// Dial implements [bench.Dialer] for the writes of [Contenders.Guard]. The holder's client chooses the node.
func (c *Contenders) Dial(_ context.Context, _ string, _ uint64) (bench.Client, error) {
	return &holderSession{all: c}, nil
}

// A holderSession passes each write to the holder. It implements [bench.Router].
type holderSession struct {
	all  *Contenders
	node int // the node that got the last write, or -1
}

var errNoHolder = fmt.Errorf("no running contender holds the lock: %w", bench.ErrRejected)

// Do implements [bench.Client]. The reply has the write's revision.
func (s *holderSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	s.node = -1
	t := s.all.holder()
	if t == nil || t.token != op.Token() || !t.works() {
		op.SetToken(0) // the holder may have stopped since Next, and the history must show that nothing was sent
		return bench.Reply{}, errNoHolder
	}
	w, err := t.write(ctx, op)
	s.node = slices.Index(s.all.nodes, w.Node)
	return bench.Reply{Value: w.Revision}, err
}

func (s *holderSession) Route() bench.Route { return bench.Route{Node: s.node, Tries: 1} }

func (*holderSession) Close() error { return nil }
