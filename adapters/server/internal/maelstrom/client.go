// Package maelstrom runs nodes that were written for Maelstrom's lin-kv and txn-list-append workloads.
// Their processes are started like those of any server, but they have no sockets: this package carries
// their messages from standard output to standard input, over the links of package link.
//
// Without terms in the messages, the leader is the node that has recently exchanged the most messages, or the one that
// serves writes if only one does. If messages have a field term, "until new-leader" waits for a higher one.
//
// A cas cannot create a key, so keys that are not preloaded are first set to 0. The probes use keys above
// 1,000,000,000, and so does a key whose first write got no response. After error 22, the client reads the key, and
// repeats the swap if it has the expected value.
//
// A node's log keeps the first 4 MiB and the last 16 KiB of its standard error.
package maelstrom

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync/atomic"

	"nines/adapters/host"
	"nines/adapters/server/internal/jsonlines"
	"nines/adapters/server/wire"
	"nines/bench"
)

// A Client is the [wire.Client] of one cluster of Maelstrom nodes. It works only within [Client.Start].
type Client struct {
	net        *network
	numbers    numbers
	ownClients atomic.Uint64 // counts the clients that are not sessions of the trial
	lists      bool          // the nodes implement txn-list-append instead of lin-kv
}

// New validates the configuration and returns a client.
func New(c wire.Config) (*Client, error) {
	if c.Port != 0 || c.User != "" || c.Password != "" || c.Database != "" || len(c.Options) > 0 {
		return nil, errors.New("the maelstrom protocol uses standard input and output: remove port, user, password, database and options")
	}
	if c.Existing != nil {
		return nil, errNotStarted
	}
	return new(Client), nil
}

// Supports implements [wire.Client].
func (*Client) Supports(kind bench.Kind) bool { return jsonlines.Supports(kind) }

// Setup implements [wire.Client].
func (*Client) Setup(context.Context, []host.Place) error { return nil }

var errNotStarted = errors.New("a Maelstrom node can be reached only by the process that started it, so it cannot have endpoints or load agents")

// Dial implements [wire.Client].
func (c *Client) Dial(_ context.Context, at host.Place, _ string, session uint64) (bench.Client, error) {
	if c.net == nil {
		return nil, errNotStarted
	}
	return c.session(at.Name, session), nil
}

func (c *Client) session(node string, id uint64) bench.Client {
	s := &jsonlines.Session{Peer: c.net.nodes[node], Codec: &c.numbers, Src: "c" + strconv.FormatUint(id, 10), Dest: node}
	if c.lists {
		return recordingSession{listSession{s}, &c.net.nodes[node].served}
	}
	return recordingSession{registerSession{s}, &c.net.nodes[node].served}
}

// Ping implements [wire.Client]. It sends nothing, because the protocol has no request for that: a node
// is up if it runs and has responded to init.
func (c *Client) Ping(_ context.Context, at host.Place) error {
	if c.net == nil {
		return errNotStarted
	}
	if err := c.net.calls.Err(); err != nil || c.net.nodes[at.Name].up() {
		return err
	}
	return errors.New("the node has not responded to init")
}

// Query implements [wire.Client].
func (*Client) Query(context.Context, host.Place, string) (string, error) {
	return "", fmt.Errorf("the maelstrom protocol has no queries: %w", errors.ErrUnsupported)
}

// Close implements [wire.Client].
func (*Client) Close() error { return nil }

// A registerSession sends a lin-kv node no transaction, because a node may exit at an unknown request.
type registerSession struct{ bench.Client }

// Do implements [bench.Client].
func (s registerSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	if op.Txn != nil {
		return bench.Reply{}, jsonlines.Unsupported(errors.New("a lin-kv node has no transactions"))
	}
	r, err := s.Client.Do(ctx, op)
	if op.Kind == bench.CAS && op.Expect == bench.IdleValue && errors.Is(err, bench.ErrRejected) {
		err = fmt.Errorf("%w (a key that was not filled is %w)", err, errors.ErrUnsupported)
	}
	return r, err
}

// A listSession performs the reads and writes of the probes on a node that has only transactions. A
// register is a list whose last element is its value.
type listSession struct{ bench.Client }

// Do implements [bench.Client].
func (s listSession) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	m := bench.Micro{Kind: bench.List, Key: op.Key}
	switch op.Kind {
	case bench.Read:
	case bench.Write:
		m.Kind, m.Arg = bench.Append, op.Arg
	default:
		return s.Client.Do(ctx, op)
	}
	r, err := s.Client.Do(ctx, &bench.Op{Kind: bench.Transact, Txn: &bench.Txn{Micros: []bench.Micro{m}}})
	if err != nil || len(r.Txn.Found[0].List) == 0 {
		return bench.Reply{}, err
	}
	list := r.Txn.Found[0].List
	return bench.Reply{Value: list[len(list)-1]}, nil
}
