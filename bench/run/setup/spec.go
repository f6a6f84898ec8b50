// Package setup turns a scenario and a system into the configuration of a trial: its workload, load, faults and facts.
//
// That is all that a system needs whose nodes run inside the trial's process. Package assembly adds real servers and
// their hosts. Go tests use this package alone, so it must import neither.
//
// This package is an implementation detail of nines.
package setup

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"testing/synctest"
	"time"

	"nines/adapters/disk"
	"nines/adapters/host"
	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/bench"
	"nines/bench/internal/earlyend"
	"nines/bench/run/usage"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/chaos"
	"nines/internal/redact"
	"nines/results"
	"nines/results/measure/shard"
	"nines/workloads"
)

// A Spec is a planned trial with its implementations selected. It has not started anything or written
// any file yet.
type Spec struct {
	Trial
	Ready    Prepared
	Settings map[string]string // including defaults
	Nodes    []string
	Seed     uint64
	Workload *workloads.Workload
	// Secrets are masked in the files of the nodes. At first there are none.
	Secrets *redact.Secrets
	// Notes become those of the facts.
	Notes map[string]string

	system System
	clock  *loadClock
}

// Prepare applies the trial's settings to its system. The caller may change the nodes, and must then call
// [Spec.ChooseWorkload].
func Prepare(p Trial, sys System) (_ *Spec, err error) {
	p.Scenario = withEffectivePolicy(p.Scenario)
	s := p.Scenario
	size := s.SizeOf(&scenario.SystemEntry{Nodes: sys.Nodes, Resizable: sys.Resizable})
	x := &Spec{
		Trial: p, system: sys, Secrets: new(redact.Secrets), clock: new(loadClock), Settings: WithDefaults(sys.Settings, p.System.Settings),
		Nodes: NodeNames(size), Seed: s.Seed,
	}
	if !s.IsRegression() {
		x.Seed += uint64(p.Repeat) - 1
	}
	if x.Ready, err = sys.Prepare(x.Settings); err != nil {
		return nil, fmt.Errorf("system %s: %w", p.Label, err)
	}
	return x, nil
}

// ChooseWorkload creates the workload for the trial's nodes.
func (x *Spec) ChooseWorkload() (err error) {
	s := x.Scenario
	cfg := workloadConfig(&s.Workload)
	cfg.Seed, cfg.Part, cfg.Parts, cfg.Now = x.Seed, x.Agent, s.Load.Agents, x.clock.now
	if owner, n := x.Ready.Owner, cmp.Or(len(x.Shards()), len(x.Nodes)); owner != nil {
		cfg.Owner, cfg.Owners = func(key uint64) int { return owner(key, n) }, n
	}
	x.Workload, err = workloads.New(s.Workload.Name, cfg)
	return err
}

// IsService reports whether the system is an ordinary Go service.
func (x *Spec) IsService() bool { return x.system.Service }

// Shards returns the shards that are known before the cluster starts, if they are groups of nodes.
func (x *Spec) Shards() []results.Shard {
	if x.Ready.Shards == nil {
		return nil
	}
	return x.Ready.Shards(x.Nodes)
}

// Config returns the configuration of a trial whose nodes run in this process, complete except for the recorder.
// The nodes keep their disks and logs below dir. If dir is empty, they keep both in memory.
func (x *Spec) Config(dir string) (trial.Config, *Logs, error) {
	world, err := x.World(dir)
	if err != nil {
		return trial.Config{}, nil, err
	}
	logs, err := x.OpenLogs(dir)
	if err != nil {
		return trial.Config{}, nil, err
	}
	return x.Assemble(world, logs, new(usage.Meter), x.Ready.Start), logs, nil
}

// Assemble returns the configuration of a trial whose cluster is started by the given function.
func (x *Spec) Assemble(world host.World, logs *Logs, meter *usage.Meter, start func(host.World) (bench.Cluster, error)) trial.Config {
	if x.system.Adjust != nil {
		x.system.Adjust(x, &world)
	}
	world.Log = logs.of
	var cluster bench.Cluster
	return trial.Config{
		Facts: x.Facts(),
		Start: func(_ context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
			world.Events = report
			c, err := start(world)
			if err != nil {
				return nil, err
			}
			x.clock.follow(c)
			cluster = c
			return c, nil
		},
		Began:    TellBase,
		Review:   x.Ready.Review,
		Load:     x.Load(),
		Sources:  x.Sources(func() *shard.Map { return shard.MapOf(cluster) }),
		Faults:   x.Scenario.Faults,
		Settle:   x.Scenario.Settle,
		CPU:      meter.CPU,
		Pacer:    meter.Pacer,
		Usage:    meter.Usage,
		EarlyEnd: earlyEndOf(x.Scenario.Regression),
	}
}

