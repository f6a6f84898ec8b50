//go:build unix

// Package outcometest checks that a client records the true outcome of each operation, whatever happens to
// its connection.
//
// A proxy between the client and a server learns the steps of each kind of operation. It then injects each
// fault at each step, with a new key every time, and a second client reads the key directly from the
// server. A rejected operation must never be found, a successful one must be found, and none may be applied
// twice. A slow machine can make more outcomes unknown, but cannot make a correct client fail.
//
// A second proxy holds or refuses the logins, to check how a client counts the requests that it never sent.
//
// The tests do not cover authentication, or the driver of a user.
package outcometest

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/bench"
	"nines/testbed/support/livetest"
	"nines/testbed/support/nodetest"
)

// A Client is one way in which nines sends operations to a server.
type Client struct {
	Protocol Protocol
	// Server is the IP address of the server, and Port its port. The proxy has the same port, because some
	// clients know no other.
	Server, Port string
	// Open returns a new instance of the client for a node, whose address is only an IP address.
	Open func(t *testing.T, at host.Place) Instance
	// Witness is connected directly to the server, and has the same keys as the instances.
	Witness bench.Dialer
	// Operations and Micros are the kinds of operation and of micro-operation that the client supports.
	Operations, Micros []bench.Kind
	// Broker means that a write publishes its key, and that a read returns how often the key was delivered.
	Broker bool
	// Silence is how long an operation without a reply may take. Set it above the library's own timeout to
	// test what the library does then.
	Silence time.Duration
}

// An Instance is a client with connections of its own.
type Instance interface {
	bench.Dialer
	io.Closer
}

// Node is the name of the only node.
const Node = "n1"

// Run checks a client, with one concurrent subtest for each operation. With -short it leaves out all
// transactions but one.
func Run(t *testing.T, c Client) {
	var (
		all   sync.WaitGroup
		total tally
	)
	list := operations()
	if c.Broker {
		list = []operation{{name: "publish", op: bench.Op{Kind: bench.Write}, applied: func(_ int, f bench.Found) int { return int(f.Value) }}}
	}
	for _, o := range list {
		unsupported := !slices.Contains(c.Operations, o.op.Kind) || slices.ContainsFunc(o.micros(), func(k bench.Kind) bool { return !slices.Contains(c.Micros, k) })
		if unsupported || testing.Short() && o.op.Kind == bench.Transact && o.name != "txn-append" {
			continue
		}
		all.Go(func() { t.Run(o.name, func(t *testing.T) { c.check(t, &o, &total) }) })
	}
	all.Wait()
	t.Logf("%d faults: %d operations were rejected, and %d were applied with an unknown outcome", total.faults.Load(), total.rejected.Load(), total.unknownApplied.Load())
}

// A tally counts the cases in which a fault was injected.
type tally struct{ faults, rejected, unknownApplied atomic.Int32 }

func (n *tally) add(outcome bench.Outcome, applied bool) {
	n.faults.Add(1)
	switch {
	case outcome == bench.Rejected:
		n.rejected.Add(1)
	case outcome == bench.Unknown && applied:
		n.unknownApplied.Add(1)
	}
}

// stepsPerRun limits how many steps are checked one after another. Most of that time is spent waiting.
const stepsPerRun = 2

// check injects every fault at every step of an operation.
func (c *Client) check(t *testing.T, o *operation, total *tally) {
	first := c.newRun(t, o)
	steps := first.learn()
	var (
		all sync.WaitGroup
		own tally
	)
	for i := stepsPerRun; i < len(steps); i += stepsPerRun {
		all.Go(func() {
			t.Run(fmt.Sprint("from-step-", i+1), func(t *testing.T) { c.newRun(t, o).check(steps[i:min(i+stepsPerRun, len(steps))], &own, total) })
		})
	}
	defer all.Wait()
	first.check(steps[:min(stepsPerRun, len(steps))], &own, total)
	all.Wait()
	if own.faults.Load() == 0 || o.applied != nil && own.unknownApplied.Load() == 0 {
		t.Errorf("%d faults left no operation applied with an unknown outcome, so they prove nothing", own.faults.Load())
	}
}

// A run checks some steps of an operation, with its own proxy and its own instance of the client.
type run struct {
	t *testing.T
	*Client
	*operation
	proxy    *proxy
	instance Instance
	close    func() // closes the instance
}

// A result is what became of one operation.
type result struct {
	key    uint64
	fault  string // what was injected where, or "" if the operation did not reach that step
	reply  bench.Reply
	err    error
	seen   bool // the operation had been applied before the fault
	undone bool // and key 0 was then overwritten
}

func (c *Client) newRun(t *testing.T, o *operation) *run {
	place := nodetest.New(t, Node).Places()[0]
	r := &run{t: t, Client: c, operation: o}
	r.proxy = startProxy(t, &c.Protocol, place.ClientAt(c.Port), net.JoinHostPort(c.Server, c.Port))
	r.instance = c.Open(t, place)
	r.close = sync.OnceFunc(func() { _ = r.instance.Close() }) // it may report the connections that were cut
	t.Cleanup(r.close)
	return r
}

func (r *run) check(steps []step, tallies ...*tally) {
	var results []result
	for _, s := range steps {
		for _, f := range append(connectionFaults(), r.Protocol.errors...) {
			r.warmUp(afterFault) // a request on the connection that was just cut may get no error
			results = append(results, r.attempt(&trap{at: s, unsent: f.unsent}, &f, livetest.Timeout))
		}
	}
	r.close() // so that the client has sent whatever it still had queued
	for _, got := range results {
		if applied := r.judge(got); got.fault != "" {
			for _, n := range tallies {
				n.add(bench.OutcomeOf(got.err), applied)
			}
		}
	}
}

