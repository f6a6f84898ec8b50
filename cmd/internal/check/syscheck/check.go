// Package syscheck implements the steps of nines check, which tests that a system file works: it starts
// a cluster, tries each operation, and crashes and restarts a node.
package syscheck

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/humanize"
	"nines/internal/sleep"
	"nines/results/measure/shard"
)

// A Check tests one system.
type Check struct {
	// Start starts the cluster and returns when it is ready.
	Start func(context.Context) (bench.Cluster, error)
	// Supports reports whether the system's client can perform a kind of operation.
	Supports func(bench.Kind) bool
	// Join connects to the started cluster as nines watch would. It is nil if the system has no such
	// client.
	Join func() (bench.Cluster, error)
	// Application starts the application in front of the cluster, tries its requests, and describes the result. It is nil
	// without an application.
	Application func(context.Context, bench.Cluster) (string, error)
	// Describe returns the commands and the last log lines of a node.
	Describe func(node string) string
	// Leader says that the system has a leader, and Durable that it guarantees to keep its data in a crash.
	Leader, Durable bool
	// Messages says that the system is a broker, whose writes are publishes.
	Messages bool
	// Timeout limits the wait for an election or a restart. A healthy cluster must respond correctly
	// within a fifth of Timeout.
	Timeout time.Duration
	Out     io.Writer

	cluster  bench.Cluster
	sessions uint64
	values   uint64            // the last value ID that was used
	written  map[uint64]uint64 // the acknowledged value of each key
	writer   string            // the node that accepted the last write
	lastKey  uint64            // the key of that write
	writes   survey            // the nodes that accept writes before the crash
	reads    survey            // the nodes that serve reads before the crash
	victim   string            // the node that was crashed
}

// A Failure names the step that failed. Its cause has been printed.
type Failure struct{ Step string }

func (f *Failure) Error() string { return "the step " + f.Step + " failed" }

// A note ends a step without success, but lets the check continue.
type note struct{ status, text string }

func (n *note) Error() string { return n.text }

func skipped(text string) error { return &note{"skipped", text} }

func warning(format string, args ...any) error {
	return &note{"warning", fmt.Sprintf(format, args...)}
}

// A nodeError is a failure that the node's log may explain.
type nodeError struct {
	node string
	error
}

func (e *nodeError) Error() string { return "node " + e.node + ": " + e.error.Error() }
func (e *nodeError) Unwrap() error { return e.error }

// Run performs the steps until one fails, prints a line for each, and stops the cluster.
func (c *Check) Run(ctx context.Context) (err error) {
	c.written = make(map[uint64]uint64)
	defer func() {
		if c.cluster != nil {
			err = errors.Join(err, c.cluster.Close())
		}
	}()
	for _, step := range []struct {
		name string
		run  func(context.Context) (string, error)
	}{
		{"start", c.start}, {"shards", c.shards}, {"leader", c.leader}, {"write", c.write}, {"read", c.read},
		{"cas", c.cas}, {"txn", c.txn}, {"delete", c.delete}, {"app", c.application}, {"crash", c.crash}, {"restart", c.restart}, {"data", c.data},
		{"position", c.position},
	} {
		if step.name == "shards" && shard.MapOf(c.cluster) == nil || step.name == "app" && c.Application == nil {
			continue
		}
		fmt.Fprintf(c.Out, "%-9s", step.name)
		detail, err := step.run(ctx)
		var n *note
		switch {
		case ctx.Err() != nil:
			fmt.Fprintln(c.Out)
			return ctx.Err()
		case err == nil:
			c.print("ok", detail)
		case errors.As(err, &n):
			c.print(n.status, n.text)
		default:
			text := err.Error()
			if at := new(nodeError); errors.As(err, &at) {
				text += "\n" + c.Describe(at.node)
			}
			c.print("FAILED", text)
			return &Failure{step.name}
		}
	}
	return nil
}

// print completes the line of a step. Further lines of text are indented.
func (c *Check) print(status, text string) {
	text = strings.ReplaceAll(strings.TrimSpace(text), ": "+bench.ErrRejected.Error(), "")
	fmt.Fprintf(c.Out, "%-9s%s\n", status, strings.ReplaceAll(text, "\n", "\n  "))
}

func (c *Check) start(ctx context.Context) (string, error) {
	began := time.Now()
	cluster, err := c.Start(ctx)
	if err != nil {
		return "", err
	}
	c.cluster = cluster
	return fmt.Sprintf("%s ready after %s", humanize.Count(len(cluster.Nodes()), "node"), humanize.Took(time.Since(began))), nil
}

func (c *Check) application(ctx context.Context) (string, error) {
	return c.Application(ctx, c.cluster)
}

// responseTime is how long a healthy cluster may take to respond correctly.
func (c *Check) responseTime() time.Duration { return c.Timeout / 5 }

// poll calls try until it succeeds or the timeout has passed, and returns its last error.
func poll(ctx context.Context, timeout time.Duration, try func() error) error {
	for end := time.Now().Add(timeout); ; {
		err := try()
		if err == nil || time.Now().After(end) {
			return err
		}
		if !sleep.For(ctx, 100*time.Millisecond) {
			return ctx.Err()
		}
	}
}
