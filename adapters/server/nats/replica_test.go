package nats

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
)

// fakeReplica is a server that stores the messages with the even sequence numbers up to last. The others
// have been overwritten.
type fakeReplica struct {
	jetstream.JetStream
	last    uint64
	pending func(actual uint64) uint64 // the count that it reports
	stalls  int                        // how many pull requests expire before it delivers
	failsAt uint64                     // if not 0, the number of deliveries after which it does not respond
}

var errNoResponse = errors.New("no response")

func (r *fakeReplica) CreateConsumer(_ context.Context, _ string, config jetstream.ConsumerConfig) (jetstream.Consumer, error) {
	c := &fakeConsumer{replica: r}
	if config.DeliverPolicy == jetstream.DeliverNewPolicy {
		c.delivered.Stream = r.last
	}
	return c, nil
}

type fakeConsumer struct {
	jetstream.Consumer
	replica   *fakeReplica
	delivered jetstream.SequenceInfo
}

func (c *fakeConsumer) CachedInfo() *jetstream.ConsumerInfo {
	return &jetstream.ConsumerInfo{
		Cluster:    &jetstream.ClusterInfo{Leader: "n1"},
		Delivered:  c.delivered,
		NumPending: c.replica.pending((c.replica.last - c.delivered.Stream) / 2),
	}
}

func (c *fakeConsumer) Info(context.Context) (*jetstream.ConsumerInfo, error) {
	if limit := c.replica.failsAt; limit > 0 && c.delivered.Consumer >= limit {
		return nil, errNoResponse
	}
	return c.CachedInfo(), nil
}

func (c *fakeConsumer) Fetch(size int, _ ...jetstream.FetchOpt) (jetstream.MessageBatch, error) {
	page := make(fakePage, size)
	defer close(page)
	if c.replica.stalls > 0 {
		c.replica.stalls--
		return page, nil
	}
	for len(page) < size && c.delivered.Stream < c.replica.last {
		c.delivered.Consumer++
		c.delivered.Stream += 2
		page <- fakeMessage{subject: fmt.Sprint(c.delivered.Stream)}
	}
	return page, nil
}

type fakePage chan jetstream.Msg

func (p fakePage) Messages() <-chan jetstream.Msg { return p }
func (fakePage) Error() error                     { return nil }

type fakeMessage struct {
	jetstream.Msg
	subject string
}

func (m fakeMessage) Subject() string { return m.subject }
func (fakeMessage) Data() []byte      { return nil }

// A scan returns every key or an error, whatever count of pending messages the server reports.
func TestScanIsCompleteOrFails(t *testing.T) {
	exact := func(n uint64) uint64 { return n }
	zero := func(uint64) uint64 { return 0 }
	for name, c := range map[string]struct {
		replica fakeReplica
		keys    int
		err     error
	}{
		"empty":              {fakeReplica{pending: exact}, 0, nil},
		"exact count":        {fakeReplica{last: 240, pending: exact}, 120, nil},
		"count too high":     {fakeReplica{last: 240, pending: func(n uint64) uint64 { return 2 * n }}, 120, nil},
		"count too low":      {fakeReplica{last: 240, pending: func(n uint64) uint64 { return n / 2 }}, 120, nil},
		"count of zero":      {fakeReplica{last: 240, pending: zero}, 120, nil},
		"slow to deliver":    {fakeReplica{last: 240, pending: zero, stalls: 2}, 120, nil},
		"stops after a page": {fakeReplica{last: 240, pending: zero, failsAt: 50}, 50, errNoResponse},
	} {
		t.Run(name, func(t *testing.T) {
			keys := make(map[string]bool)
			anyServer := func(string) bool { return true }
			err := scanBucket(t.Context(), &c.replica, bucket, anyServer, func(key string, _ []byte) { keys[key] = true })
			if len(keys) != c.keys || !errors.Is(err, c.err) {
				t.Errorf("got %d keys and the error %v, want %d and %v", len(keys), err, c.keys, c.err)
			}
		})
	}
}
