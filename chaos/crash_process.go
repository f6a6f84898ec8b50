package chaos

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/internal/humanize"
)

// A ProcessCrasher kills one process of a node and leaves the others running.
type ProcessCrasher interface {
	Crasher
	// Processes returns the names of a node's processes, such as patroni and postgresql.
	Processes() []string
	// CrashProcess sends SIGKILL to the named process and its workers. restart starts it again. It is nil
	// if another process of the node supervises this one, and so decides when it restarts.
	CrashProcess(node, process string) (restart func() error, err error)
}

// ProcessesOf returns the names of the single processes that a fault crashes. The fault must be neither
// a sequence nor a choice.
func ProcessesOf(f Fault) (names []string) {
	for _, p := range partsOf(f) {
		if name := p.process(); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// process returns the name of the single process that the fault crashes, or "".
func (f *fault) process() string {
	if f.kind.measure == processName {
		return f.amount.word
	}
	return ""
}

// checkProcesses returns an error if the fault names a process that the cluster's nodes do not have.
func checkProcesses(c any, f Fault) error {
	for _, name := range ProcessesOf(f) {
		if all := c.(ProcessCrasher).Processes(); !slices.Contains(all, name) {
			return fmt.Errorf("the system has no process %s: its processes are %s", name, strings.Join(all, ", "))
		}
	}
	return nil
}

func crashProcesses(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
	cluster := t.Cluster.(ProcessCrasher)
	c := &crashedProcesses{cluster: cluster, holds: t.holds, process: f.process(), since: time.Now()}
	for _, n := range nodeNamesOf(t.Cluster.Nodes(), on)[0] {
		// Block restarts of the whole node by other faults, which would also start the crashed process.
		err := t.holds.preventStart(ctx, n)
		if err == nil {
			p := &crashedProcess{node: n}
			c.crashed = append(c.crashed, p)
			p.restart, err = cluster.CrashProcess(n, c.process)
			p.supervised = p.restart == nil
		}
		if err != nil {
			return c, fmt.Errorf("crash %s on %s: %w", c.process, n, err)
		}
	}
	return c, nil
}

// crashedProcesses is an active crash of one process on each of some nodes.
type crashedProcesses struct {
	startingNodes
	cluster  ProcessCrasher
	holds    *nodeHolds
	process  string
	since    time.Time
	crashed  []*crashedProcess
	evidence []string // one entry per healed node
}

type crashedProcess struct {
	node       string
	supervised bool
	restart    func() error // nil if there is nothing left to restart
}

func (c *crashedProcesses) Nodes() (nodes []string) {
	for _, p := range c.crashed {
		nodes = append(nodes, p.node)
	}
	return nodes
}

func (c *crashedProcesses) Heal(ctx context.Context) error {
	for _, p := range c.crashed[len(c.evidence):] {
		text := fmt.Sprintf("%s on %s was down %s, then restarted", c.process, p.node, humanize.Took(time.Since(c.since)))
		if p.supervised {
			text = fmt.Sprintf("%s on %s was killed and left to its supervisor", c.process, p.node)
		}
		if p.restart != nil {
			if err := p.restart(); err != nil {
				return fmt.Errorf("restart %s on %s: %w", c.process, p.node, err)
			}
			p.restart = nil
		}
		end, err := c.holds.release(ctx, c.cluster, p.node, false)
		if err != nil {
			return err
		}
		c.track(end)
		c.evidence = append(c.evidence, text)
	}
	return nil
}

func (c *crashedProcesses) Evidence() string {
	if len(c.starting) > 0 {
		return ""
	}
	return strings.Join(c.evidence, "; ")
}
