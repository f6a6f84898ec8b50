package maelstrom

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"nines/adapters/server/internal/jsonlines"
	"nines/bench"
	"nines/internal/sleep"
)

// Maelstrom requires no particular node to serve, so followers may refuse or ignore every request, and
// any node may do so until it has a leader. This file finds the nodes that serve.

const (
	// serviceTimeout is how long the cluster may take to serve its first requests.
	serviceTimeout = 30 * time.Second
	// followerTimeout is how long the other nodes get once one has served. They need a heartbeat to learn
	// of the leader.
	followerTimeout = 3 * time.Second
	// firstAttempt is the timeout of a request that will be repeated. It doubles after every node has been
	// tried, in case the nodes are only slow.
	firstAttempt = time.Second
	retryPause   = 100 * time.Millisecond
	// firstOwnClient is above the session IDs of a trial. A client has one request in flight.
	firstOwnClient = 900_000_000
	// scratchKey is written at the start, and is in no history.
	scratchKey = 1 << 63
)

// A serviceRecord has, for reads and for writes, the time at which a node last served one, or 0 if one has
// failed since.
type serviceRecord struct{ reads, writes atomic.Int64 }

func (r *serviceRecord) of(write bool) *atomic.Int64 {
	if write {
		return &r.writes
	}
	return &r.reads
}

// A recordingSession updates the record of its node.
type recordingSession struct {
	bench.Client
	record *serviceRecord
}

// Do implements [bench.Client].
func (s recordingSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	sent := time.Now().UnixNano()
	r, err := s.Client.Do(ctx, op)
	if served := s.record.of(mayWrite(op)); err == nil || errors.Is(err, bench.ErrAborted) {
		served.Store(time.Now().UnixNano())
	} else if last := served.Load(); last < sent { // a late timeout does not outweigh a later success
		served.CompareAndSwap(last, 0)
	}
	return r, err
}

func mayWrite(op *bench.Op) bool {
	if op.Txn == nil {
		return op.Kind != bench.Read
	}
	return slices.ContainsFunc(op.Txn.Micros, func(m bench.Micro) bool { return m.Kind != bench.List })
}

// server returns the preferred node if it served its last request of this kind, else the node that served
// one last, else the preferred node.
func (net *network) server(write bool, preferred int) int {
	best, latest := preferred, int64(0)
	for i, name := range net.names {
		switch at := net.nodes[name].served.of(write).Load(); {
		case at != 0 && i == preferred:
			return i
		case at > latest:
			best, latest = i, at
		}
	}
	return best
}

// awaitService waits until a node has served a write and a read, which may need an election. It returns
// the nodes that did so by a little later.
func (c *Client) awaitService() (serving []string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), serviceTimeout)
	defer cancel()
	last := time.AfterFunc(serviceTimeout, cancel)
	defer last.Stop()
	served := sync.OnceFunc(func() { last.Reset(followerTimeout) })
	failures := make([]error, len(c.net.names))
	var all sync.WaitGroup
	for i, node := range c.net.names {
		all.Go(func() {
			if failures[i] = c.awaitNode(ctx, node); failures[i] == nil {
				served()
			} else if errors.Is(failures[i], bench.ErrFatal) {
				cancel()
			}
		})
	}
	all.Wait()
	for i, node := range c.net.names {
		switch err := failures[i]; {
		case err == nil:
			serving = append(serving, node)
		case errors.Is(err, bench.ErrFatal):
			return nil, fmt.Errorf("%w; %s", err, c.workloadHint())
		default:
			failures[i] = fmt.Errorf("%s: %w", node, err)
		}
	}
	if serving == nil {
		return nil, fmt.Errorf("no node served a write and a read within %v (%w); see nodes/ in the trial's directory; %s",
			serviceTimeout, errors.Join(append(failures, c.net.ignored.err())...), c.workloadHint())
	}
	return serving, nil
}

// awaitNode repeats a write and a read until the node has served both, and otherwise returns the last
// error.
func (c *Client) awaitNode(ctx context.Context, node string) (last error) {
	s := c.session(node, c.newClient())
	for ops := []bench.Op{{Kind: bench.Write}, {Kind: bench.Read}}; len(ops) > 0; {
		ops[0].Key, ops[0].Arg = scratchKey, scratchKey+c.newClient() // any unique value will do
		_, err := attempt(ctx, s, &ops[0], 2*firstAttempt)
		switch {
		case err == nil:
			ops = ops[1:]
			continue
		case errors.Is(err, bench.ErrFatal):
			return err
		case !c.net.nodes[node].up():
			return jsonlines.Unsupported(fmt.Errorf("node %s exited at its first request; see nodes/%s.log in the trial's directory", node, node))
		case last == nil || ctx.Err() == nil:
			last = err
		}
		if !sleep.For(ctx, retryPause) {
			return last
		}
	}
	return nil
}

func (c *Client) newClient() uint64 { return firstOwnClient + c.ownClients.Add(1) }

var errNoResponse = errors.New("no response")

func attempt(ctx context.Context, s bench.Client, op *bench.Op, timeout time.Duration) (bench.Reply, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, errNoResponse)
	defer cancel()
	return s.Do(ctx, op)
}

// workloadHint names the likely cause if a node does not understand its first request.
func (c *Client) workloadHint() string {
	if c.lists {
		return "this workload needs a txn-list-append node, and the scenario maelstrom is for lin-kv nodes"
	}
	return "this workload needs a lin-kv node, and the scenario maelstrom-txn is for txn-list-append nodes"
}

// fill writes the value that stands for an absent key, because Maelstrom's cas cannot create keys.
func (c *Client) fill(keys uint64) error {
	var writes errgroup.Group
	writes.SetLimit(16)
	for key := range keys {
		writes.Go(func() error {
			ctx, cancel := context.WithTimeout(context.Background(), serviceTimeout)
			defer cancel()
			s := anyNodeSession{client: c, id: c.newClient()}
			if _, err := s.Do(ctx, &bench.Op{Kind: bench.Write, Key: key}); err != nil {
				return c.net.calls.Fail(fmt.Errorf("create key %d for compare-and-swap: %w", key, err))
			}
			return nil
		})
	}
	return writes.Wait()
}

// An anyNodeSession repeats a request until a node serves it. Its writes must be the first of their keys.
// One that gets no response may still take effect, at any time, so the key moves to an unused number.
type anyNodeSession struct {
	client *Client
	id     uint64
	route  bench.Route
}

// Do implements [bench.Client].
func (s *anyNodeSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	net, timeout := s.client.net, firstAttempt
	for tries := 1; ; tries++ {
		s.route = bench.Route{Node: net.server(mayWrite(op), s.route.Node), Tries: uint8(min(tries, 255))}
		r, err := attempt(ctx, s.client.session(net.names[s.route.Node], s.id), op, timeout)
		if err == nil || errors.Is(err, bench.ErrFatal) || !sleep.For(ctx, retryPause) {
			return r, err
		}
		if op.Kind == bench.Write && !errors.Is(err, bench.ErrRejected) {
			s.client.numbers.move(op.Key)
		}
		if tries%len(net.names) == 0 && errors.Is(err, errNoResponse) {
			timeout *= 2
		}
		s.route.Node = (s.route.Node + 1) % len(net.names)
	}
}

// Route implements [bench.Router].
func (s *anyNodeSession) Route() bench.Route { return s.route }

// Close implements [bench.Client].
func (*anyNodeSession) Close() error { return nil }
