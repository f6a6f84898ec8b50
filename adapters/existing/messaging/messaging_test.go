package messaging

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/bench"
)

// The tests of package trial run the consumers against brokers with defects.

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// A brokenClient publishes, but fails to receive.
type brokenClient struct{}

func (brokenClient) Nodes() []string             { return []string{"n1"} }
func (brokenClient) Close() error                { return nil }
func (brokenClient) Record([]bench.Sample) error { return nil }

func (c brokenClient) Dial(context.Context, string, uint64) (bench.Client, error) { return c, nil }

func (brokenClient) Do(_ context.Context, op *bench.Op) (bench.Reply, error) {
	if op.Kind == bench.Receive {
		return bench.Reply{}, bench.ErrFatal
	}
	return bench.Reply{}, nil
}

// A consumer that has failed must stop the load, or it would look like an outage of delivery.
func TestFailedConsumerStopsPublishers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := New(true)
		c.Start(t.Context(), brokenClient{}, time.Now(), new(atomic.Uint64), brokenClient{})
		synctest.Wait()
		_, err := c.Track(brokenClient{}, 0, 1).Do(t.Context(), &bench.Op{Kind: bench.Write, Arg: 1 << 40})
		if stopped := c.Stop(); !errors.Is(err, bench.ErrFatal) || !errors.Is(stopped, bench.ErrFatal) {
			t.Errorf("a publish returned %v, and Stop %v", err, stopped)
		}
	})
}

func TestQueueName(t *testing.T) {
	if got := QueueName("nines/nats,fault=crash(n1)-1/"); got != "nines_nats_fault_crash_n1__1" {
		t.Error(got)
	}
}