func earlyEndOf(r scenario.Regression) earlyend.Rule {
	rule := earlyend.Rule{ProgressTimeout: cmp.Or(r.ProgressTimeout, earlyend.DefaultProgressTimeout), Linger: r.Linger}
	if r.Linger > 0 {
		rule.AtFlood = func() bool { return true }
	}
	return rule
}

// longestPoll bounds the interval between status requests. They are no more frequent than probes, because
// they cost a server more than a light load does, and outages are only as precise as the probes.
const longestPoll = 100 * time.Millisecond

// World returns the environment that every system of the scenario runs in.
func (x *Spec) World(dir string) (host.World, error) {
	s := x.Scenario
	profile, err := profileOf(&s.Links)
	if err != nil {
		return host.World{}, fmt.Errorf("links: %w", err)
	}
	d := disk.Config{SyncLatency: s.Disk.Sync, Bandwidth: s.Disk.Bandwidth}
	if s.Disk.Kind == scenario.Files && dir != "" {
		d = disk.Config{Dir: filepath.Join(dir, DisksDir)}
	}
	w := host.World{
		CPULimit: s.CPU.Limit,
		Nodes:    x.Nodes,
		Links:    link.Config{Profile: profile, Bandwidth: s.Bandwidth, Precise: s.Time == scenario.Real, TCP: s.Transport == results.TCPTransport},
		Disk:     d,
		Timing:   replica.Timing(s.Timing),
		Batch:    batchOf(s),
		Server:   replica.ServerConfig{Reject: !s.Load.Forward},
		Seed:     x.clusterSeed(),
		Queued:   x.engine() == results.EventLoop,

		Machines: s.Hosts,
		Poll:     min(s.Probes.Period(), longestPoll),
		Sudo:     s.Sudo,
		Cuts:     x.NeedsAny(chaos.CanLink | chaos.CanLead | chaos.CanHostDown),
	}
	if s.CPU.Limit > 0 || x.NeedsAny(chaos.CanThrottle) { // status requests would use up much of a small quota
		w.Poll = longestPoll
	}
	w.Memory = host.Memory{Watched: s.Memory.Limit > 0 || x.NeedsAny(chaos.CanLimitMemory), Limit: int64(s.Memory.Limit), RestartAfter: s.Memory.RestartAfter}
	if x.Virtual() {
		w.Idle = synctest.Wait
	}
	if model := x.CPUModel(); model != nil {
		w.CPUCosts = model.CPUCosts
	}
	w.Txns, w.Messages = x.Workload.Txns(), HasMessages(s)
	w.Watches = x.Workload.Object() == bench.Watches
	if x.Workload.CAS() && (!s.Workload.Preload || x.Workload.Object() == bench.Locks) {
		w.CASKeys = x.Workload.Config().Keys
	}
	return w, nil
}

func batchOf(s *scenario.Scenario) replica.Batch {
	return replica.Batch{
		MaxBytes: s.Batch.MaxBytes, MaxEntries: s.Batch.MaxEntries,
		SnapshotEvery: s.Batch.SnapshotEvery, Trailing: s.Batch.Trailing,
	}
}

// NeedsAny reports whether any fault of the scenario needs one of these capabilities.
func (x *Spec) NeedsAny(any chaos.Caps) bool {
	return slices.ContainsFunc(x.Faults(), func(f chaos.Fault) bool { return f.Needs()&any != 0 })
}

// DisksDir is the subdirectory of a running trial that holds the nodes' disks.
const DisksDir = "disks"

// A scheduledCluster is a cluster whose behavior follows a schedule from the base instant.
type scheduledCluster interface {
	Start(time.Time)
}

// TellBase passes the start of the measured period to a cluster that has a Start method.
func TellBase(c bench.Cluster, base time.Time) {
	if s, ok := c.(scheduledCluster); ok {
		s.Start(base)
	}
}
