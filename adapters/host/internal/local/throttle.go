//go:build linux

package local

import (
	"fmt"
	"slices"
	"sync"

	"nines/adapters/host/internal/namespace"
	"nines/chaos"
)

// LimitCPU limits a node to quota CPUs until the nodes are closed. Unlike [Nodes.Throttle], that is no fault.
func (n *Nodes) LimitCPU(node string, quota float64) error {
	return n.do("limit the CPU time of", node, func(c *namespace.Node) error {
		_, err := c.CPU.Add(quota)
		return err
	})
}

// Throttle implements [chaos.Throttler].
func (n *Nodes) Throttle(node string, quota float64) (heal func() (chaos.CPUUsage, error), err error) {
	c, err := n.node(node)
	if err != nil {
		return nil, err
	}
	remove, err := c.CPU.Add(quota)
	if err != nil {
		return nil, err
	}
	unlist := n.throttles.add(fmt.Sprintf("node %s (throttled to %v CPU)", node, quota))
	return func() (chaos.CPUUsage, error) {
		unlist()
		return remove(), nil
	}, nil
}

// throttleList describes the active throttles, for [Nodes.Hurts].
type throttleList struct {
	mu     sync.Mutex
	active []string
}

func (l *throttleList) add(description string) (remove func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.active = append(l.active, description)
	return sync.OnceFunc(func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		i := slices.Index(l.active, description)
		l.active = slices.Delete(l.active, i, i+1)
	})
}

func (l *throttleList) list() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.active)
}
