package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/internal/humanize"
)

// crashLoop kills and restarts the nodes repeatedly.
func crashLoop(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
	l := &crashLoops{}
	for _, n := range nodeNamesOf(t.Cluster.Nodes(), on)[0] {
		c := &crashLooper{node: n, killer: t.Cluster.(Killer), holds: t.holds, uptime: f.amount.d}
		if err := c.crash(ctx); err != nil {
			return nil, errors.Join(fmt.Errorf("crash-loop: %w", err), l.Heal(context.WithoutCancel(ctx)))
		}
		c.since = time.Now()
		c.worker = startWorker(ctx, c.run)
		l.nodes = append(l.nodes, c)
	}
	return l, nil
}

// crashLoops is an active crash-loop fault. Each node loops independently.
type crashLoops struct{ nodes []*crashLooper }

func (l *crashLoops) Nodes() []string {
	var nodes []string
	for _, c := range l.nodes {
		nodes = append(nodes, c.node)
	}
	return nodes
}

func (l *crashLoops) Heal(ctx context.Context) error {
	for _, c := range l.nodes { // no node may keep crashing while another one starts
		c.worker.stop()
	}
	var errs []error
	for _, c := range slices.Backward(l.nodes) {
		errs = append(errs, c.heal(ctx))
	}
	return errors.Join(errs...)
}

// Evidence returns text such as "n1 crashed 8 times in 4.00 s".
func (l *crashLoops) Evidence() string {
	var all []string
	for _, c := range l.nodes {
		if c.crashes == 0 || !c.healed {
			return ""
		}
		text := fmt.Sprintf("%s crashed %s in %s", c.node, humanize.Count(c.crashes, "time"), humanize.Took(c.lasted))
		if c.failed > 0 {
			text += fmt.Sprintf("; %d of its restarts or kills failed, the last one: %v", c.failed, c.lastErr)
		}
		all = append(all, text)
	}
	return strings.Join(all, "; ")
}

// crashLooper kills and restarts one node.
type crashLooper struct {
	node   string
	killer Killer
	holds  *nodeHolds
	uptime time.Duration // time from a restart to the next kill
	worker *worker
	since  time.Time
	healed bool
	lasted time.Duration

	// These fields are owned by the worker until it has stopped.
	startingNodes
	held    bool // the node is stopped
	crashes int  // kills by this fault
	failed  int  // failed restarts and kills
	lastErr error
}

func (c *crashLooper) crash(ctx context.Context) error {
	stopped, err := c.holds.hold(ctx, c.killer, c.node)
	if err != nil {
		return fmt.Errorf("kill %s: %w", c.node, err)
	}
	c.held = true
	if stopped {
		c.crashes++
	}
	return nil
}

// start restarts the node, and waits until it responds.
func (c *crashLooper) start(ctx context.Context) error {
	if c.held {
		end, err := c.holds.release(ctx, c.killer, c.node, false)
		if err != nil {
			return err
		}
		c.held = false
		c.track(end)
	}
	return c.awaitNodes(ctx)
}

// firstRestartDelay lets faults that are injected together with this one always take effect before the
// first restart.
const firstRestartDelay = time.Millisecond

// run keeps looping after a failed restart, as a process supervisor would.
func (c *crashLooper) run(ctx, stopping context.Context) {
	if !sleep(stopping, firstRestartDelay) {
		return
	}
	for {
		if err := c.start(ctx); err != nil {
			c.failed++
			c.lastErr = err
		}
		if !sleep(stopping, c.uptime) {
			return
		}
		if c.held || len(c.starting) > 0 {
			continue
		}
		if err := c.crash(ctx); err != nil {
			c.failed++
			c.lastErr = err
		}
	}
}

func (c *crashLooper) heal(ctx context.Context) error {
	if c.healed {
		return nil
	}
	if err := c.worker.end(ctx); err != nil {
		return fmt.Errorf("crash-loop of %s: %w", c.node, err)
	}
	c.lasted = time.Since(c.since)
	if err := c.start(ctx); err != nil {
		return err
	}
	c.healed = true
	return nil
}
