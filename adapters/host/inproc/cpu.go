package inproc

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"nines/adapters/host/inproc/internal/cpu"
	"nines/adapters/replica"
	"nines/chaos"
	"nines/results"
)

// giveCPU sets up the queue and the timers of a new node. On goroutines without a model of CPU time it needs neither.
func (c *Cluster) giveCPU(n *node) {
	if c.agenda != nil {
		n.timers = c.agenda.NewGroup()
		n.clock.Agenda = n.timers.Loop()
	}
	if c.agenda == nil && c.cfg.CPUCosts.Free() {
		return
	}
	n.cpu = cpu.New(c.cfg.CPUCosts, c.agenda)
	if c.cfg.CPULimit > 0 {
		n.cpu.Limit(c.cfg.CPULimit)
	}
}

// link returns the port of the node's next replica.
func (n *node) link() replica.Port {
	if n.cpu == nil {
		return n.port
	}
	return n.cpu.Port(n.name, n.port)
}

// meter returns what takes the work of the node's replica, or nil if CPU time is free.
func (c *Cluster) meter(n *node) replica.Meter {
	if c.cfg.CPUCosts.Free() {
		return nil
	}
	return n.cpu.Charge
}

// endWork discards the queue of a node whose process ends, and lets its timers run so that it can stop. The result fails
// the requests that were waiting.
func (n *node) endWork() (failRequests func()) {
	var requests []func()
	if n.cpu != nil {
		requests = n.cpu.Reset()
	}
	if n.timers != nil {
		n.frozen = false
		n.timers.Resume()
	}
	return func() {
		for _, serve := range requests {
			serve()
		}
	}
}

// cpuCaps returns which of pause and throttle the cluster supports.
func (c *Cluster) cpuCaps() (caps chaos.Caps) {
	if c.agenda != nil {
		caps |= chaos.CanPause
	}
	if !c.cfg.CPUCosts.Free() {
		caps |= chaos.CanThrottle
	}
	return caps
}

// Excuse implements [chaos.Excuser].
func (c *Cluster) Excuse(lacks chaos.Caps) error {
	virtual := c.agenda != nil || c.cfg.Idle != nil
	nodes := chaos.CPUCluster{System: ^c.cfg.Lacks, Virtual: virtual, Modeled: !c.cfg.CPUCosts.Free()}
	return cmp.Or(chaos.OwnFilesRefusal(c.cfg.OwnFiles, lacks), nodes.Refusal(lacks))
}

// Excuse implements [chaos.Excuser].
func (q *Queued) Excuse(lacks chaos.Caps) error { return q.c.Excuse(lacks) }

// Throttle implements [chaos.Throttler]. It slows the node's modeled CPU down.
func (c *Cluster) Throttle(name string, quota float64) (heal func() (chaos.CPUUsage, error), err error) {
	n, err := c.node(name)
	if err != nil {
		return nil, err
	}
	if c.cfg.CPUCosts.Free() {
		return nil, errors.New("its CPU time is not modeled")
	}
	began, before := c.agenda.Now(), n.cpu.Usage()
	lift := n.cpu.Limit(quota)
	return func() (chaos.CPUUsage, error) {
		lift()
		after := n.cpu.Usage()
		return chaos.CPUUsage{Elapsed: c.agenda.Since(began), Used: after.Used - before.Used, Throttled: after.Throttled - before.Throttled}, nil
	}, nil
}

// Throttle implements [chaos.Throttler].
func (q *Queued) Throttle(node string, quota float64) (heal func() (chaos.CPUUsage, error), err error) {
	var inLoop func() (chaos.CPUUsage, error)
	key := fmt.Sprint("throttle ", node, " ", quota)
	q.on.Update("inject "+key, func() { inLoop, err = q.c.Throttle(node, quota) })
	return func() (usage chaos.CPUUsage, err error) {
		q.on.Update("heal "+key, func() { usage, err = inLoop() })
		return usage, err
	}, err
}

// Pause implements [chaos.Pauser]. The node handles nothing and its timers do not fire, while its clock goes on. Messages
// and requests wait for it. As after SIGSTOP, the node can be killed, and then runs when it is restarted.
func (q *Queued) Pause(name string) error {
	n, err := q.c.node(name)
	if err != nil {
		return err
	}
	q.on.Update("pause "+name, func() { err = n.pause() })
	return err
}

// Resume implements [chaos.Pauser]. The node continues when each of its pauses has ended.
func (q *Queued) Resume(name string) error {
	n, err := q.c.node(name)
	if err != nil {
		return err
	}
	q.on.Update("unpause "+name, n.resume)
	return nil
}

func (n *node) pause() error {
	if n.server.Load() == nil {
		return errors.New("it is not running")
	}
	n.pauses++
	n.frozen = true
	n.timers.Suspend()
	n.cpu.Pause()
	return nil
}

func (n *node) resume() {
	n.pauses = max(0, n.pauses-1)
	if n.pauses == 0 && n.frozen {
		n.frozen = false
		n.cpu.Resume(n.timers.Resume)
	}
}

// ModeledCPU returns the work so far of every node, including the spares, or nil if CPU time is free.
func (c *Cluster) ModeledCPU() (all []results.NodeCPU) {
	if c.cfg.CPUCosts.Free() {
		return nil
	}
	for _, name := range slices.Concat(c.cfg.Nodes, c.spares) {
		u := c.nodes[name].cpu.Usage()
		all = append(all, results.NodeCPU{Node: name, Used: u.Used, Busy: u.Busy, Sending: c.fabric.Sending(name), Dropped: u.Dropped, Work: u.Work})
	}
	return all
}

// ModeledCPU is like [Cluster.ModeledCPU].
func (q *Queued) ModeledCPU() (all []results.NodeCPU) {
	q.on.View(func() { all = q.c.ModeledCPU() })
	return all
}
