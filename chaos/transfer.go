package chaos

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/internal/humanize"
)

// A Leaderer is a cluster that supports leadership transfer.
type Leaderer interface {
	// TransferLeader asks the current leader to transfer leadership to the node. It may return before
	// the transfer is complete, so the caller must check the nodes' status for the result.
	TransferLeader(ctx context.Context, to string) error
}

const transferName = bench.KindTransferLeader

// A switcher is a [Leaderer] whose system may need longer for a transfer, or may not accept a successor.
type switcher interface {
	// Switchover returns the timeout of a transfer, or 0 for the default, and whether the system chooses
	// the new leader itself.
	Switchover() (timeout time.Duration, choosesSuccessor bool)
}

func switchoverOf(cluster any) (timeout time.Duration, choosesSuccessor bool) {
	if s, ok := cluster.(switcher); ok {
		return s.Switchover()
	}
	return 0, false
}

// checkSuccessor returns an error if the fault names a successor that the system would ignore.
func checkSuccessor(cluster any, f Fault) error {
	for _, p := range partsOf(f) {
		if _, chooses := switchoverOf(cluster); chooses && p.kind.Name == transferName && p.on[0].role != follower {
			return errors.New("the system chooses its next leader itself: want transfer-leader(follower)")
		}
	}
	return nil
}

func transferLeader(ctx context.Context, t Target, _ *fault, on [][]int) (Injected, error) {
	x, err := t.transferTo(ctx, on[0][0])
	if err != nil {
		return nil, err
	}
	return x, nil
}

// transferTo transfers leadership to a node, and waits for the result.
func (t Target) transferTo(ctx context.Context, node int) (*transferred, error) {
	nodes := peersOf(t.Cluster, node)
	in, ok := t.Cluster.(bench.Inspector)
	if !ok {
		return nil, errNoInspector
	}
	from, err := t.awaitLeader(ctx, in, nodes)
	if err != nil {
		return nil, err
	}
	x := &transferred{from: nodes[from], to: t.Cluster.Nodes()[node]}
	if x.from == x.to {
		x.evidence = x.to + " was already the leader, so there was nothing to transfer"
		return x, nil
	}
	before, began := in.Status(x.from).Term, time.Now()
	timeout, anySuccessor := switchoverOf(t.Cluster)
	wait := cmp.Or(timeout, max(0, t.LeaderWait), defaultLeaderWait)
	bounded, cancel := context.WithTimeout(ctx, wait) // some servers respond only when the transfer is complete
	defer cancel()
	err = t.Cluster.(Leaderer).TransferLeader(bounded, x.to)
	if err != nil && !timedOut(bounded, err) {
		return nil, fmt.Errorf("transfer leadership from %s to %s: %w", x.from, x.to, err)
	}
	successors := []string{x.to}
	if anySuccessor {
		successors = slices.Delete(slices.Clone(nodes), from, from+1)
	}
	t.LeaderWait = wait
	successor, err := t.awaitLeader(bounded, in, successors)
	switch {
	case err == nil:
		x.to = successors[successor]
		x.evidence = fmt.Sprintf("%s transferred leadership to %s within %s (term %d to %d)",
			x.from, x.to, humanize.Took(time.Since(began)), before, in.Status(x.to).Term)
	case ctx.Err() == nil: // the transfer timed out; had the trial ended first, its outcome would be unknown
		now := "there was no leader"
		if l := bench.Leads(in, nodes); l >= 0 {
			now = nodes[l] + " was the leader"
		}
		x.timedOut = true
		x.evidence = fmt.Sprintf("the leadership transfer from %s to %s timed out: after %v, %s", x.from, x.to, wait, now)
	}
	return x, nil
}

// timedOut reports whether a request failed because it took too long. A server may return its own
// timeout error just before the local deadline expires.
func timedOut(ctx context.Context, err error) bool {
	const early = 100 * time.Millisecond
	deadline, _ := ctx.Deadline()
	return errors.Is(err, context.DeadlineExceeded) || time.Until(deadline) < early
}

// transferred is a leadership transfer that succeeded or timed out. Both are results.
type transferred struct {
	from, to, evidence string
	timedOut           bool
}

func (x *transferred) failed() bool { return x.timedOut }

func (x *transferred) Nodes() []string { return []string{x.to} }

// Heal does nothing. The new leader stays.
func (x *transferred) Heal(context.Context) error { return nil }

func (x *transferred) Evidence() string { return x.evidence }
