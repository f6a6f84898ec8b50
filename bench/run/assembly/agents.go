package assembly

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/bench/run/remote"
	"nines/bench/trial"
	"nines/results"
)

// checkAgentsCanDrive returns an error if load agents cannot drive a system with these settings.
func checkAgentsCanDrive(sys *registry.System, settings map[string]string) error {
	set := sys.Effective(settings)
	if r := set["route"]; r != "" && r != string(route.Nodes) {
		return fmt.Errorf("load agents connect to the nodes directly, so they cannot use the route %s: remove one", r)
	}
	if sys.Program != nil {
		return nil
	}
	if ready, err := sys.Prepare(set); err == nil && !StoresWrites(&ready) {
		return nil
	}
	return errors.New("its nodes run inside the trial's process, where load agents cannot reach them: want a real server, or null")
}

// StoresWrites reports whether a system stores writes. If it does not, each agent can run its own instance.
func StoresWrites(p *registry.Prepared) bool { return p.Guarantees.Durability != noGuarantee }

// noGuarantee is the guarantee of a system that stores nothing.
const noGuarantee = "none"

// guarantees returns the system's guarantees given its settings and the scenario's declarations. There
// are none if each load agent runs its own instance.
func (x *Spec) guarantees() results.Guarantees {
	g := x.WithDeclared(x.productGuarantees())
	if x.Scenario.Load.Agents > 0 && !StoresWrites(&x.Ready) {
		g.Reads = noGuarantee
	}
	return g
}

// savingWorld returns a copy of the spec that saves the cluster's [host.World] through the given pointer
// when the cluster starts.
func (x *Spec) savingWorld(there *host.World) *Spec {
	own, start := *x, x.Ready.Start
	if start != nil {
		own.Ready.Start = func(w host.World) (bench.Cluster, error) {
			*there = w
			return start(w)
		}
	}
	return &own
}

// agentStarter returns the function that starts the trial's load agents, or nil if the trial has none.
// The agents connect to the [host.World] that savingWorld saved.
func (x *Spec) agentStarter(there *host.World) func(context.Context) (trial.Crew, error) {
	if x.Scenario.Load.Agents == 0 || x.Scenario.Load.None() {
		return nil
	}
	return func(ctx context.Context) (trial.Crew, error) {
		if x.Hire == nil {
			return nil, errors.New("this host cannot start load agents")
		}
		tasks, err := x.tasks(there)
		if err != nil {
			return nil, err
		}
		var streams []io.ReadWriteCloser
		for range tasks {
			s, err := x.Hire(ctx)
			if err != nil {
				for _, s := range streams {
					err = errors.Join(err, s.Close())
				}
				return nil, fmt.Errorf("start a load agent: %w", err)
			}
			streams = append(streams, s)
		}
		c, err := remote.Start(ctx, streams, func(i int) []byte { return tasks[i] })
		if err != nil {
			return nil, err
		}
		return &agentGroup{Pool: c, x: x}, nil
	}
}

// A task is what a load agent needs to know about a trial.
type task struct {
	Trial    Trial             // the trial, without its faults and matrix
	Settings map[string]string // the system's settings, including defaults
	Secret   string
	Vars     map[string]string // what the setup steps of a system file captured
	Places   []place
	Keys     string // the key prefix
}

// A place holds the addresses of a node.
type place struct{ Name, Client, Peer string }

// tasks returns the encoded task of each agent.
func (x *Spec) tasks(there *host.World) (all [][]byte, err error) {
	s := *x.Scenario
	s.Faults, s.Matrix, s.Reported = nil, nil, nil
	t := task{Trial: x.Trial, Settings: x.Settings, Secret: x.Secret, Vars: there.Vars, Keys: there.Keys}
	t.Trial.Scenario = &s
	if there.Site != nil {
		for _, p := range there.Site.Places() {
			t.Places = append(t.Places, place{p.Name, p.Client, p.Peer})
		}
	}
	for i := range s.Load.Agents {
		t.Trial.Agent = i + 1
		text, err := json.Marshal(t)
		if err != nil {
			return nil, fmt.Errorf("write the task of a load agent: %w", err)
		}
		all = append(all, text)
	}
	return all, nil
}

// agentGroup decodes the reports of an [remote.Pool]. It implements [trial.Crew].
type agentGroup struct {
	*remote.Pool
	x      *Spec
	errors map[string]int
}

// RequestErrors counts the failed requests of all agents by their error.
func (c *agentGroup) RequestErrors() map[string]int { return c.errors }

// agentReport is the final report of an agent.
type agentReport struct {
	Agent  results.Agent
	Due    uint64 // total operations scheduled
	Keys   uint64 // see [workloads.Workload.Reach]
	Kernel string // the boot id of its machine
	Errors map[string]int
}

// Work implements [trial.Crew].
func (c *agentGroup) Work(ctx context.Context, base time.Time, to bench.Recorder, txns bench.TxnRecorder) ([]results.Agent, error) {
	reports, err := c.Pool.Work(ctx, base, to, txns)
	var all []results.Agent
	c.errors = make(map[string]int)
	for i, r := range reports {
		var d agentReport
		if err := json.Unmarshal(r.Text, &d); err != nil {
			return nil, fmt.Errorf("the report of load agent %d: %w", i+1, err)
		}
		if d.Due != r.Operations {
			return nil, fmt.Errorf("load agent %d counted %d operations, and %d have arrived", i+1, d.Due, r.Operations)
		}
		c.x.Workload.Extend(d.Keys)
		for text, n := range d.Errors {
			c.errors[text] += n
		}
		d.Agent.Error, d.Agent.Offset, d.Agent.Gained = r.Error, r.Ahead, r.Gained
		if d.Agent.Here = d.Kernel == bootID(); d.Agent.Here && d.Agent.Usage != nil {
			d.Agent.Usage.Machine = nil // the trial measures this machine itself
		}
		all = append(all, d.Agent)
	}
	return all, err
}

// bootID returns the boot id of this machine, or "" if it is unavailable.
func bootID() string {
	id, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return ""
	}
	return string(id)
}
