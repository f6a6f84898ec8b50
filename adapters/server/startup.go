package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"nines/adapters/host"
)

func attach(f ClientFuncs, w *host.World) error {
	if f.Attach != nil {
		return f.Attach(w)
	}
	return nil
}

// Startup says how the nodes of a user-defined server start.
type Startup struct {
	Sequential bool          // each node starts when the previous one is up
	Timeout    time.Duration // for the whole cluster
	Install    string        // how to install a missing binary, or ""
}

// A userDefined is a [Server] whose commands and checks the user wrote. Startup errors quote the
// commands, so that the user can fix them.
type userDefined interface {
	Startup() Startup
	// Inspect checks the nodes' machines before anything is started there.
	Inspect(ctx context.Context) error
}

// A NodeError is an error of [Opener.Open] that concerns one node, whose command and log the cluster adds.
type NodeError struct {
	Node string
	Err  error
}

func (e *NodeError) Error() string { return "node " + e.Node + " is not ready: " + e.Err.Error() }

// Unwrap returns the cause.
func (e *NodeError) Unwrap() error { return e.Err }

// form starts the nodes, and waits until all respond and the cluster is fully formed.
func (c *Cluster) form() (err error) {
	var how Startup
	limit := "the start-up timeout"
	custom, isCustom := c.server.(userDefined)
	if isCustom {
		how, limit = custom.Startup(), "start_timeout"
	}
	ctx, cancel := withTimeout(c.ctx, limit, cmp.Or(how.Timeout, formationTimeout))
	defer cancel()
	if isCustom {
		c.world.BeginStep("version")
		if err := custom.Inspect(ctx); err != nil {
			return err
		}
	}
	groups := [][]string{c.world.Nodes}
	if how.Sequential {
		groups = slices.Collect(slices.Chunk(c.world.Nodes, 1))
	}
	for _, names := range groups {
		if err := c.startNodes(ctx, names); err != nil {
			return err
		}
	}
	if c.funcs.Open == nil {
		return nil
	}
	if isCustom {
		return c.openCustom(ctx)
	}
	if c.front, err = c.funcs.Open(ctx, c.world.Site.Places(), &c.world); err != nil {
		return fmt.Errorf("%w; the nodes' output is in nodes/*.log in the trial's directory", err)
	}
	return nil
}

// startNodes starts nodes, and waits until they respond.
func (c *Cluster) startNodes(ctx context.Context, names []string) error {
	if err := c.launchNodes(ctx, names); err != nil {
		return cmp.Or(c.exitedNode(), err) // an init command may be waiting for a node that has exited
	}
	for _, name := range names {
		c.world.BeginStep("health of " + name)
		if err := c.nodes[name].waitUntilUp(ctx, nil); err != nil {
			return cmp.Or(c.exitedNode(), err) // a node may be waiting for one that has exited
		}
	}
	return nil
}

// launchNodes starts the processes of nodes. The nodes of a user-defined server start at the same time,
// because their init commands may be slow or wait for each other. The first failure ends the other commands.
func (c *Cluster) launchNodes(ctx context.Context, names []string) (first error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var all sync.WaitGroup
	var failed sync.Once
	for _, name := range names {
		c.world.BeginStep("start " + name)
		all.Go(func() {
			if err := c.nodes[name].start(ctx); err != nil {
				failed.Do(func() { first = err })
				cancel()
			}
		})
		if !c.isCustom() {
			if all.Wait(); first != nil {
				break
			}
		}
	}
	all.Wait()
	return first
}

// openCustom calls [Opener.Open], and cancels it as soon as a node's process exits.
func (c *Cluster) openCustom(ctx context.Context) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		defer cancel()
		for ctx.Err() == nil && c.exitedNode() == nil {
			time.Sleep(pollInterval)
		}
	}()
	c.front, err = c.funcs.Open(ctx, c.world.Site.Places(), &c.world)
	timeout := context.Cause(ctx)
	cancel()
	<-watched
	if exited := c.exitedNode(); exited != nil || err == nil {
		return exited
	}
	if timeout != nil && !errors.Is(err, timeout) {
		err = fmt.Errorf("%w (%w)", err, timeout)
	}
	if about, ok := errors.AsType[*NodeError](err); ok && c.nodes[about.Node] != nil {
		return fmt.Errorf("%w%s", err, c.nodes[about.Node].details())
	}
	return err
}

