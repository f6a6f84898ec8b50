package trial

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/chaos"
	"nines/internal/sleep"
	"nines/results/measure/shard"
)

// placeLeader makes the node of Facts.Placement the leader of a cluster that is ready. If the system does not allow
// that, the facts say why, and the trial goes on.
func (t *trial) placeLeader(ctx context.Context) error {
	f := &t.result.Facts
	if f.Placement == nil || f.Placement.Leader == "" {
		return nil
	}
	own := *f.Placement // copy, because the caller owns Config
	f.Placement = &own
	// Nothing has been written yet, so this change of leader must not count as a failover that excuses a lost write.
	defer t.events.forgetEarlierRoles()
	err := t.moveLeaders(ctx)
	if err == nil {
		return nil
	}
	own.Failure = err.Error()
	if _, ok := t.await(ctx, t.ready); !ok {
		const format = "start: %s after an attempt to make %s the leader (set leader: elected to skip it): %s"
		return fmt.Errorf(format, t.notReadyReason(), own.Leader, t.describe())
	}
	return nil
}

// moveLeaders places the leader of the cluster, or that of each shard.
func (t *trial) moveLeaders(ctx context.Context) error {
	f := &t.result.Facts
	for i, node := range shard.PlacedLeaders(f) {
		err := t.moveLeader(ctx, node)
		if err != nil && i > 0 {
			return fmt.Errorf("shard %s: %w", f.Shards[shard.OfNode(f.Shards, node)].Name, err)
		} else if err != nil {
			return err
		}
	}
	if len(f.Shards) > 1 { // a shard that has not heard of another's new leader would send the preload to the old one
		sleep.For(ctx, f.Heartbeat+2*f.RoundTrip)
	}
	return nil
}

// leaderMoved reports whether a leader that was placed no longer leads. The cluster must be healthy.
func (t *trial) leaderMoved() bool {
	f := &t.result.Facts
	in, ok := t.cluster.(bench.Inspector)
	if !ok || f.Placement == nil || f.Placement.Failure != "" {
		return false
	}
	return slices.ContainsFunc(shard.PlacedLeaders(f), func(node string) bool { return in.Status(node).Leader != node })
}

func (t *trial) moveLeader(ctx context.Context, to string) error {
	f := &t.result.Facts
	in, ok := t.cluster.(bench.Inspector)
	switch {
	case !ok, f.Guarantees.Leaderless, f.Guarantees.Partitioned && shard.OfNode(f.Shards, to) < 0:
		return errors.New("it has no single leader")
	case !slices.Contains(f.Nodes, to):
		return errors.New("it has no such node")
	}
	caps := chaos.CapsOf(t.cluster)
	for attempts := 0; ; attempts++ {
		var err error
		switch from := in.Status(to).Leader; {
		case from == to:
			return nil
		case attempts == 2*len(f.Nodes): // some systems choose the successor themselves
			return fmt.Errorf("it chose another node %d times", attempts)
		case caps.Lacks(chaos.CanTransfer) == 0:
			err = t.transferLeader(ctx, from, to)
		case caps.Lacks(chaos.CanDrift|chaos.CanLink) == 0 && f.Election > 0:
			err = t.forceElection(ctx, to)
		default:
			err = errors.New("it has no leadership transfer")
		}
		if err != nil {
			return err
		}
	}
}

// A switcher is a cluster whose leadership transfer has a timeout of its own.
type switcher interface {
	Switchover() (timeout time.Duration, choosesSuccessor bool)
}

// transferLeader requests a leadership transfer, and waits until the cluster is ready under another leader.
func (t *trial) transferLeader(ctx context.Context, from, to string) error {
	timeout := t.Settle
	if s, ok := t.cluster.(switcher); ok {
		own, _ := s.Switchover()
		timeout += own
	}
	request, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	moved := func(in bench.Inspector) bool { return in.Status(to).Leader != from && t.ready(in) }
	for {
		err := t.cluster.(chaos.Leaderer).TransferLeader(request, to)
		if err == nil {
			break
		}
		// A new cluster may refuse at first. A Sentinel does until it has discovered the replicas.
		if _, ok := t.awaitFor(request, time.Second, moved); ok {
			return nil
		}
		if request.Err() != nil {
			return err
		}
	}
	if _, ok := t.awaitFor(ctx, timeout, moved); !ok {
		return fmt.Errorf("its leadership transfer timed out after %v", timeout)
	}
	return nil
}

// forceElection lets a node win an ordinary election. First the other nodes are isolated until they have given up on
// their leader. Then their clocks stand still, so that only the winner's election timer expires.
func (t *trial) forceElection(ctx context.Context, winner string) error {
	others := slices.DeleteFunc(slices.Clone(t.cluster.Nodes()), func(n string) bool { return n == winner })
	var cuts []func() chaos.LinkHarm
	reconnect := func() {
		for _, heal := range cuts {
			heal()
		}
		cuts = nil
	}
	defer reconnect()
	for _, from := range others {
		for _, to := range t.cluster.Nodes() {
			if from == to {
				continue
			}
			heal, err := t.cluster.(chaos.Linker).HurtLink(from, to, chaos.LinkFault{Cut: true})
			if err != nil {
				return err
			}
			cuts = append(cuts, heal)
		}
	}
	// The winner's clock stands still for as long as the others will, so that no skew remains.
	if err := t.holdClocks(ctx, []string{winner}, func() {}); err != nil {
		return err
	}
	if err := t.holdClocks(ctx, others, reconnect); err != nil {
		return err
	}
	if _, ok := t.await(ctx, t.ready); !ok {
		return errors.New("its election timed out")
	}
	return nil
}

// holdClocks stops the clocks of the nodes, calls held, and restarts them after the time that an election can take.
func (t *trial) holdClocks(ctx context.Context, nodes []string, held func()) error {
	const stopped = -0.999999 // the rate must be above -1
	for _, node := range nodes {
		heal, err := t.cluster.(chaos.Clocker).HurtClock(node, chaos.ClockFault{Rate: stopped})
		if err != nil {
			return err
		}
		defer heal()
	}
	held()
	f := &t.result.Facts
	longestTimeout := max(2*f.Election, f.ElectionMax)
	t.awaitFor(ctx, longestTimeout+f.Election, func(bench.Inspector) bool { return false })
	return ctx.Err()
}
