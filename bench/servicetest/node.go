package servicetest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"runtime/pprof"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"nines/bench"
	"nines/bench/servicetest/internal/memnet"
	"nines/internal/dircopy"
	"nines/internal/sleep"
)

// A node is what outlives the restarts of a service's process.
type node struct {
	name     string
	rand     *rand.Rand
	dir      string   // for the current process or, if that is detached, for the next
	current  *process // nil while a fault keeps the node down
	startErr error    // why its last start failed
}

func (n *node) isUp() bool { return n.current != nil && n.current.server != nil }

// A process is one run of a node's code.
type process struct {
	endpoint *memnet.Endpoint
	dir      string
	log      *slog.Logger
	server   io.Closer // nil until Start has returned
	term     uint64    // not 0 while it leads

	stop     context.CancelFunc // makes run close the server
	exited   chan struct{}
	detached atomic.Bool // it has lost its network and its directory
}

// Write adds lines to the node's log, unless the process has crashed.
func (p *process) Write(text []byte) (int, error) {
	if !p.detached.Load() {
		for line := range strings.Lines(string(text)) {
			p.log.Info(strings.TrimRight(line, "\r\n"))
		}
	}
	return len(text), nil
}

// maxStartDelay spreads the starts of the nodes. In virtual time they would otherwise all read the same clock, from
// which some seed their random timeouts.
const maxStartDelay = 10 * time.Millisecond

// launch starts a process in the background, because Start may wait for other nodes. The caller holds c.mu.
func (c *cluster) launch(n *node) {
	ctx, stop := context.WithCancel(c.ctx)
	p := &process{endpoint: c.Attach(n.name), dir: n.dir, log: c.world.Log(n.name), stop: stop, exited: make(chan struct{})}
	n.current = p
	delay := time.Duration(n.rand.Int64N(int64(maxStartDelay)))
	c.running.Go(func() {
		defer close(p.exited)
		defer stop()
		if sleep.For(ctx, delay) {
			pprof.Do(ctx, pprof.Labels(processLabel, p.dir), func(ctx context.Context) { c.run(ctx, n, p) })
		}
	})
}

// run starts the service's code, and closes it when ctx ends.
func (c *cluster) run(ctx context.Context, n *node, p *process) {
	server, err := c.service.Start(Node{
		Name: n.name, Peers: slices.Clone(c.world.Nodes), Listen: p.endpoint.Listen, Dial: p.endpoint.Dial, Dir: p.dir, Log: p,
	})
	if err == nil && server == nil {
		err = errors.New("it returned neither a node nor an error")
	}
	if err != nil {
		c.restartAfter(ctx, n, p, fmt.Errorf("its Start function failed: %w", err))
		return
	}
	c.mu.Lock()
	p.server, n.startErr = server, nil
	c.mu.Unlock()
	if c.service.Leader != nil {
		c.running.Go(func() { c.watchLeadership(ctx, n, p) })
	}
	<-ctx.Done()
	if err := server.Close(); err != nil {
		fmt.Fprintln(p, "Close:", err)
	}
}

// restartAfter does what a supervisor does with a process that has failed to start.
func (c *cluster) restartAfter(ctx context.Context, n *node, p *process, failure error) {
	const pause = time.Second
	if ctx.Err() != nil {
		return
	}
	fmt.Fprintln(p, failure)
	c.report(n, bench.Event{Kind: bench.EventFailed, Detail: "exited, and will be restarted: " + failure.Error(), WillRestart: true})
	err := c.detach(n, p)
	c.mu.Lock()
	n.startErr = errors.Join(failure, err)
	c.mu.Unlock()
	if err != nil || !sleep.For(ctx, pause) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if n.current == p {
		c.launch(n)
		c.report(n, bench.Event{Kind: bench.EventRestarted})
	}
}

// whyDown returns nil if a node is up.
func (c *cluster) whyDown(name string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n := c.nodes[name]; !n.isUp() {
		return notReady(name, cmp.Or(n.startErr, errors.New("its Start function has not returned")))
	}
	return nil
}

// detach takes the network and the directory from a process. Go cannot kill its goroutines, and they keep their open
// files, so the next process gets a copy. The process notices nothing until that is complete.
func (c *cluster) detach(n *node, p *process) error {
	c.copying <- struct{}{}
	defer func() { <-c.copying }()
	if p.detached.Load() {
		return nil
	}
	if c.world.Idle != nil {
		c.world.Idle() // no goroutine is in the middle of changing the files then
	}
	p.endpoint.Freeze()
	defer p.endpoint.Close()
	p.detached.Store(true)
	dir, err := dircopy.Snapshot(p.dir, c.dir, n.name+"-")
	if err != nil {
		return fmt.Errorf("copy the directory of node %s: %w", n.name, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	n.dir = dir
	return nil
}

// end takes a node's process out of service. If it is graceful, the process is closed before it is detached.
func (c *cluster) end(ctx context.Context, name string, graceful bool) error {
	c.mu.Lock()
	n := c.nodes[name]
	p := n.current
	n.current = nil
	c.mu.Unlock()
	if p == nil {
		return fmt.Errorf("node %s is already down", name)
	}
	defer p.stop()
	how := "crashed"
	if graceful {
		how = "stopped"
		p.stop()
		select {
		case <-p.exited:
		case <-ctx.Done():
		case <-time.After(closeTimeout):
		}
	}
	c.report(n, bench.Event{Kind: bench.EventKilled, Detail: how})
	err := c.detach(n, p)
	c.running.Go(func() {
		<-p.exited
		_ = os.RemoveAll(p.dir) // Close tries again
	})
	return err
}

// Crash implements [chaos.Crasher].
func (c *cluster) Crash(name string) error { return c.end(c.ctx, name, false) }

// Kill implements [chaos.Killer] for restart and crash-loop; see [Service.caps].
func (c *cluster) Kill(name string) error { return c.Crash(name) }

// Stop implements [chaos.Stopper].
func (c *cluster) Stop(ctx context.Context, name string) error { return c.end(ctx, name, true) }

// Restart implements [chaos.Crasher]. Like a supervisor, it does not wait for the node to be up.
func (c *cluster) Restart(_ context.Context, name string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := c.nodes[name]
	if n.current != nil {
		return fmt.Errorf("node %s is running", name)
	}
	c.report(n, bench.Event{Kind: bench.EventRestarted})
	c.launch(n)
	return nil
}
