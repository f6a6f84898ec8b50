// Package messaging runs the consumers of the workload messages and the watchers of the workload watchers, and
// waits for their last deliveries at the end.
//
// A broker's client publishes the message Arg for a [bench.Write], and has one consumer in each session that
// performs [bench.Receive]. A probe of delivery is a [bench.Read] that has an Arg. This package turns it into
// a publish, and a wait until any consumer has received that message.
//
// No client library resumes a watcher's stream for it, so the history has every broken stream, and no event that a
// library has repeated or dropped. A watcher of ZooKeeper keeps its session unless that has expired. After the final
// reads, markers are written until every watcher on a running node has one, for at most 20 s.
//
// Half of a broker's probes wait for a confirmation, and the other half for the delivery. The drain at the end waits
// until no missing message has arrived for the settle time, or for 20 s if that is longer. While the broker holds some,
// it waits up to four times as long.
//
// This package is an implementation detail of nines.
package messaging

import (
	"context"
	"errors"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/internal/sleep"
)

// Poll is how long a client waits for a message in one [bench.Receive].
const Poll = 250 * time.Millisecond

// The limits of a queue in a cluster that has other users. A full queue refuses messages.
const (
	MaxBacklog      = 100_000
	MaxBacklogBytes = 32 << 20
)

// QueueName returns the name of the queue for a key prefix, with only characters that every broker accepts.
func QueueName(keys string) string {
	return strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '_'
	}, strings.Trim(keys, "/"))
}

// Consumers is one consumer for each node, and the messages that they have yet to receive.
type Consumers struct {
	group
	live     bool
	failures failures

	mu sync.Mutex
	// pending has the messages that are being published, or were confirmed and not received. A channel that is
	// not nil is closed on receipt.
	pending  map[uint64]chan struct{}
	progress time.Time // when a message was last received that no probe was waiting for
}

// New returns consumers that receive during the load if live is set, and otherwise only in the drain.
func New(live bool) *Consumers {
	return &Consumers{live: live, pending: make(map[uint64]chan struct{})}
}

// Start begins to consume. From then on, all samples must go to the recorder that it returns. The caller must
// call Stop.
func (c *Consumers) Start(ctx context.Context, cluster bench.Cluster, base time.Time, sessions *atomic.Uint64, to bench.Recorder) bench.Recorder {
	c.start(ctx, cluster, base, sessions, to)
	if c.live {
		c.startConsumers()
	}
	return &c.history
}

func (c *Consumers) startConsumers() {
	for node := range c.cluster.Nodes() {
		c.running.Go(func() {
			for {
				err := c.consume(node)
				if errors.Is(err, bench.ErrFatal) {
					c.history.Fail(err)
					return
				}
				c.failures.observe(node, len(c.cluster.Nodes()), err)
				if !sleep.For(c.ctx, retryInterval) {
					return
				}
			}
		})
	}
}

// consume receives messages through a node until its session fails.
func (c *Consumers) consume(node int) error {
	id := c.sessions.Add(1)
	session, err := c.cluster.Dial(c.ctx, c.cluster.Nodes()[node], id)
	if err != nil {
		return err
	}
	defer session.Close()
	for c.ctx.Err() == nil {
		asked := time.Since(c.base)
		r, err := session.Do(c.ctx, &bench.Op{Kind: bench.Receive})
		if err != nil && !errors.Is(err, ErrNotServed) {
			return err
		}
		c.failures.observe(node, len(c.cluster.Nodes()), err)
		if r.Value != bench.IdleValue && r.Value != bench.UntrackedValue {
			c.received(bench.Sample{
				Due: asked, Sent: asked, Done: time.Since(c.base), Session: id, Result: r.Value, Node: uint16(node),
				Kind: bench.Receive, Outcome: bench.OK, Class: bench.Delivery, Tries: 1,
			})
		}
	}
	return nil
}

func (c *Consumers) received(s bench.Sample) {
	c.history.Add(s)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch waiting, ok := c.pending[s.Result]; {
	case waiting != nil:
		close(waiting)
	case ok:
		c.progress = time.Now()
	}
	delete(c.pending, s.Result)
}
