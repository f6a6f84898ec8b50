package chaos

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/internal/humanize"
)

func skewClocks(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
	return injectClockFault(ctx, t, f, on, ClockFault{Offset: f.amount.d})
}

func driftClocks(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
	return injectClockFault(ctx, t, f, on, ClockFault{Rate: f.amount.drift / 100})
}

// strobeClocks shifts the clocks forward and back repeatedly.
func strobeClocks(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
	in, err := skewClocks(ctx, t, f, on)
	if err != nil {
		return nil, err
	}
	b := in.(*clockFaults)
	b.worker = startWorker(ctx, func(_, stopping context.Context) {
		for sleep(stopping, f.amount.every) {
			if b.active() {
				b.restore()
			} else if b.failed = b.apply(); b.failed != nil {
				return
			}
		}
	})
	return b, nil
}

func injectClockFault(ctx context.Context, t Target, f *fault, on [][]int, spec ClockFault) (Injected, error) {
	b := &clockFaults{fault: f, clocks: t.Cluster.(Clocker), spec: spec, nodes: nodeNamesOf(t.Cluster.Nodes(), on)[0]}
	b.total = make([]ClockHarm, len(b.nodes))
	b.since = time.Now()
	if err := b.apply(); err != nil {
		return nil, err
	}
	return b, nil
}

// clockFaults is an active clock fault on one or more nodes.
type clockFaults struct {
	fault     *fault
	clocks    Clocker
	spec      ClockFault
	nodes     []string
	since     time.Time
	lasted    time.Duration
	worker    *worker // set only for strobe
	healed    bool
	confirmed bool // the cluster confirmed that the fault was active

	// These fields are owned by the worker until it has stopped.
	heal   []func() ClockHarm // one per node; empty while the clocks are correct
	total  []ClockHarm        // one per node
	jumps  int
	failed error
}

func (b *clockFaults) active() bool { return len(b.heal) > 0 }

func (b *clockFaults) apply() error {
	b.jumps++
	for _, n := range b.nodes {
		heal, err := b.clocks.HurtClock(n, b.spec)
		if err != nil {
			b.restore()
			return fmt.Errorf("%s %s: %w", b.fault.kind.Name, n, err)
		}
		b.heal = append(b.heal, heal)
	}
	return nil
}

func (b *clockFaults) restore() {
	if len(b.heal) == len(b.nodes) && !b.confirmed {
		var faults []string
		for _, n := range b.nodes {
			faults = append(faults, fmt.Sprintf("clock of %s (%v)", n, b.spec))
		}
		b.confirmed = allActive(b.clocks, faults)
	}
	for i, heal := range slices.Backward(b.heal) {
		harm := heal()
		b.total[i].Readings += harm.Readings
		b.total[i].Ahead += harm.Ahead
	}
	b.heal = nil
}

func (b *clockFaults) Nodes() []string { return b.nodes }

func (b *clockFaults) Heal(ctx context.Context) error {
	if b.healed {
		return nil
	}
	if b.worker != nil {
		if err := b.worker.end(ctx); err != nil {
			return fmt.Errorf("%s: %w", b.fault.kind.Name, err)
		}
	}
	b.restore()
	b.healed, b.lasted = true, time.Since(b.since)
	return b.failed
}

// Evidence returns text such as "n1 read its clock 812 times while it was 200ms ahead" or "the clock of
// n1 drifted 800 ms behind in 4.00 s".
func (b *clockFaults) Evidence() string {
	var all []string
	for i, n := range b.nodes {
		h := b.total[i]
		switch {
		case !b.healed:
			return ""
		case h.Readings > 0:
			all = append(all, b.describe(n, h))
		case b.confirmed:
			all = append(all, fmt.Sprintf("the clock of %s was wrong (%v), and %s did not read it", n, b.spec, n))
		default:
			return ""
		}
	}
	return strings.Join(all, "; ")
}

// onlyUnreadClocks reports whether a healed fault did nothing but change clocks that no node read.
func onlyUnreadClocks(in Injected) bool {
	leaves := leavesOf(in)
	for _, leaf := range leaves {
		b, ok := leaf.(*clockFaults)
		if !ok || !b.healed || slices.ContainsFunc(b.total, func(h ClockHarm) bool { return h.Readings > 0 }) {
			return false
		}
	}
	return len(leaves) > 0
}

func (b *clockFaults) describe(node string, h ClockHarm) string {
	off, where := b.spec.Offset, "ahead"
	if b.spec.Rate != 0 {
		off = h.Ahead
	}
	if off < 0 {
		off, where = -off, "behind"
	}
	if b.spec.Rate != 0 {
		return fmt.Sprintf("the clock of %s drifted %s %s in %s", node, humanize.Took(off), where, humanize.Took(b.lasted))
	}
	often := ""
	if b.worker != nil {
		often = fmt.Sprintf(", and the clock jumped %s in %s", humanize.Count(b.jumps, "time"), humanize.Took(b.lasted))
	}
	return fmt.Sprintf("%s read its clock %s times while it was %v %s%s", node, thousands(h.Readings), off, where, often)
}
