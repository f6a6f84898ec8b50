package chaos

import (
	"context"
	"fmt"
	"time"

	"nines/bench"
	"nines/internal/say"
)

// A Leaderer is a cluster whose leader can be asked to hand over.
type Leaderer interface {
	// TransferLeader asks whoever leads to hand over to the node. It returns when
	// it has asked; whether there is a new leader then, and who, shows elsewhere.
	TransferLeader(ctx context.Context, to string) error
}

func transferLeader(ctx context.Context, t Target, _ *fault, on [][]int) (Injected, error) {
	nodes := t.Cluster.Nodes()
	in, ok := t.Cluster.(bench.Inspector)
	if !ok {
		return nil, errNoInspector
	}
	from, err := t.awaitLeader(ctx, in, nodes)
	if err != nil {
		return nil, err
	}
	x := &transferred{from: nodes[from], to: nodes[on[0][0]]}
	if x.from == x.to {
		x.evidence = x.to + " led already, so there was nothing to hand over"
		return x, nil
	}
	before, began := in.Status(x.from).Term, time.Now()
	if err := t.Cluster.(Leaderer).TransferLeader(ctx, x.to); err != nil {
		return nil, fmt.Errorf("transfer leadership from %s to %s: %w", x.from, x.to, err)
	}
	if _, err := t.awaitLeader(ctx, in, []string{x.to}); err != nil {
		return x, nil // it did not bite, and there is no evidence
	}
	x.evidence = fmt.Sprintf("%s handed over to %s within %s (term %d to %d)",
		x.from, x.to, say.Took(time.Since(began)), before, in.Status(x.to).Term)
	return x, nil
}

// transferred is a leadership that was handed over, or not.
type transferred struct{ from, to, evidence string }

func (x *transferred) Nodes() []string { return []string{x.to} }

// Heal does nothing: whoever leads may lead.
func (x *transferred) Heal(context.Context) error { return nil }

func (x *transferred) Evidence() string { return x.evidence }
