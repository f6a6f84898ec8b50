package nats

import (
	"context"
	"fmt"

	"nines/bench"
)

// An accountSession serves reads without a bucket, by requesting the account's JetStream usage. Only the
// leader of the JetStream cluster responds to that.
type accountSession struct{ node *nodeConn }

// Close implements [bench.Client]. The shared connection stays open.
func (accountSession) Close() error { return nil }

// Do implements [bench.Client].
func (s accountSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if op.Kind != bench.Read {
		return bench.Reply{}, fmt.Errorf("a read-only client does not support %v: %w", op.Kind, bench.ErrRejected)
	}
	err := s.node.denials.during(ctx, "API.INFO", func(ctx context.Context) error {
		_, err := s.node.js.AccountInfo(ctx)
		return err
	})
	if err != nil {
		return bench.Reply{}, classify(err)
	}
	return bench.Reply{Value: bench.IdleValue}, nil
}
