package chaos

import (
	"context"
	"fmt"
	"strings"
)

// A Corruption describes damage to one data file.
type Corruption struct {
	Truncate bool   // the file is cut short; otherwise one bit is flipped
	Seed     uint64 // chooses the file and the position
}

// A Corrupter damages the data files of a stopped node.
type Corrupter interface {
	Crasher
	// Corrupt damages one file and describes the damage, such as "flipped bit 3 of byte 120 in db".
	Corrupt(node string, c Corruption) (damage string, err error)
}

// The kinds of damage, as written in a fault.
const (
	bitflipWord  = "bitflip"
	truncateWord = "truncate"
)

func corruptNodes(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
	cluster := t.Cluster.(Corrupter)
	c := &corruptedNodes{cluster: cluster, holds: t.holds}
	for _, n := range nodeNamesOf(t.Cluster.Nodes(), on)[0] {
		_, err := t.holds.hold(ctx, t.crasher(), n)
		if err == nil {
			c.nodes = append(c.nodes, n)
			var damage string
			damage, err = cluster.Corrupt(n, Corruption{Truncate: f.amount.word == truncateWord, Seed: t.Rand.Uint64()})
			c.damage = append(c.damage, damage)
		}
		if err != nil {
			return c, fmt.Errorf("corrupt %s: %w", n, err)
		}
	}
	return c, nil
}

// corruptedNodes is an active corrupt fault. The nodes are down until it is healed.
type corruptedNodes struct {
	cluster Corrupter
	holds   *nodeHolds
	nodes   []string
	damage  []string        // one entry per node
	ends    []releaseResult // one entry per released node
	refused bool            // a node failed to restart with its damaged file
}

func (c *corruptedNodes) Nodes() []string { return c.nodes }

// Heal restarts the nodes and leaves the damage. A server may rightly refuse to start on a damaged file,
// so a failed start is a result and not an error.
func (c *corruptedNodes) Heal(ctx context.Context) error {
	for _, node := range c.nodes[len(c.ends):] {
		var starting *startingNode
		var startErr error
		start := starterFunc(func(context.Context, string) error {
			starting, startErr = c.holds.start(ctx, c.cluster, node)
			return nil
		})
		// Ignore the healing timeout, so that one node's slow start does not keep the next node from
		// starting.
		end, err := c.holds.release(context.WithoutCancel(ctx), start, node, false)
		if err != nil {
			return err
		}
		end.starting = starting
		if startErr != nil {
			end = c.refusal(startErr)
		}
		c.ends = append(c.ends, end)
	}
	return nil
}

func (c *corruptedNodes) awaitNodes(ctx context.Context) error {
	for i, end := range c.ends {
		if end.starting == nil {
			continue
		}
		c.ends[i].starting = nil
		if err := end.starting.await(ctx); err != nil {
			c.ends[i] = c.refusal(err)
		}
	}
	return nil
}

// refusal records that a node failed to restart.
func (c *corruptedNodes) refusal(err error) releaseResult {
	c.refused = true
	reason, _, _ := strings.Cut(err.Error(), "\n")
	return releaseResult{text: "and it did not come back: " + strings.TrimSuffix(reason, "; last output:")}
}

func (c *corruptedNodes) Evidence() string {
	var all []string
	for i, end := range c.ends {
		all = append(all, fmt.Sprintf("%s on %s while it was down, %s", c.damage[i], c.nodes[i], end.text))
	}
	return strings.Join(all, "; ")
}

func (c *corruptedNodes) failed() bool { return c.refused }

// A starterFunc adapts a function to starter.
type starterFunc func(ctx context.Context, node string) error

func (f starterFunc) Restart(ctx context.Context, node string) error { return f(ctx, node) }
