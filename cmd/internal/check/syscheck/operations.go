package syscheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/bench"
)

const (
	valueSize      = 100
	requestTimeout = 5 * time.Second
)

// do performs one operation in a new session.
func (c *Check) do(ctx context.Context, cluster bench.Cluster, node string, op bench.Op) (r bench.Reply, err error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	c.sessions++
	op.Size = valueSize
	s, err := cluster.Dial(ctx, node, c.sessions)
	if err == nil {
		r, err = s.Do(ctx, &op)
		_ = s.Close() // the outcome of the operation is already known
	}
	switch {
	case err == nil:
		return r, nil
	case ctx.Err() != nil:
		err = fmt.Errorf("no response within %v", requestTimeout)
	}
	return r, &nodeError{node, fmt.Errorf("%v: %w", op.Kind, err)}
}

// next returns an unused number, for a key or a value.
func (c *Check) next() uint64 {
	c.values++
	return c.values
}

// put writes a new key of each shard through a node, and remembers those whose write is acknowledged.
func (c *Check) put(ctx context.Context, node string) error {
	for _, key := range c.nextKeys() {
		value := c.next()
		if _, err := c.do(ctx, c.cluster, node, bench.Op{Kind: bench.Write, Key: key, Arg: value}); err != nil {
			return err
		}
		c.written[key] = value
		c.lastKey = key
	}
	c.writer = node
	return nil
}

func (c *Check) write(ctx context.Context) (_ string, err error) {
	c.writes, err = c.throughEach(ctx, c.Timeout/2, c.cluster.Nodes(), quota{}, func(node string) error { return c.put(ctx, node) })
	return c.writes.String(), err
}

func (c *Check) read(ctx context.Context) (_ string, err error) {
	if c.reads, err = c.readBack(ctx, c.cluster.Nodes(), quota{}); err != nil {
		return "", err
	}
	if c.Messages {
		return "received the messages through " + c.writer, nil
	}
	_, err = c.throughEach(ctx, c.responseTime(), c.cluster.Nodes(), asBefore(c.reads), func(node string) error {
		r, err := c.do(ctx, c.cluster, node, bench.Op{Kind: bench.Read, Key: c.next()})
		if err == nil && r.Value != bench.IdleValue {
			err = &nodeError{node, errors.New("it returned a value")}
		}
		return err
	})
	if err != nil {
		return "", fmt.Errorf("a key that was never written must be reported as absent (with http, see client.read.absent): %w", err)
	}
	return c.reads.String(), nil
}

// errMissing marks a successful read that did not return what was written.
var errMissing = errors.New("an acknowledged write is missing")

// readBack reads every written key through each node. Nodes beyond the quota may refuse reads, but one that
// serves them must return the written values, if only after a replication delay.
func (c *Check) readBack(ctx context.Context, nodes []string, q quota) (s survey, err error) {
	if c.Messages {
		return takeSurvey(nodes, func(string) error { return nil }), c.receiveAll(ctx)
	}
	var missing error
	err = poll(ctx, c.responseTime(), func() error {
		missing = nil
		s = takeSurvey(nodes, func(node string) error {
			for key, want := range c.written {
				r, err := c.do(ctx, c.cluster, node, bench.Op{Kind: bench.Read, Key: key})
				if err != nil {
					return err
				}
				if r.Value != want {
					missing = &nodeError{node, fmt.Errorf("%w: a read found %s instead of value %d", errMissing, describeValue(r.Value), want)}
					return missing
				}
			}
			return nil
		})
		if missing != nil {
			return missing
		}
		return q.check(s, c.victim)
	})
	return s, err
}

func describeValue(id uint64) string {
	if id == bench.IdleValue {
		return "no key"
	}
	return fmt.Sprintf("value %d", id)
}

// throughWriters repeats a step through each node that accepts writes. A failure outranks a warning.
func (c *Check) throughWriters(ctx context.Context, step func(ctx context.Context, node string) (string, error)) (detail string, noted error) {
	for _, node := range c.writes.served {
		text, err := step(ctx, node)
		if _, isNote := errors.AsType[*note](err); err != nil && !isNote {
			return "", err
		}
		detail, noted = text, cmp.Or(noted, err)
	}
	return detail, noted
}

func (c *Check) cas(ctx context.Context) (string, error) {
	if !c.Supports(bench.CAS) {
		return "", skipped("the client has no compare-and-swap")
	}
	return c.throughWriters(ctx, c.casThrough)
}

