package syscheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/adapters/server"
	"nines/bench"
	"nines/chaos"
	"nines/internal/humanize"
	"nines/internal/sleep"
)

func (c *Check) leader(ctx context.Context) (string, error) {
	if !c.Leader {
		return "", skipped("the system has no leader")
	}
	var leaders []string
	for _, group := range c.groups() {
		leader, err := c.awaitLeader(ctx, group.Nodes)
		if err != nil {
			return "", err
		}
		if group.Name != "" {
			leader += " of " + group.Name
		}
		leaders = append(leaders, leader)
	}
	return humanize.All(leaders), nil
}

// awaitLeader waits until exactly one of the nodes reports itself as the leader.
func (c *Check) awaitLeader(ctx context.Context, nodes []string) (leader string, err error) {
	in, ok := c.cluster.(bench.Inspector)
	if !ok {
		return "", errors.New("the nodes report no status")
	}
	err = poll(ctx, c.Timeout/2, func() error {
		leaders := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return in.Status(node).Leader != node })
		switch len(leaders) {
		case 0:
			return &nodeError{nodes[0], fmt.Errorf("the leader check found no leader within %v", c.Timeout/2)}
		case 1:
			leader = leaders[0]
			return nil
		}
		return &nodeError{leaders[0], fmt.Errorf("the leader check passes on %s: either it also matches followers, or the nodes formed separate clusters", humanize.All(leaders))}
	})
	return leader, err
}

// crash kills the leader, or else the node that accepted the last write, and waits for a failover. In a
// sharded system, it kills a node of the first shard.
func (c *Check) crash(ctx context.Context) (_ string, err error) {
	crasher, ok := c.cluster.(chaos.Crasher)
	if d, declares := c.cluster.(chaos.Declarer); !ok || declares && d.Caps()&chaos.CanCrash == 0 {
		return "", skipped("the system does not support crashes")
	}
	// Survey the nodes again, because some may have begun to serve since the first write.
	if c.writes, c.reads, err = c.awaitService(ctx, c.responseTime(), c.cluster.Nodes(), asBefore(c.writes), asBefore(c.reads)); err != nil {
		return "", fmt.Errorf("before the crash: %w", err)
	}
	group := c.groups()[0].Nodes
	if c.victim = c.writer; c.Leader {
		if c.victim, err = c.awaitLeader(ctx, group); err != nil {
			return "", err
		}
	} else if !slices.Contains(group, c.victim) {
		c.victim = group[0]
	}
	began := time.Now()
	if err := crasher.Crash(c.victim); err != nil {
		return "", &nodeError{c.victim, err}
	}
	detail := "killed " + c.victim
	others := without(c.cluster.Nodes(), c.victim)
	peers := without(group, c.victim)
	if len(others) < 2 || len(peers) == 0 { // no majority remains, or no replica
		return detail, nil
	}
	attempt := 0
	if err := poll(ctx, c.Timeout, func() error { attempt++; return c.put(ctx, others[attempt%len(others)]) }); err != nil {
		return "", warning("%s, and the other nodes accepted no write within %v; %v", detail, c.Timeout, err)
	}
	detail += fmt.Sprintf("; %s accepted a write after %s", c.writer, humanize.Took(time.Since(began)))
	if c.Leader {
		leader, err := c.awaitLeader(ctx, peers)
		if err != nil {
			return "", fmt.Errorf("%s, but: %w", detail, err)
		}
		detail += "; the new leader is " + leader
	}
	writers, readers := asBefore(c.writes), asBefore(c.reads)
	writers.nodes--
	readers.nodes--
	if _, _, err := c.awaitService(ctx, c.Timeout/2, others, writers, readers); err != nil {
		return "", warning("%s, but not all other nodes served again within %v: %v", detail, c.Timeout/2, err)
	}
	return detail, nil
}

// restart starts the crashed node, and waits for what a run waits for between episodes.
func (c *Check) restart(ctx context.Context) (string, error) {
	if c.victim == "" {
		return "", skipped("no node was crashed")
	}
	began := time.Now()
	if err := c.cluster.(chaos.Crasher).Restart(ctx, c.victim); err != nil {
		return "", err
	}
	if err := poll(ctx, c.Timeout, c.ready); err != nil {
		return "", fmt.Errorf("the cluster was not ready within %v of the restart: %w", c.Timeout, err)
	}
	for end := time.Now().Add(c.responseTime()); ; {
		writes, reads, err := c.awaitService(ctx, c.Timeout, c.cluster.Nodes(), asBefore(c.writes), asBefore(c.reads))
		if err != nil {
			return "", fmt.Errorf("service did not return within %v of the restart: %w", c.Timeout, err)
		}
		odd := c.oddRefusal(c.victim, writes, reads)
		if odd == nil {
			return fmt.Sprintf("%s is back after %s", c.victim, humanize.Took(time.Since(began))), nil
		}
		if time.Now().After(end) || !sleep.For(ctx, time.Second) {
			return "", warning("%s served before the crash, and now refuses requests in a way that no other node does: %v", c.victim, odd)
		}
	}
}

// A readyChecker is a cluster with its own check of whether it can lose a node.
type readyChecker interface {
	Ready() error
}

// ready returns nil if all nodes are up, the crashed node agrees with its peers on the leader, and the
// system's own ready check passes.
func (c *Check) ready() error {
	if r, ok := c.cluster.(readyChecker); ok {
		err := r.Ready()
		if at, ok := errors.AsType[*server.NodeError](err); ok {
			return &nodeError{at.Node, at.Err}
		} else if err != nil {
			return err
		}
	}
	in, ok := c.cluster.(bench.Inspector)
	if !ok {
		return nil
	}
	leader := in.Status(c.victim).Leader
	for _, node := range c.cluster.Nodes() {
		switch s := in.Status(node); {
		case !s.Up:
			return &nodeError{node, errors.New("its health check does not pass")}
		case !c.Leader, !slices.Contains(c.groups()[0].Nodes, node):
		case leader == "":
			return &nodeError{c.victim, errors.New("its leader check finds no leader")}
		case s.Leader != leader:
			return &nodeError{c.victim, fmt.Errorf("it takes %s for the leader, and %s does not", leader, node)}
		}
	}
	return nil
}

// data checks that the writes from before and during the crash can be read.
func (c *Check) data(ctx context.Context) (string, error) {
	if c.victim == "" {
		return "", skipped("no node was crashed")
	}
	written := len(c.written)
	detail, err := c.readBack(ctx, c.cluster.Nodes(), asBefore(c.reads))
	if errors.Is(err, errMissing) && !c.Durable {
		return "", warning("%v; the file guarantees no durability", err)
	}
	if c.Messages {
		return "received all " + humanize.Count(written, "message") + " from before and during the crash", err
	}
	return fmt.Sprintf("read all %s back %s", humanize.Count(written, "key"), detail), err
}
