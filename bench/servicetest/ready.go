package servicetest

import (
	"context"
	"fmt"
	"time"

	"nines/internal/sleep"
)

const (
	startTimeout   = time.Minute     // for each step of [cluster.Prepare]
	requestTimeout = 5 * time.Second // for each of its requests
	readyKey       = "nines-ready"
)

// Prepare waits until the nodes are one cluster that serves requests. A service that serves nothing would otherwise
// pass every check of consistency, and nodes that never joined would make a fault look harmless.
func (c *cluster) Prepare(ctx context.Context) error {
	c.canceled = ctx.Done()
	if err := c.awaitEach(ctx, c.whyDown); err != nil {
		return err
	}
	return c.awaitEach(ctx, func(name string) error { return c.checkServes(ctx, name) })
}

// awaitEach repeats a check until it has passed for each node.
func (c *cluster) awaitEach(ctx context.Context, check func(node string) error) error {
	const pause = 100 * time.Millisecond
	for _, name := range c.world.Nodes {
		deadline := time.Now().Add(startTimeout)
		for err := check(name); err != nil; err = check(name) {
			if time.Now().After(deadline) || !sleep.For(ctx, pause) {
				return fmt.Errorf("after %v, %w", startTimeout, err)
			}
		}
	}
	return nil
}

func notReady(node string, why error) error { return fmt.Errorf("node %s is not ready: %w", node, why) }

// checkServes writes and reads as a client of one node. Every node that serves reads must then return that value.
func (c *cluster) checkServes(ctx context.Context, name string) error {
	s := c.newSession(name)
	defer s.Close()
	limited, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	if _, err := s.send(limited, request{key: readyKey, value: name}); err != nil {
		return notReady(name, fmt.Errorf("a Put failed: %w\n%s", err, adviceOn(err)))
	}
	writer := s.last
	if _, err := s.send(limited, request{key: readyKey}); err != nil {
		return notReady(name, fmt.Errorf("a Get failed: %w", err))
	}
	for _, reader := range c.world.Nodes {
		if reader == writer {
			continue
		}
		if got, serves := s.readReadyKey(ctx, reader); serves && got != name {
			const format = "it never returned the value %q that was written through %s: its Get of %s returns %q\nCheck that it has joined the cluster"
			return notReady(reader, fmt.Errorf(format, name, writer, readyKey, got))
		}
	}
	return nil
}

func (s *session) readReadyKey(ctx context.Context, node string) (value string, serves bool) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	value, err := s.sendTo(ctx, node, request{key: readyKey})
	return value, err == nil
}
