package redis

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/existing/reconnect"
	"nines/adapters/server/internal/stored"
	"nines/bench"
)

// waitTimeout is the timeout of WAIT. It is shorter than the client's read timeout.
const waitTimeout = 900 * time.Millisecond

// A session is a client session.
type session struct {
	calls   *sync.WaitGroup // calls in flight, including abandoned ones
	wait    int             // replicas that must have a write
	keys    string
	client  func(context.Context) (*goredis.Client, error) // returns the client to use for a request
	onWrite func(key string, n int)                        // if not nil, called with 1 before a write, and with -1 if it had no effect
	limiter *reconnect.Limiter                             // if not nil, divides each connection pool between reads and writes
	limit   int                                            // the connections that limiter allows each of the two
	cluster func() *cluster                                // if it is set and returns a client, that takes the place of client and limiter
}

// Close implements [bench.Client]. The shared connections stay open.
func (*session) Close() error { return nil }

type answer struct {
	bench.Reply
	err error
}

// Do implements [bench.Client]. go-redis keeps waiting for a response until its own timeout even if ctx
// is canceled, so the call runs on a goroutine that Do can abandon.
func (s *session) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	own, answered := *op, make(chan answer, 1)
	key := &trackedKey{name: keyName(s.keys, op.Key)}
	s.calls.Go(func() {
		r, err := s.perform(ctx, key, &own)
		answered <- answer{r, err}
	})
	select {
	case a := <-answered:
		return a.Reply, a.err
	case <-ctx.Done():
		if key.withdraw() {
			return bench.Reply{}, unsent(context.Cause(ctx))
		}
		return bench.Reply{}, context.Cause(ctx)
	}
}

// A sender sends the command of an operation on one key. It also waits for the replicas that the request needs.
type sender func(ctx context.Context, key string, r *request) error

func (s *session) perform(ctx context.Context, key *trackedKey, op *bench.Op) (bench.Reply, error) {
	if send := s.clusterSender(); send != nil {
		return s.performWith(ctx, send, key, op)
	}
	c, err := s.client(ctx)
	if send := s.clusterSender(); send != nil { // the node has only now been identified
		return s.performWith(ctx, send, key, op)
	}
	if err != nil {
		return bench.Reply{}, err
	}
	if s.limiter != nil {
		release, err := s.limiter.Acquire(ctx, c, op.Kind, s.limit)
		if err != nil {
			return bench.Reply{}, err
		}
		defer release()
	}
	return s.performWith(ctx, func(ctx context.Context, _ string, r *request) error { return sendTo(ctx, c, r) }, key, op)
}

// clusterSender returns nil unless the nodes are known to be a Redis Cluster.
func (s *session) clusterSender() sender {
	if s.cluster == nil || s.cluster() == nil {
		return nil
	}
	return s.cluster().send
}

// keyName returns the name of a key on the server.
func keyName(prefix string, key uint64) string { return fmt.Sprintf("%s%016x", prefix, key) }

func (s *session) performWith(ctx context.Context, send sender, key *trackedKey, op *bench.Op) (r bench.Reply, err error) {
	if op.Kind != bench.Read && s.onWrite != nil {
		s.onWrite(key.name, 1)
		defer func() {
			if errors.Is(err, bench.ErrRejected) {
				s.onWrite(key.name, -1)
			}
		}()
	}
	switch op.Kind {
	case bench.Read:
		get := goredis.NewStringCmd(ctx, "get", key)
		err = send(ctx, key.name, &request{command: get, kind: op.Kind})
		r, err = decodeValue([]byte(get.Val()), err)
		if err == nil && r.Value != bench.IdleValue && s.onWrite != nil { // a load agent may have written the key
			s.onWrite(key.name, 1)
		}
	case bench.Write:
		err = send(ctx, key.name, &request{command: newWrite(ctx, key, op, "set", key), kind: op.Kind, wait: s.wait})
	case bench.CAS:
		r, err = s.swap(ctx, send, key, op)
	default:
		return r, fmt.Errorf("the redis adapter does not support %v: %w", op.Kind, bench.ErrRejected)
	}
	if err != nil && key.withdraw() {
		return bench.Reply{}, unsent(err)
	}
	if err != nil {
		return bench.Reply{}, classify(op.Kind, err)
	}
	return r, nil
}

