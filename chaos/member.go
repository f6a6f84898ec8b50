package chaos

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/humanize"
)

// A Memberer changes the membership of a running cluster. Join and Leave return the members of the new
// configuration by names that are never reused: a node that was replaced by an empty one is a new
// member, even in the same slot.
type Memberer interface {
	// Join starts an empty node as a new member in the named slot. Any node in that slot is removed from
	// the configuration and stopped. Join returns when the configuration is in effect and the new node
	// is running, which may be long before it has caught up.
	Join(ctx context.Context, node string) (members []string, err error)
	// Leave removes the node from the configuration and stops it permanently.
	Leave(ctx context.Context, node string) (members []string, err error)
	// Spares returns the names of extra slots, outside the cluster's nodes, that can join and leave
	// again.
	Spares() []string
}

const (
	// memberTimeout is the timeout of one membership change.
	memberTimeout = 10 * time.Second
	// caughtUpPoll is how often a new node is polled to see whether it has caught up.
	caughtUpPoll = 10 * time.Millisecond
)

func removeNodes(ctx context.Context, t Target, _ *fault, on [][]int) (Injected, error) {
	r := &removedNodes{}
	r.cluster, r.holds = t.Cluster, t.holds
	for _, node := range nodeNamesOf(t.Cluster.Nodes(), on)[0] {
		since := time.Now()
		members, held, err := t.holds.leave(ctx, t.Cluster.(Memberer), node)
		if held {
			r.nodes = append(r.nodes, &killedNode{node: node, since: since, alive: r.isUp(node)})
		}
		if err != nil {
			return nil, errors.Join(fmt.Errorf("remove %s: %w", node, err), r.Heal(context.WithoutCancel(ctx)))
		}
		if members != nil {
			r.members = members
		}
	}
	return r, nil
}

// removedNodes is an active remove fault. The nodes are down like killed nodes, but come back as new,
// empty members.
type removedNodes struct {
	killedNodes
	members []string // the remaining members
}

// Evidence returns text such as "n1 n3 remained members; n2 was down 4.00 s, then rejoined as an empty
// node (members: n1 n3 n2#2)".
func (r *removedNodes) Evidence() string {
	ends := r.killedNodes.Evidence()
	switch {
	case ends == "":
		return ""
	case len(r.members) == 0: // another fault had already removed the target nodes
		return "it had already been removed; " + ends
	}
	return strings.Join(r.members, " ") + " remained members; " + ends
}

// awaitCaughtUp waits until a node has applied everything that was committed when it was called.
func awaitCaughtUp(ctx context.Context, c bench.Cluster, node string) error {
	in, ok := c.(bench.Inspector)
	if !ok {
		return nil
	}
	var committed uint64
	for _, n := range c.Nodes() {
		committed = max(committed, in.Status(n).Committed)
	}
	poll := time.NewTicker(caughtUpPoll)
	defer poll.Stop()
	for {
		s := in.Status(node)
		if s.Up && s.Leader != "" && s.Applied >= committed {
			return nil
		}
		select {
		case <-poll.C:
		case <-ctx.Done():
			return fmt.Errorf("wait for %s: it has applied %d of %d: %w", node, s.Applied, committed, context.Cause(ctx))
		}
	}
}

func addNodes(ctx context.Context, t Target, f *fault, _ [][]int) (Injected, error) {
	m := t.Cluster.(Memberer)
	spares, err := t.holds.takeSpares(m.Spares(), f.amount.n)
	if err != nil {
		return nil, err
	}
	a := &addedNodes{cluster: t.Cluster, holds: t.holds, nodes: spares}
	for _, n := range spares {
		a.in = append(a.in, &addedNode{node: n})
	}
	for _, n := range a.in {
		if a.members, err = join(ctx, m, n.node); err != nil {
			return nil, errors.Join(fmt.Errorf("add %s: %w", n.node, err), a.Heal(context.WithoutCancel(ctx)))
		}
		n.catchUp(ctx, t.Cluster)
	}
	return a, nil
}

// addedNodes is an active add fault.
type addedNodes struct {
	cluster bench.Cluster
	holds   *nodeHolds
	nodes   []string
	in      []*addedNode // added nodes that have not been removed again
	members []string     // the cluster's members, including the added nodes
	ends    []string
	lagged  bool // at least one added node never caught up
}

// addedNode is a spare node that joins the cluster.
type addedNode struct {
	node   string
	worker *worker // waits for the node to catch up; nil if it has not joined

	// These fields are owned by the worker until it has stopped.
	caughtUp bool
	took     time.Duration
}

// catchUp starts to measure how long the node takes to catch up. The measurement ends when the fault is
// healed.
func (n *addedNode) catchUp(ctx context.Context, c bench.Cluster) {
	since := time.Now()
	n.worker = startWorker(ctx, func(_, stopping context.Context) {
		n.caughtUp = awaitCaughtUp(stopping, c, n.node) == nil
		n.took = time.Since(since)
	})
}

func (a *addedNodes) Nodes() []string { return a.nodes }

// Heal removes the added nodes.
func (a *addedNodes) Heal(ctx context.Context) error {
	for len(a.in) > 0 {
		n := a.in[0]
		if n.worker != nil {
			if err := n.worker.end(ctx); err != nil {
				return fmt.Errorf("wait for %s, which was added: %w", n.node, err)
			}
		}
		applied := a.applied(n.node)
		if err := a.leave(ctx, n.node); err != nil {
			return fmt.Errorf("remove %s, which was added: %w", n.node, err)
		}
		if n.caughtUp && applied > 0 {
			a.ends = append(a.ends, fmt.Sprintf("%s caught up within %s, and had applied %s entries when it left", n.node, humanize.Took(n.took), thousands(applied)))
		} else if n.worker != nil && !n.caughtUp {
			a.lagged = true
			a.ends = append(a.ends, fmt.Sprintf("%s had not caught up when it left after %s", n.node, humanize.Took(n.took)))
		}
		a.holds.returnSpare(n.node)
		a.in = a.in[1:]
	}
	return nil
}

func (a *addedNodes) leave(ctx context.Context, node string) error {
	ctx, cancel := context.WithTimeout(ctx, memberTimeout)
	defer cancel()
	_, err := a.cluster.(Memberer).Leave(ctx, node)
	return err
}

func (a *addedNodes) applied(node string) uint64 {
	if in, ok := a.cluster.(bench.Inspector); ok {
		return in.Status(node).Applied
	}
	return 0
}

// Evidence returns text such as "members: n1 n2 n3 spare-1; spare-1 caught up within 120 ms, and had
// applied 1,204 entries when it left". A node that joined and never caught up is a result too.
func (a *addedNodes) Evidence() string {
	if len(a.ends) < len(a.nodes) {
		return ""
	}
	return "members: " + strings.Join(a.members, " ") + "; " + strings.Join(a.ends, "; ")
}

func (a *addedNodes) failed() bool { return a.lagged }
