// Package service probes black-box services with an HTTP request, a TCP connection or a command. It
// presents them as a cluster with one node per address, whose every operation is the same probe.
//
// This package is an implementation detail of nines.
package service

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"nines/adapters/existing/footprint"
	"nines/adapters/internal/httppool"
	"nines/bench"
)

// A Prober checks a service. Probe returns nil if the service responded as expected, and returns
// promptly when ctx is canceled.
type Prober interface {
	Probe(ctx context.Context) error
	Close() error
}

// Cluster adapts one [Prober] per node to [bench.Cluster]. The zero value has no nodes.
type Cluster struct {
	names   []string
	probers []Prober
	brake   footprint.Brake
}

// Brake implements [footprint.Braked], for probes that write.
func (c *Cluster) Brake() *footprint.Brake { return &c.brake }

// Add adds a node.
func (c *Cluster) Add(name string, a Prober) {
	c.names, c.probers = append(c.names, name), append(c.probers, a)
}

// Close implements [bench.Cluster].
func (c *Cluster) Close() (err error) {
	for _, p := range c.probers {
		err = errors.Join(err, p.Close())
	}
	return err
}

// Nodes implements [bench.Cluster].
func (c *Cluster) Nodes() []string { return c.names }

// Dial implements [bench.Cluster].
func (c *Cluster) Dial(_ context.Context, node string, _ uint64) (bench.Client, error) {
	p := c.prober(node)
	if p == nil {
		return nil, fmt.Errorf("unknown node %q", node)
	}
	return c.brake.Wrap(client{p}), nil
}

// prober returns the prober of a node, or nil.
func (c *Cluster) prober(node string) Prober {
	if i := slices.Index(c.names, node); i >= 0 {
		return c.probers[i]
	}
	return nil
}

type client struct{ Prober }

// Close implements [bench.Client]. The sessions share the prober, which the cluster closes.
func (client) Close() error { return nil }

// Do implements [bench.Client].
func (c client) Do(ctx context.Context, _ *bench.Op) (bench.Reply, error) {
	err := c.Probe(ctx)
	timedOut := ctx.Err() != nil && !errors.Is(err, httppool.ErrUnprocessed)
	if err != nil && !timedOut { // a probe has no effect, so a failure is a rejection
		err = fmt.Errorf("%w: %w", err, bench.ErrRejected)
	}
	return bench.Reply{}, err
}

// Probes is an endless [bench.Source] of probe operations.
type Probes struct{}

// Next implements [bench.Source].
func (Probes) Next(op *bench.Op) bool {
	*op = bench.Op{Kind: bench.Read}
	return true
}