// exitedNode returns an error if a process has exited by itself.
func (c *Cluster) exitedNode() error {
	for _, name := range c.world.Nodes {
		if err := c.nodes[name].exitError(); err != nil {
			return err
		}
	}
	return nil
}

// failedProcesses returns the processes of the running node that have exited.
func (n *node) failedProcesses() []failedProcess {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.current == nil {
		return nil
	}
	return slices.Concat(n.current.failed, n.persistent.failed)
}

// exitError returns an error if a process of the running node has exited by itself.
func (n *node) exitError() error {
	failed := n.failedProcesses()
	switch {
	case len(failed) == 0:
		return nil
	case !n.cluster.isCustom():
		return fmt.Errorf("node %s did not start%s", n.place.Name, failed[0].log.tail()+n.logHint())
	}
	p := failed[0]
	how := "it exited with status 0: a server must stay in the foreground"
	if p.err != nil {
		how = p.err.Error()
	}
	return fmt.Errorf("%s did not start: %s: %s%s%s", n.title(), p.name, how, p.describe(), n.fullLogLine())
}

// unresponsive returns the error for a node that did not come up in time.
func (n *node) unresponsive(timeout error) error {
	n.mu.Lock()
	var log *outputLog
	if n.current != nil {
		log = n.current.log
	}
	n.mu.Unlock()
	check := n.poller.lastError()
	if !n.cluster.isCustom() {
		return fmt.Errorf("node %s does not respond (%w)%s", n.place.Name, timeout, log.tail()+n.logHint())
	}
	return fmt.Errorf("node %s is not healthy: %w (%w)%s", n.place.Name, cmp.Or(check, errors.New("the health check has not finished")), timeout, n.details())
}

// startError returns the error for a command that could not be started, or a setup command that failed.
func (n *node) startError(verb string, p launch, err error) error {
	custom, ok := n.cluster.server.(userDefined)
	if !ok {
		return fmt.Errorf("%s node %s: %w%s", verb, n.place.Name, err, p.log.tail())
	}
	if hint := custom.Startup().Install; hint != "" && strings.Contains(err.Error(), "executable file not found") {
		err = fmt.Errorf("%w: install it on the node's machine (%s)", err, hint)
	}
	return fmt.Errorf("%s %s: %s: %w%s%s", verb, n.title(), p.argv[0], err, p.describe(), n.fullLogLine())
}

func (c *Cluster) isCustom() bool {
	_, ok := c.server.(userDefined)
	return ok
}

// details shows the command and the last output of each process of a node, as a suffix for an error.
func (n *node) details() (text string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for i, planned := range n.plan() {
		if p, ok := n.launches[i]; ok && !planned.Once {
			text += p.describe()
		}
	}
	return text + n.fullLogLine()
}

func (n *node) fullLogLine() string {
	if n.isInstance() { // a run that refuses the application keeps no log
		return ""
	}
	return "\n  " + strings.TrimPrefix(n.logHint(), "; ")
}

func (n *node) title() string {
	if n.isInstance() {
		return n.place.Name
	}
	return "node " + n.place.Name
}

// describe shows the command and its last output, as a suffix for an error.
func (p launch) describe() string {
	text := "\n  command: " + host.QuoteArgs(p.argv)
	_, lines := p.log.explain()
	if len(lines) == 0 {
		return text + "\n  it printed nothing"
	}
	text += "\n  last output:\n    " + strings.Join(lines, "\n    ")
	if refusesRoot.MatchString(strings.Join(lines, "\n")) {
		text += "\n  if it refuses to run as root, add to the system file: user: unprivileged"
	}
	return text
}
