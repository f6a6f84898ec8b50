// Package contact sends the first requests to an existing cluster or service, before anything is
// measured. It tells a target that refuses nines from one that is not up yet.
package contact

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"nines/adapters/existing/footprint"
	"nines/adapters/existing/reconnect"
	"nines/adapters/existing/refusal"
	"nines/bench"
	"nines/results/measure/shard"
)

// RetryTime is how long a target that returns transient errors is tried again.
const RetryTime = 5 * time.Second

// GlanceTime is how long a target that may be down gets to respond.
const GlanceTime = time.Second

// ErrDown means that no node has responded, and none has refused nines.
var ErrDown = errors.New("the target did not respond")

const retryInterval = 100 * time.Millisecond

// A Target is a cluster, and how its nodes are reached.
type Target struct {
	Cluster   bench.Cluster
	Endpoints []refusal.Endpoint // in the order of the nodes; nil if no error counts as a refusal
	Timeout   time.Duration      // the timeout of one request
	Writes    bool               // the clients are not read-only
	Messages  bool               // the writes are messages, which a consumer must be able to receive
	Pacer     *Pacer             // spaces the requests; may be nil

	responded []int // the nodes that served the latest read
}

// unusedKey returns a key that no workload and no probe uses, so requests for it do not affect a history. The nodes
// of a sharded cluster use different shards, so that one shard's outage does not hide the others.
func (t *Target) unusedKey(node int) uint64 {
	keys := shard.NewProbeKeys(1<<16-1, func() *shard.Map { return shard.MapOf(t.Cluster) })
	return keys.Key(node % keys.Len())
}

// AwaitAny waits until at least one node responds, and returns the lowest latency of a read. It connects
// to every node, so that no login delays the first probes. It gives up at once if all nodes refuse or
// one redirects, and otherwise after [RetryTime].
func (t *Target) AwaitAny(ctx context.Context) (time.Duration, error) {
	for began := time.Now(); ; time.Sleep(retryInterval) {
		latency, errs := t.readAll(ctx, false)
		refused, others := split(errs)
		switch redirected := slices.IndexFunc(errs, isRedirect); {
		case redirected >= 0: // the user has named the wrong URL, which no other node makes up for
			return 0, errs[redirected]
		case len(t.responded) > 0:
			return latency, nil
		case ctx.Err() != nil:
			return 0, ctx.Err()
		case errors.Is(errs[0], bench.ErrFatal):
			return 0, errs[0]
		case others == nil, refused != nil && time.Since(began) >= RetryTime:
			return 0, refused
		case time.Since(began) >= RetryTime:
			return 0, fmt.Errorf("%w within %v: %w", ErrDown, time.Since(began).Truncate(time.Second), others)
		}
	}
}

// Glance is like [Target.AwaitAny], but contacts each node only once, and accepts a target that is down. The
// latency is then 0.
func (t *Target) Glance(ctx context.Context) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, GlanceTime)
	defer cancel()
	latency, errs := t.readAll(ctx, false)
	switch refused, _ := split(errs); {
	case t.Responded():
		return latency, nil
	case errors.Is(errs[0], bench.ErrFatal):
		return 0, errs[0]
	default:
		return 0, refused
	}
}

// Responded reports whether any node has served the latest read.
func (t *Target) Responded() bool { return len(t.responded) > 0 }

// CheckAll returns the first refusal of any node, for a caller that needs them all. It returns nil once
// all nodes have responded, or after [RetryTime].
func (t *Target) CheckAll(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, RetryTime)
	defer cancel()
	for began := time.Now(); ; time.Sleep(retryInterval) {
		_, errs := t.readAll(ctx, true)
		expired := ctx.Err() != nil || time.Since(began) >= RetryTime // the context may report its deadline late
		if refused, others := split(errs); refused != nil || others == nil || expired {
			return refused
		}
	}
}

// split returns the first refusal and the first other error.
func split(errs []error) (refused, other error) {
	for _, err := range errs {
		if isRefusal(err) {
			refused = cmp.Or(refused, err)
		} else {
			other = cmp.Or(other, err)
		}
	}
	return refused, other
}

func isRefusal(err error) bool { return errors.As(err, new(*refusal.Error)) }

func isRedirect(err error) bool {
	r, ok := errors.AsType[*refusal.Error](err)
	return ok && r.Redirect != nil
}

// CheckWrites writes one key unless the clients are read-only, and returns a refusal if every node that
// has responded denies that, or denies a consumer of messages. Other errors are left to the measurement.
func (t *Target) CheckWrites(ctx context.Context) (err error) {
	const timeout = 2 * time.Second
	ctx, cancel := context.WithTimeout(ctx, timeout+t.Pacer.spacing())
	defer cancel()
	for _, i := range t.responded {
		if !t.Writes || t.endpoint(i).Protocol == nil {
			return nil
		}
		_, failure := t.send(ctx, i, &bench.Op{Kind: bench.Write, Key: t.unusedKey(i), Arg: bench.UntrackedValue, Size: bench.MinValueSize})
		refused := t.endpoint(i).Match(ctx, failure)
		if refused == nil && t.Messages {
			refused = t.checkConsumer(ctx, i)
		}
		if refused == nil {
			return nil
		}
		err = cmp.Or(err, error(refused))
	}
	return err
}

