package messaging

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/internal/sleep"
)

// A refusingBroker confirms messages and delivers none. The named nodes refuse consumers.
type refusingBroker struct{ refusing string }

func (refusingBroker) Nodes() []string             { return []string{"n1", "n2"} }
func (refusingBroker) Close() error                { return nil }
func (refusingBroker) Record([]bench.Sample) error { return nil }

func (b refusingBroker) Dial(_ context.Context, node string, _ uint64) (bench.Client, error) {
	if strings.Contains(b.refusing, node) {
		return nil, fmt.Errorf("ACCESS_REFUSED by %s: %w", node, bench.ErrRejected)
	}
	return b, nil
}

func (refusingBroker) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if op.Kind == bench.Receive {
		sleep.For(ctx, Poll)
	}
	return bench.Reply{}, nil
}

// A probe of delivery names the refusal only if no consumer is left that could receive its message.
func TestRefusedConsumersAreNamed(t *testing.T) {
	for refusing, want := range map[string]string{"n1 n2": "ACCESS_REFUSED by n2", "n2": "deadline exceeded"} {
		synctest.Test(t, func(t *testing.T) {
			b, c := refusingBroker{refusing}, New(true)
			c.Start(t.Context(), b, time.Now(), new(atomic.Uint64), b)
			defer c.Stop()
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
			defer cancel()
			_, err := c.Track(b, 1, 1).Do(ctx, &bench.Op{Kind: bench.Read, Arg: 1 << 40})
			if err == nil || !strings.Contains(err.Error(), want) || errors.Is(err, bench.ErrRejected) {
				t.Errorf("%s refusing: got %v, want %s with an unknown outcome", refusing, err, want)
			}
		})
	}
}
