package prober

import (
	"context"

	"nines/bench"
)

// reportingResults returns the dialer of a node's probes, whose sessions call Config.OnResult.
func (p *Prober) reportingResults(node int) bench.Dialer {
	if p.OnResult == nil {
		return p.monitor
	}
	return reportingDialer{p.monitor, func(kind bench.Kind, err error) { p.OnResult(node, kind, err) }}
}

type reportingDialer struct {
	bench.Dialer
	report func(bench.Kind, error)
}

// Dial implements [bench.Dialer].
func (d reportingDialer) Dial(ctx context.Context, node string, id uint64) (bench.Client, error) {
	c, err := d.Dialer.Dial(ctx, node, id)
	if err != nil {
		return nil, err
	}
	return reportingClient{c, d.report}, nil
}

type reportingClient struct {
	bench.Client
	report func(bench.Kind, error)
}

// Do implements [bench.Client].
func (c reportingClient) Do(ctx context.Context, op *bench.Op) (bench.Reply, error) {
	r, err := c.Client.Do(ctx, op)
	if !bench.IsCanceled(ctx, err) { // such a probe has no result
		c.report(op.Kind, err)
	}
	return r, err
}