// warmUp performs the operation until it succeeds, so that the client has a connection on which it has
// prepared its statements. The timeout doubles with each attempt. It returns the trap that has followed the
// steps.
func (r *run) warmUp(timeout time.Duration) (followed *trap) {
	livetest.Await(r.t, "the operation to succeed without a fault", func() error {
		followed = new(trap)
		err := r.attempt(followed, nil, timeout).err
		timeout = min(2*timeout, livetest.Timeout)
		return err
	})
	return followed
}

// learn returns the steps of the operation. Background requests can only add steps, so it takes the fewest
// of several attempts. It abandons none of them, whose requests could hide a step of the next.
func (r *run) learn() (steps []step) {
	fewest := r.warmUp(livetest.Timeout)
	for range 3 {
		t := r.warmUp(livetest.Timeout)
		fewest.unkeyed, fewest.keyed = min(fewest.unkeyed, t.unkeyed), min(fewest.keyed, t.keyed)
	}
	for n := range fewest.unkeyed {
		steps = append(steps, step{false, n + 1})
	}
	for n := range fewest.keyed {
		steps = append(steps, step{true, n + 1})
	}
	return steps
}

// newKey returns the first of two unused keys, after the operation's setup. If the setup fails, it takes
// other keys, because the setup might still take effect later.
func (r *run) newKey() (key uint64) {
	livetest.Await(r.t, "the setup of a key", func() (err error) {
		if key = 1<<62 | rand.Uint64()>>2&^1; r.setup != nil {
			_, err = send(r.t.Context(), r.Witness, at(*r.setup, key), livetest.Timeout)
		}
		return err
	})
	return key
}

// afterFault is how long an operation may take after its connection was closed. Some clients wait for
// their caller's timeout, and some libraries retry after a delay.
const afterFault = 500 * time.Millisecond

// attempt performs the operation on new keys, and injects a fault if the trap springs.
func (r *run) attempt(t *trap, f *fault, timeout time.Duration) result {
	got := result{key: r.newKey()}
	t.markers = [][]byte{fmt.Appendf(nil, "%016x", got.key), binary.BigEndian.AppendUint64(nil, got.key)}
	t.sprung = make(chan exchange, 1)
	r.proxy.set(t)
	defer r.proxy.release()

	ctx, cancel := context.WithCancel(r.t.Context())
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		got.reply, got.err = send(ctx, r.instance, at(r.op, got.key), timeout)
	}()
	select {
	case <-done:
		return got
	case e := <-t.sprung:
		if got.fault = fmt.Sprintf("%s, at %.60q", f.name, e.request); !f.unsent {
			got.seen, got.undone = r.interfere(got.key)
		}
		f.inject(e)
	}
	wait := afterFault
	if f.silent {
		wait = cmp.Or(r.Silence, 100*time.Millisecond)
	}
	defer time.AfterFunc(wait, cancel).Stop()
	<-done
	return got
}

// interfere overwrites the key if the operation has been applied, as another client might while the reply
// is delayed. It gives up soon, because the operation may hold a lock on the key.
func (r *run) interfere(key uint64) (seen, undone bool) {
	if r.undo == nil {
		return false, false
	}
	if n, err := r.timesApplied(key, 0, time.Second); err != nil || n == 0 {
		return false, false
	}
	_, err := send(r.t.Context(), r.Witness, at(*r.undo, key), livetest.Timeout)
	return true, err == nil
}

// timesApplied reads from the server how often the operation took effect on one of its keys.
func (r *run) timesApplied(first uint64, i int, timeout time.Duration) (int, error) {
	reply, err := send(r.t.Context(), r.Witness, at(r.readBack(), first+uint64(i)), timeout)
	switch {
	case err != nil:
		return 0, err
	case reply.Txn != nil:
		return r.applied(i, reply.Txn.Found[0]), nil
	}
	return r.applied(i, bench.Found{Value: reply.Value}), nil
}

// judge compares the recorded outcome with what the server has, and reports whether the operation was
// applied.
func (r *run) judge(got result) (applied bool) {
	outcome, fault := bench.OutcomeOf(got.err), cmp.Or(got.fault, "no fault")
	if outcome == bench.OK && got.reply.Value != r.want {
		r.t.Errorf("%s: the reply has the value %d, want %d", fault, got.reply.Value, r.want)
	}
	for i := range r.keys() {
		var n int
		livetest.Await(r.t, "a read from the server", func() (err error) {
			n, err = r.timesApplied(got.key, i, livetest.Timeout)
			return err
		})
		if i == 0 && got.seen && (got.undone || n == 0) {
			n++
		}
		if n > 1 || n == 1 && outcome == bench.Rejected || n == 0 && outcome == bench.OK {
			r.t.Errorf("%s: applied %d times, but recorded as %v (%v)", fault, n, outcome, got.err)
			break
		}
		applied = applied || n > 0
	}
	return applied
}

// send performs an operation in a new session.
func send(ctx context.Context, d bench.Dialer, op *bench.Op, timeout time.Duration) (bench.Reply, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	session, err := d.Dial(ctx, Node, 1)
	if err != nil {
		return bench.Reply{}, fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	defer session.Close()
	return session.Do(ctx, op)
}
