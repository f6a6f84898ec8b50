package redis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/existing/refusal"
	"nines/adapters/server/redis/internal/topology"
	"nines/bench"
)

// A request is one command on its way through the router.
type request struct {
	command goredis.Cmder
	kind    bench.Kind
	wait    int   // replicas that must acknowledge it
	err     error // the result of its last attempt
}

type requestKey struct{}

// send sends a command for one key to the node that serves it. It repeats the command only after a redirection, which
// proves that it had no effect.
func (c *cluster) send(ctx context.Context, key string, r *request) error {
	slot := topology.Slot(key)
	slow := time.AfterFunc(refreshInterval, func() { c.refresh(slot) })
	defer slow.Stop()
	r.err = errNotSent
	err := c.router.Process(context.WithValue(ctx, requestKey{}, r), r.command)
	if errors.Is(r.err, errNotSent) {
		return fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	if r.err != nil && !errors.Is(r.err, goredis.Nil) {
		c.refresh(slot)
		c.router.ReloadState(ctx) // a reload of the router's own may have overwritten a newer map
	}
	r.err = c.explain(slot, r.err)
	r.command.SetErr(r.err)
	return r.err
}

// explain adds the reason to an error if that is the lack of a node for the slot.
func (c *cluster) explain(slot int, err error) error {
	down := goredis.IsClusterDownError(err)
	if !down && !isRedirection(err) {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.topology.Owner(slot) != "" || len(c.topology.Addresses()) == 0:
	case !down:
		return errNoAddress
	case c.topology.Empty():
		return fmt.Errorf("%w: %w", errNoSlots, bench.ErrRejected)
	}
	return err
}

var (
	errNoSlots   = refusal.Unsuitable(errors.New("this Redis Cluster has no slots; create it with redis-cli --cluster create"))
	errNoAddress = fmt.Errorf("the cluster has no address for the owner of these slots (noaddr): %w", bench.ErrRejected)
	errNotSent   = errors.New("the request was not sent")
	// errFinal hides the error of an attempt from the router, which would retry many of them.
	errFinal = errors.New("the request has failed")
)

// A nodeHook intercepts the requests that the router sends to one node. It bounds them for each node, so that one
// which does not respond holds up no other. It adds WAIT, which covers only the writes of its own connection.
type nodeHook struct {
	cluster *cluster
	client  *goredis.Client
	address string
}

// DialHook implements [goredis.Hook].
func (nodeHook) DialHook(next goredis.DialHook) goredis.DialHook { return next }

// requestOf returns the request that a command belongs to, or nil if it is part of a connection's handshake.
func requestOf(ctx context.Context, command goredis.Cmder) *request {
	if r, _ := ctx.Value(requestKey{}).(*request); r != nil && r.command == command {
		return r
	}
	return nil
}

// ProcessHook implements [goredis.Hook].
func (h nodeHook) ProcessHook(next goredis.ProcessHook) goredis.ProcessHook {
	return func(ctx context.Context, command goredis.Cmder) error {
		r := requestOf(ctx, command)
		switch {
		case r == nil:
			return next(ctx, command)
		case r.wait > 0:
			_, err := h.client.Pipelined(ctx, func(p goredis.Pipeliner) error { return p.Process(ctx, command) })
			return err
		}
		return h.attempt(ctx, r, func() error { return next(ctx, command) })
	}
}

// ProcessPipelineHook implements [goredis.Hook]. After ASK, the router sends ASKING and the command as a pipeline.
func (h nodeHook) ProcessPipelineHook(next goredis.ProcessPipelineHook) goredis.ProcessPipelineHook {
	return func(ctx context.Context, commands []goredis.Cmder) error {
		r := requestOf(ctx, commands[len(commands)-1])
		if r == nil {
			return next(ctx, commands)
		}
		return h.attempt(ctx, r, func() error {
			r.command.SetErr(nil) // go-redis would keep the redirection if this attempt got no reply
			if r.wait == 0 {
				err := next(ctx, commands)
				if r.command.Err() == nil && !isErrorReply(err) {
					return err
				}
				return r.command.Err()
			}
			have := newWait(ctx, r.wait)
			return acknowledged(r.command, have, r.wait, next(ctx, append(commands, have)))
		})
	}
}

// A lane is the connections to a node since it last was silent. Older ones may hang for seconds after a network
// partition has healed, and must not keep new requests from a node that responds.
type lane struct {
	address    string
	recoveries int
}

// attempt sends a request once, and returns the error that the router is to see.
func (h nodeHook) attempt(ctx context.Context, r *request, send func() error) error {
	c := h.cluster
	c.mu.Lock()
	pool := lane{h.address, c.peer(h.address).recoveries}
	c.mu.Unlock()
	release, err := c.limiter.Acquire(ctx, pool, r.kind, c.limit)
	if err == nil {
		err = send()
		release()
	}
	if r.err = err; err == nil {
		return nil
	}
	if !isRedirection(err) {
		return errFinal
	}
	words := strings.Fields(err.Error())
	if len(words) != 3 {
		return errFinal
	}
	c.refresh(noSlot)
	c.mu.Lock()
	defer c.mu.Unlock()
	return fmt.Errorf("%s %s %s", words[0], words[1], alias(c.topology.Redirect(h.address, words[2])))
}

// isRedirection reports whether err is the reply MOVED or ASK.
func isRedirection(err error) bool {
	return goredis.HasErrorPrefix(err, "MOVED ") || goredis.HasErrorPrefix(err, "ASK ")
}