// sendTo sends a request to one server. A write and its WAIT go in one pipeline, because WAIT covers only the writes
// of its own connection.
func sendTo(ctx context.Context, c *goredis.Client, r *request) error {
	if r.wait == 0 {
		return c.Process(ctx, r.command)
	}
	have := newWait(ctx, r.wait)
	_, err := c.Pipelined(ctx, func(p goredis.Pipeliner) error { return p.BatchProcess(ctx, r.command, have) })
	return acknowledged(r.command, have, r.wait, err)
}

func newWait(ctx context.Context, replicas int) *goredis.Cmd {
	return goredis.NewCmd(ctx, "wait", replicas, waitTimeout.Milliseconds())
}

// acknowledged returns the result of a write and its WAIT, whose pipeline has ended with err.
func acknowledged(wrote goredis.Cmder, have *goredis.Cmd, want int, err error) error {
	switch {
	case wrote.Err() != nil:
		return wrote.Err()
	case err != nil:
		return fmt.Errorf("wait for replicas: %v", err) // not wrapped: the write took effect, so this must not count as rejected
	}
	if n, err := have.Int(); err != nil || n < want {
		return fmt.Errorf("%d replicas acknowledged the write within %v, want %d", n, waitTimeout, want)
	}
	return nil
}

// casScript performs a compare-and-swap and returns the value that it found.
const casScript = `local found = redis.call('GET', KEYS[1]) or ''
if found == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) end
return found`

// swap performs a compare-and-swap as a Lua script, which is atomic. All values of a key have the same
// size, so the expected value is fully known.
func (s *session) swap(ctx context.Context, send sender, key *trackedKey, op *bench.Op) (bench.Reply, error) {
	expect := ""
	if op.Expect != bench.IdleValue {
		expect = string(stored.Value(op.Expect, op.Size))
	}
	got := newWrite(ctx, key, op, "eval", casScript, 1, key, expect)
	if err := send(ctx, key.name, &request{command: got, kind: op.Kind, wait: s.wait}); err != nil {
		return bench.Reply{}, err
	}
	text, err := got.Text()
	if text == "" {
		return bench.Reply{Value: bench.IdleValue}, err
	}
	return decodeValue([]byte(text), err)
}

// A write is a command that go-redis retries only until it has been sent. By default the application's
// client would resend it after a lost response, and so could overwrite a later write.
type write struct {
	*goredis.Cmd
	key *trackedKey
}

// newWrite returns a command whose last argument is the value of op. The key is among args.
func newWrite(ctx context.Context, key *trackedKey, op *bench.Op, args ...any) *write {
	return &write{goredis.NewCmd(ctx, append(args, stored.Value(op.Arg, op.Size))...), key}
}

// NoRetry implements [goredis.Cmder].
func (w *write) NoRetry() bool { return w.key.state.Load() != keyPending }

// A trackedKey is a command argument that records whether its command has been written to a connection.
type trackedKey struct {
	name  string
	state atomic.Int32
}

// The states of a trackedKey. It leaves keyPending only once.
const (
	keyPending = iota
	keySent
	keyWithdrawn
)

// MarshalBinary implements [encoding.BinaryMarshaler].
func (k *trackedKey) MarshalBinary() ([]byte, error) {
	k.state.CompareAndSwap(keyPending, keySent)
	if k.state.Load() == keyWithdrawn {
		return nil, errNotSent
	}
	return []byte(k.name), nil
}

// String returns the name, from which go-redis computes the slot.
func (k *trackedKey) String() string { return k.name }

// withdraw reports whether the command has not been sent. If so, it never will be.
func (k *trackedKey) withdraw() bool {
	k.state.CompareAndSwap(keyPending, keyWithdrawn)
	return k.state.Load() == keyWithdrawn
}

func decodeValue(v []byte, err error) (bench.Reply, error) {
	switch {
	case errors.Is(err, goredis.Nil):
		return bench.Reply{Value: bench.IdleValue}, nil
	case err != nil:
		return bench.Reply{}, err
	}
	return bench.Reply{Value: stored.ID(v)}, nil
}
