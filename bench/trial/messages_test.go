package trial_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"nines/adapters/existing/messaging"
	"nines/analysis"
	"nines/bench"
	"nines/bench/trial"
	"nines/results"
	"nines/workloads"
)

// A broker is a queue in memory. Its defect gets each message with its number and the time since the base
// instant, and stores it or not.
type broker struct {
	consumers *messaging.Consumers
	defect    func(b *broker, id uint64, n int, at time.Duration) error
	stalled   func(at time.Duration) bool // nothing is delivered
	heldErr   error                       // it cannot say what it holds

	mu    sync.Mutex
	base  time.Time
	queue []uint64
	count int
	late  int // messages that it holds for a later delivery
}

// Held implements [messaging.Holder].
func (b *broker) Held(context.Context) (string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.heldErr != nil:
		return "", b.heldErr
	case b.late+len(b.queue) > 0:
		return "messages", nil
	}
	return "", nil
}

// addAfter holds a message for a while, as a broker does for a consumer that has failed.
func (b *broker) addAfter(d time.Duration, id uint64) error {
	b.late++
	time.AfterFunc(d, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		b.late--
		b.queue = append(b.queue, id)
	})
	return nil
}

func (*broker) Nodes() []string { return three[:1] }
func (*broker) Close() error    { return nil }

func (b *broker) Dial(_ context.Context, _ string, id uint64) (bench.Client, error) {
	return b.consumers.Track(b, 0, id), nil
}

func (b *broker) Do(_ context.Context, op *bench.Op) (r bench.Reply, err error) {
	time.Sleep(time.Millisecond)
	b.mu.Lock()
	defer b.mu.Unlock()
	switch at := time.Since(b.base); {
	case op.Kind == bench.Write:
		b.count++
		err = b.defect(b, op.Arg, b.count, at)
	case len(b.queue) > 0 && (b.stalled == nil || !b.stalled(at)):
		r.Value, b.queue = b.queue[0], b.queue[1:]
	}
	return r, err
}

func (b *broker) add(ids ...uint64) error {
	b.queue = append(b.queue, ids...)
	return nil
}

func between(from, to time.Duration) func(time.Duration) bool {
	return func(at time.Duration) bool { return at >= from*time.Second && at < to*time.Second }
}

// once applies a defect to the message with a number, and stores the others.
func once(number int, defect func(b *broker, id uint64) error) func(*broker, uint64, int, time.Duration) error {
	return func(b *broker, id uint64, n int, _ time.Duration) error {
		if n == number {
			return defect(b, id)
		}
		return b.add(id)
	}
}

func runBroker(t *testing.T, b *broker, consume bool) finished {
	return run(t, func(t *testing.T) trial.Config {
		w, err := workloads.New("messages", workloads.Config{})
		if err != nil {
			t.Fatal(err)
		}
		c := ready(t, "single", three[:1], nil, step(t, `mark("fault")`, 4*time.Second, time.Second))
		c.Facts.Object, c.Facts.Guarantees = w.Object(), results.Guarantees{Leaderless: true}.WithDurability(results.DurableOnPowerLoss, false)
		b.consumers = messaging.New(consume)
		c.Consumers = b.consumers
		c.Start = func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) { return b, nil }
		c.Began = func(_ bench.Cluster, base time.Time) {
			b.mu.Lock()
			defer b.mu.Unlock()
			b.base = base
		}
		c.Sources = trial.Sources{
			Main: func(int) bench.Source { return w.Source() }, Probe: w.Probe,
			Final: func(int) func(int) bench.Source {
				return func(int) bench.Source { return w.MessageProbe(0, bench.Read) }
			},
		}
		if !consume {
			c.Sources.Probe = func(node int) bench.Source { return w.MessageProbe(node, bench.Write) }
		}
		return c
	})
}

