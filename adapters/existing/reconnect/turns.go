package reconnect

import (
	"context"
	"slices"
	"time"

	"nines/internal/sleep"
)

// awaitTurn waits until the monitor may send a request of its own to a node, and reports false if ctx ended
// first. The turns of the nodes are spread evenly, and lie halfway between two probes.
func (m *Monitor) awaitTurn(ctx context.Context, n *node) bool {
	spacing := m.cfg.Spacing
	if spacing == 0 {
		return ctx.Err() == nil
	}
	nodes := time.Duration(len(m.nodes))
	first := (m.cfg.Period/2 + spacing*time.Duration(slices.Index(m.nodes, n))) / nodes
	m.mu.Lock()
	now := m.now()
	turn := first + (max(now, n.lastTurn)-first+spacing)/spacing*spacing
	n.lastTurn = turn
	m.mu.Unlock()
	return sleep.For(ctx, turn-now)
}

// awaitCheck waits until it is time to check whether a new connection to a node is due.
func (m *Monitor) awaitCheck(ctx context.Context, n *node) bool {
	if m.cfg.Spacing == 0 {
		return sleep.For(ctx, tick)
	}
	return m.awaitTurn(ctx, n)
}

// slack returns how much earlier or later than it is due a new connection may be opened.
func (m *Monitor) slack() time.Duration { return max(tick, m.cfg.Spacing) / 2 }
