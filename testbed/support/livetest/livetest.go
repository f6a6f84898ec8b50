// Package livetest has helpers for tests that run real servers on a machine that may be busy.
//
// On such a machine a server may hold an election or miss a client's timeout at any time. A test therefore
// waits for conditions, and judges only the responses that are definite.
package livetest

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"nines/bench"
)

// Timeout limits the wait for anything that must happen. Only a failing test waits that long.
const Timeout = 2 * time.Minute

// Await polls a condition until it returns nil. After [Timeout] it ends the test with the last error.
func Await(t testing.TB, what string, condition func() error) {
	t.Helper()
	for deadline := time.Now().Add(Timeout); ; time.Sleep(20 * time.Millisecond) {
		err := condition()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("waited %v for %s: %v", Timeout, what, err)
		}
	}
}

// A Sender performs an operation through a node.
type Sender = func(node string, op bench.Op) (bench.Reply, error)

// Once returns a Sender that sends each operation once, in a new session.
func Once(t testing.TB, d bench.Dialer) Sender {
	return func(node string, op bench.Op) (bench.Reply, error) {
		session, err := d.Dial(t.Context(), node, 1)
		if err != nil {
			return bench.Reply{}, err
		}
		defer session.Close()
		return Through(t, session)(node, op)
	}
}

// Through returns a Sender that sends each operation once in the given session, whatever the node.
func Through(t testing.TB, session bench.Client) Sender {
	return func(_ string, op bench.Op) (bench.Reply, error) {
		ctx, cancel := context.WithTimeout(t.Context(), Timeout)
		defer cancel()
		op.Size = max(op.Size, bench.MinValueSize)
		return session.Do(ctx, &op)
	}
}

// Definite returns a Sender that resends an operation until its outcome is known, as a correct application
// would. It never resends after a response, so it cannot hide a wrong one. It also relies on the client's
// error classification: if a rejected operation took effect, the caller sees a wrong response.
//
// The caller must be the only writer of its keys, and never write a value twice. A transaction with an
// unknown outcome cannot be resent, so its error is returned.
func Definite(t testing.TB, send Sender) Sender {
	return func(node string, op bench.Op) (bench.Reply, error) {
		t.Helper()
		mayHaveApplied := false
		for sent, deadline := 1, time.Now().Add(Timeout); ; sent++ {
			reply, err := send(node, op)
			unknown := !errors.Is(err, bench.ErrRejected)
			switch {
			case err == nil && mayHaveApplied && op.Kind == bench.CAS && reply.Value == op.Arg:
				return bench.Reply{Value: op.Expect}, nil // an earlier request swapped
			case err == nil, errors.Is(err, bench.ErrAborted), errors.Is(err, bench.ErrFatal), unknown && op.Kind == bench.Transact:
				return reply, err
			case time.Now().After(deadline):
				return reply, fmt.Errorf("no response to %d requests in %v: %w", sent, Timeout, err)
			case sent == 1:
				t.Logf("resending a %v through %s after: %v", op.Kind, node, err)
			}
			mayHaveApplied = mayHaveApplied || unknown
			time.Sleep(50 * time.Millisecond)
		}
	}
}

// AwaitRejection waits until writes through a node that is down are rejected. The first ones may be sent
// before the connection breaks, so their outcome may be unknown, but none may succeed.
func AwaitRejection(t testing.TB, send Sender, node string) {
	t.Helper()
	Await(t, "a rejection from "+node+", which is down", func() error {
		_, err := send(node, bench.Op{Kind: bench.Write, Key: 99, Arg: 99})
		switch {
		case err == nil:
			t.Fatalf("a write through %s succeeded, want an error because the node is down", node)
		case errors.Is(err, bench.ErrRejected):
			return nil
		}
		return err
	})
}

// AwaitLaterTerm waits until a node reports a term after the given one.
func AwaitLaterTerm(t testing.TB, in bench.Inspector, node string, term uint64) {
	t.Helper()
	Await(t, "a new term", func() error {
		if got := in.Status(node); got.Term <= term {
			return fmt.Errorf("%s reports %+v, want a term after %d", node, got, term)
		}
		return nil
	})
}

// Leader waits for a leader, and returns its name and its term.
func Leader(t testing.TB, in bench.Inspector, nodes []string) (name string, term uint64) {
	t.Helper()
	Await(t, "a leader", func() error {
		if i := bench.Leads(in, nodes); i >= 0 {
			if s := in.Status(nodes[i]); s.Leader == nodes[i] {
				name, term = nodes[i], s.Term
				return nil
			}
		}
		return errors.New("no node reports itself as the leader")
	})
	return name, term
}

// AwaitSameLeader waits until two clients of one cluster report the same leader, and returns its name.
func AwaitSameLeader(t testing.TB, got, want bench.Inspector, nodes []string) (name string) {
	t.Helper()
	Await(t, "two clients to report the same leader", func() error {
		g, w := bench.Leads(got, nodes), bench.Leads(want, nodes)
		if g != w || w < 0 {
			return fmt.Errorf("got index %d of %q, want %d (-1 means no leader)", g, nodes, w)
		}
		name = nodes[w]
		return nil
	})
	return name
}