func TestBrokerDefects(t *testing.T) {
	type defect = func(*broker, uint64, int, time.Duration) error
	timeout := errors.New("timeout")
	for name, c := range map[string]struct {
		defect  defect
		stalled func(time.Duration) bool
		want    string
	}{
		"none":      {defect: once(0, nil), want: "ok 0 0 0 0"},
		"loss":      {defect: once(2000, func(*broker, uint64) error { return nil }), want: "illegal 1 0 0 0"},
		"duplicate": {defect: once(2000, func(b *broker, id uint64) error { return b.add(id, id) }), want: "ok 0 1 0 0"},
		"invention": {defect: once(2000, func(b *broker, id uint64) error { return b.add(id, 77) }), want: "illegal 0 0 0 1"},
		"rejected but stored": {
			defect: once(2000, func(b *broker, id uint64) error { return errors.Join(b.add(id), bench.ErrRejected) }), want: "illegal 0 0 0 1",
		},
		"timeout but stored": {defect: once(2000, func(b *broker, id uint64) error { return errors.Join(b.add(id), timeout) }), want: "ok 0 0 0 0"},
		"timeout":            {defect: once(2000, func(*broker, uint64) error { return timeout }), want: "ok 0 0 0 0"},
		"redelivery after the load": {
			defect: once(2000, func(b *broker, id uint64) error { return b.addAfter(20*time.Second, id) }),
			want:   "ok 0 0 1 0",
		},
		"no drain": {defect: once(0, nil), stalled: between(10, 1000), want: "unknown 0 0 0 0"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := runBroker(t, &broker{defect: c.defect, stalled: c.stalled}, true)
			m := f.Episodes[0].Messages
			if got := fmt.Sprint(f.Verdict, " ", f.Episodes[0].Writes.Lost, m.Duplicated, m.Reordered, m.Unexpected); got != c.want {
				t.Errorf("verdict, lost, duplicated, reordered and unexpected: got %s, want %s: %+v", got, c.want, f.Checks)
			}
			if stuck := f.Writes.Unread > 0; stuck != (c.stalled != nil) {
				t.Errorf("the messages are %+v", f.Writes)
			}
		})
	}
}

// Whichever request has published a message, its loss counts.
func TestEveryConfirmedMessageIsChecked(t *testing.T) {
	t.Parallel()
	for _, consume := range []bool{true, false} {
		dropped := 0
		f := runBroker(t, &broker{defect: func(b *broker, id uint64, _ int, at time.Duration) error {
			if between(4, 5)(at) {
				dropped++
				return nil
			}
			return b.add(id)
		}}, consume)
		durable := f.Checks[slices.IndexFunc(f.Checks, func(c analysis.Check) bool { return c.Name == "durable" })]
		if f.Writes.Lost != dropped || durable.Lost != dropped || durable.Verdict != analysis.VerdictIllegal || durable.Fault == "" {
			t.Errorf("consume %t: %d messages were dropped, but got %+v and %+v", consume, dropped, f.Writes, durable)
		}
	}
}

func TestPublishAndDeliveryDowntime(t *testing.T) {
	t.Parallel()
	f := runBroker(t, &broker{stalled: between(4, 7), defect: func(b *broker, id uint64, _ int, at time.Duration) error {
		if between(4, 5)(at) {
			return bench.ErrRejected
		}
		return b.add(id)
	}}, true)
	e, near := &f.Episodes[0], func(got analysis.MS, want float64) bool { return float64(got) > want-70 && float64(got) < want+70 }
	// In 2 s, 600 messages queue up, and the consumer takes 1 ms for each.
	if !near(e.OutWrites.Total, 1000) || !near(e.OutReads.Total, 3000) || !near(e.Messages.Backlog, 600) || !near(f.Messages.EndToEnd.Max, 2000) {
		t.Errorf("publishing was down for %v ms and delivery for %v; the backlog took %v, and a message up to %v; want 1000, 3000, 600 and 2000",
			e.OutWrites.Total, e.OutReads.Total, e.Messages.Backlog, f.Messages.EndToEnd.Max)
	}
}
