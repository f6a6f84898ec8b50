package declared

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"

	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/bench"
	"nines/bench/trial"
	"nines/results/measure/shard"
)

// An observer compares what the nodes of one trial do with their declaration. A wrong one would give misleading results.
// For example, the leader faults of a system that is wrongly declared leaderless would often hit a follower.
type observer struct {
	declared      system.System
	use           resourceUse
	contradiction atomic.Pointer[error] // the first one
	reportsLeader atomic.Bool
}

// open is the [replica.Open] of the observed nodes.
func (o *observer) open(env replica.Env) (replica.Replica, error) {
	observed := o.use.track(env)
	observed.Events = func(e bench.Event) {
		if e.Kind == bench.EventLeader {
			o.reportsLeader.Store(true)
		}
		if err := o.checkEvent(&env, e); err != nil {
			o.contradiction.CompareAndSwap(nil, &err)
		}
		env.Events(e)
	}
	if env.Agenda != nil {
		return o.openOnLoop(observed)
	}
	return o.declared.Open(observed)
}

// openOnLoop refuses a node with goroutines of its own, which would race with the event loop.
func (o *observer) openOnLoop(env replica.Env) (replica.Replica, error) {
	timers, goroutines := env.Agenda.Timers(), runtime.NumGoroutine()
	r, err := o.declared.Open(env)
	ignoresLoop := env.Agenda.Timers() == timers && runtime.NumGoroutine() > goroutines
	if err == nil && ignoresLoop {
		return nil, errors.Join(errors.New("System.EventLoop is set, but the node starts goroutines: remove that field"), r.Close())
	}
	return r, err
}

func (o *observer) checkEvent(env *replica.Env, e bench.Event) error {
	s := &o.declared
	follows := e.Kind == bench.EventFollows && e.Detail != env.ID
	shardOf := func(node string) int { return slices.Index(env.Members, node) / s.Replicas }
	switch {
	case follows && nodesAreShards(s):
		const format = "System.Sharded makes each node a shard, but %s follows the leader %s: set System.Replicas, or remove System.Sharded"
		return fmt.Errorf(format, env.ID, e.Detail)
	case follows && s.Leaderless:
		return fmt.Errorf("System.Leaderless is set, but %s follows the leader %s: remove that field", env.ID, e.Detail)
	case follows && s.Sharded && shardOf(env.ID) != shardOf(e.Detail):
		const format = "System.Replicas is %d, but %s follows the leader %s: want the number of consecutive nodes that share a leader"
		return fmt.Errorf(format, s.Replicas, env.ID, e.Detail)
	case e.Kind == bench.EventInDoubt && s.Leaderless && !s.Sharded:
		return fmt.Errorf("%s was in doubt about a transaction, as only a shard can be: set System.Sharded instead of System.Leaderless", env.ID)
	}
	return nil
}

// review implements [trial.Config.Review].
func (o *observer) review(c bench.Cluster, r *trial.Result, failure error) error {
	o.use.markIneffective(r.Faults)
	var cause error
	if first := o.contradiction.Load(); first != nil {
		cause = *first
	} else if failure != nil && r.Facts.Started.IsZero() {
		cause = o.explainStart(c.(bench.Inspector), shard.ReplicaSets(&r.Facts))
	}
	switch {
	case cause == nil:
		return failure
	case failure == nil:
		return cause
	}
	return fmt.Errorf("%w (%w)", cause, failure)
}

// explainStart returns the field that may have kept a cluster from starting, or nil. groups should each have one leader.
func (o *observer) explainStart(c bench.Inspector, groups [][]string) error {
	s := &o.declared
	if s.Leaderless || nodesAreShards(s) {
		return nil
	}
	agreed := true
	for _, group := range groups {
		leader := c.Status(group[0]).Leader
		for _, node := range group {
			status := c.Status(node)
			if !status.Up {
				return nil
			}
			agreed = agreed && leader != "" && status.Leader == leader
		}
	}
	switch {
	case !agreed && s.Sharded:
		return fmt.Errorf("System.Replicas declares one leader for every %d consecutive nodes: correct it, or remove it if each node is a shard", s.Replicas)
	case !agreed:
		return errors.New("if the system has no single leader, set System.Leaderless or System.Sharded")
	case !o.reportsLeader.Load():
		return errors.New("no node reported through Env.Events that it is the leader, so requests cannot be forwarded")
	}
	return nil
}