func (c *Check) casThrough(ctx context.Context, node string) (string, error) {
	key, first, second, third := c.next(), c.next(), c.next(), c.next()
	if _, err := c.do(ctx, c.cluster, node, bench.Op{Kind: bench.Write, Key: key, Arg: first}); err != nil {
		return "", err
	}
	swap := func(what string, op bench.Op, want uint64) error {
		op.Kind = bench.CAS
		r, err := c.do(ctx, c.cluster, node, op)
		if err == nil && r.Value != want {
			err = &nodeError{node, fmt.Errorf("it reported %s instead of %s", describeValue(r.Value), describeValue(want))}
		}
		if err != nil {
			return fmt.Errorf("a compare-and-swap that expects %s: %w", what, err)
		}
		return nil
	}
	if err := swap("the current value", bench.Op{Key: key, Expect: first, Arg: second}, first); errors.Is(err, errors.ErrUnsupported) {
		return "", skipped("the client has no compare-and-swap")
	} else if err != nil {
		return "", err
	}
	// A client may report a failed comparison as an abort, if the server does not return the value.
	if err := swap("an old value", bench.Op{Key: key, Expect: first, Arg: third}, second); err != nil && !errors.Is(err, bench.ErrAborted) {
		return "", err
	}
	c.written[key] = second
	if _, err := c.readBack(ctx, []string{node}, quota{}); err != nil {
		return "", err
	}
	if err := swap("no key", bench.Op{Key: c.next(), Arg: c.next()}, bench.IdleValue); err != nil && !errors.Is(err, errors.ErrUnsupported) { // if unsupported, the client creates keys first
		return "", warning("workloads that create keys with it will fail: %v", err)
	}
	return "swaps the expected value, and no other", nil
}

func (c *Check) txn(ctx context.Context) (string, error) {
	if !c.Supports(bench.Transact) {
		return "", skipped("the client has no transactions")
	}
	return c.throughWriters(ctx, c.txnThrough)
}

func (c *Check) txnThrough(ctx context.Context, node string) (string, error) {
	key, value := c.next(), c.next()
	micros := []bench.Micro{{Kind: bench.Write, Key: key, Arg: value}, {Kind: bench.Read, Key: key}}
	if c.Supports(bench.Append) {
		micros[0].Kind, micros[1].Kind = bench.Append, bench.List
	}
	r, err := c.do(ctx, c.cluster, node, bench.Op{Kind: bench.Transact, Key: key, Arg: c.next(), Txn: &bench.Txn{Micros: micros}})
	if errors.Is(err, errors.ErrUnsupported) {
		return "", skipped("the client has no transactions")
	} else if err != nil {
		return "", err
	}
	if r.Txn == nil || len(r.Txn.Found) != len(micros) || r.Txn.Found[1].Value != value && !slices.Equal(r.Txn.Found[1].List, []uint64{value}) {
		return "", &nodeError{node, fmt.Errorf("a transaction did not read its own %v", micros[0].Kind)}
	}
	return fmt.Sprintf("reads its own %v", micros[0].Kind), nil
}

// delete writes a key as nines watch would, and lets the client remove it. Only existing clusters need
// that, so a failure is a warning.
func (c *Check) delete(ctx context.Context) (string, error) {
	if c.Join == nil {
		return "", skipped("tested only for system files, in the sandbox")
	}
	joined, err := c.Join()
	if err != nil {
		return "", warning("nines watch cannot connect: %v", err)
	}
	for _, node := range joined.Nodes() { // as in a watch, because a client looks for the primary only among the nodes that it has dialed
		_, _ = c.do(ctx, joined, node, bench.Op{Kind: bench.Read, Key: c.next()})
	}
	err = poll(ctx, c.responseTime(), func() error {
		_, err := c.do(ctx, joined, c.writer, bench.Op{Kind: bench.Write, Key: c.next(), Arg: c.next()})
		return err
	})
	err = errors.Join(err, joined.Close())
	if _, err := c.readBack(ctx, []string{c.writer}, quota{}); err != nil {
		return "", fmt.Errorf("the client deleted keys other than its own: %w", err)
	}
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		return "", skipped("the client cannot delete, so nines watch would leave its keys behind")
	case err != nil:
		return "", warning("nines watch would leave its keys behind: %s", strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	return "removes its own keys, and no others", nil
}