// checkConsumer receives through a node until the queue is empty, and returns the refusal of that, if any.
func (t *Target) checkConsumer(ctx context.Context, node int) *refusal.Error {
	session, err := t.Cluster.Dial(ctx, t.Cluster.Nodes()[node], 0)
	if err != nil {
		return nil
	}
	defer session.Close()
	for more := true; more && err == nil; {
		var r bench.Reply
		r, err = session.Do(ctx, &bench.Op{Kind: bench.Receive})
		more = r.Value != bench.IdleValue
	}
	at := t.endpoint(node)
	refused := at.Match(ctx, err)
	if at.Busy(err) { // the publisher has taken the last connection, so waiting would not help
		const fix = "for each endpoint, nines needs one connection to publish and one to consume: raise that limit"
		refused = &refusal.Error{Node: at.Node, Cause: reconnect.Reason(ctx, err), Fix: fix}
	}
	if refused != nil {
		refused.Cause = "consume from the queue: " + refused.Cause
	}
	return refused
}

// Leave closes a cluster after the first requests have failed with err. It removes the table, collection,
// bucket or queue if they got as far as creating one. There is nothing else to remove, and a user who was refused
// could not do so.
func (t *Target) Leave(err error) error {
	if p := t.endpoint(0).Protocol; p != nil && p.Broker && t.Writes {
		return t.Cluster.Close()
	}
	var r *refusal.Error
	created := errors.As(err, &r) && t.Writes && t.endpoint(0).Protocol.Container &&
		(len(t.responded) > 0 || r.Privilege && !r.Creating)
	if !created {
		return footprint.Leave(t.Cluster)
	}
	return t.Cluster.Close()
}

func (t *Target) endpoint(node int) refusal.Endpoint {
	if t.Endpoints == nil {
		return refusal.Endpoint{}
	}
	return t.Endpoints[node]
}

// readAll contacts all nodes at once, and returns the lowest latency and the error of each node. It ends
// soon after the result is certain: after a refusal if needAll is set, and otherwise after a response.
func (t *Target) readAll(ctx context.Context, needAll bool) (time.Duration, []error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	nodes, began := t.Cluster.Nodes(), time.Now()
	latencies, errs := slices.Repeat([]time.Duration{bench.Never}, len(nodes)), make([]error, len(nodes))
	var all sync.WaitGroup
	for i, node := range nodes {
		all.Go(func() {
			latency, err := t.read(ctx, i)
			switch errs[i] = err; {
			case err == nil:
				latencies[i] = latency
			case !isRefusal(err):
				errs[i] = fmt.Errorf("%s: %w", node, err)
			}
			if needAll && isRefusal(err) || !needAll && err == nil {
				time.AfterFunc(time.Second+time.Since(began), cancel) // limit the wait for the other nodes, which may be down
			}
		})
	}
	all.Wait()
	t.responded = nil
	for i, err := range errs {
		if err == nil {
			t.responded = append(t.responded, i)
		}
	}
	return slices.Min(latencies), errs
}

// read connects to a node, and returns the latency of a read once it is connected.
func (t *Target) read(ctx context.Context, node int) (time.Duration, error) {
	op, at := &bench.Op{Kind: bench.Read, Key: t.unusedKey(node)}, t.endpoint(node)
	latency, err := t.send(ctx, node, op)
	if err == nil && latency < t.Pacer.spacing() { // a second read would cost more time than the login has
		return latency, nil
	}
	if refused := t.explain(ctx, node, err); refused != nil {
		return 0, refused
	}
	if target, ok := t.Cluster.(reconnect.Target); ok && err != nil && !errors.Is(err, errTimeout) {
		failure := t.connectPatiently(ctx, target, node)
		if failure == nil {
			err = nil
		} else if errors.Is(err, reconnect.ErrBackingOff) { // only the new connection has an error of its own
			if refused := t.explain(ctx, node, failure); refused != nil {
				return 0, refused
			}
		}
	}
	if err != nil {
		return 0, err
	}
	latency, err = t.send(ctx, node, op)
	if refused := at.Match(ctx, err); refused != nil {
		return 0, refused
	}
	return latency, err
}

// explain returns the refusal that err shows, if any. The two connections of a diagnosis count as requests.
func (t *Target) explain(ctx context.Context, node int, err error) *refusal.Error {
	at := t.endpoint(node)
	if refused := at.Match(ctx, err); refused != nil || !at.Inconclusive(err) {
		return refused
	}
	for range 2 {
		if t.Pacer.Wait(ctx) != nil {
			return nil
		}
	}
	return at.Explain(ctx, err)
}

// connectPatiently replaces a node's connection by one that allows more time for its handshake.
func (t *Target) connectPatiently(ctx context.Context, target reconnect.Target, node int) error {
	conn, err := target.NewConn(ctx, t.Cluster.Nodes()[node])
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := t.Pacer.Wait(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()
	if err := conn.Probe(ctx); err != nil {
		return err
	}
	conn.Swap()
	return nil
}

var errTimeout = errors.New(reconnect.TimedOut + "; if the service is that slow, raise --timeout")

// send sends a request to a node in a new session, and returns how long it took.
func (t *Target) send(ctx context.Context, node int, op *bench.Op) (time.Duration, error) {
	if err := t.Pacer.Wait(ctx); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()
	began := time.Now()
	s, err := t.Cluster.Dial(ctx, t.Cluster.Nodes()[node], 0)
	if err == nil {
		_, err = s.Do(ctx, op)
		err = cmp.Or(err, s.Close())
	}
	switch {
	case err == nil:
		return time.Since(began), nil
	case errors.Is(err, bench.ErrFatal):
		return 0, err
	case ctx.Err() != nil:
		return 0, errTimeout
	}
	return 0, reconnect.Mark(errors.New(strings.ReplaceAll(err.Error(), ": "+bench.ErrRejected.Error(), "")), err) // the "rejected" suffix tells the user nothing here
}
