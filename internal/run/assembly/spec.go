// Package assembly turns a scenario into trials. It lists and orders them, and for each one selects the
// system, host, workload and arrival process that package trial then runs. It is where the names in a
// scenario become implementations.
package assembly

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"nines/adapters"
	"nines/adapters/disk"
	"nines/adapters/host"
	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/adapters/server"
	"nines/adapters/server/route"
	"nines/bench"
	"nines/bench/scenario"
	"nines/bench/trial"
	"nines/chaos"
	"nines/internal/base/redact"
	"nines/internal/existing/footprint"
	"nines/internal/load/messaging"
	"nines/internal/shard"
	"nines/results"
	"nines/workloads"
)

// A Spec is a planned trial with its implementations selected. It has not started anything or written
// any file yet.
type Spec struct {
	Trial
	Adapter  adapters.System
	Ready    adapters.Prepared
	Settings map[string]string // including defaults
	Nodes    []string
	Seed     uint64
	Workload *workloads.Workload
	// Custom is the user's args, env and config, as resolved by the adapter.
	Custom adapters.Resolved
	// Upgrade is the release that upgrade-to describes, or nil.
	Upgrade *adapters.Release
	// Secret is the random value from which the credentials of servers on SSH hosts are derived. It is
	// empty on other hosts.
	Secret string
	// Open creates the site of the nodes. If it is nil, the host's default is used.
	Open func(host.World) (host.Site, error)
	// Hire starts a load agent. If it is nil, the trial cannot have load agents.
	Hire func(context.Context) (io.ReadWriteCloser, error)
	// Secrets are masked in the files of the nodes. [Specify] starts with none.
	Secrets *redact.Secrets

	clock *loadClock
}

// Specify selects the implementations for a planned trial.
func Specify(p Trial) (*Spec, error) {
	sys, err := SystemOf(p.System)
	if err != nil {
		return nil, err
	}
	return SpecifyWith(p, sys)
}

// SpecifyWith is like [Specify] for a given system, which need not be built in.
func SpecifyWith(p Trial, sys adapters.System) (_ *Spec, err error) {
	s := p.Scenario
	x := &Spec{
		Trial: p, Adapter: sys, Secrets: new(redact.Secrets), clock: new(loadClock), Settings: sys.Effective(p.System.Settings),
		Nodes: NodeNames(NodesOf(s, p.System)), Seed: s.Seed + uint64(p.Repeat) - 1,
	}
	if x.Ready, err = sys.Prepare(x.Settings); err != nil {
		return nil, fmt.Errorf("system %s: %w", p.Label, err)
	}
	if err := x.customize(); err != nil {
		return nil, fmt.Errorf("system %s: %w", p.Label, err)
	}
	site, err := x.Endpoints()
	if err != nil {
		return nil, fmt.Errorf("system %s: %w", p.Label, err)
	}
	if err := x.checkReadOnly(); err != nil {
		return nil, fmt.Errorf("system %s: %w", p.Label, err)
	}
	if site != nil {
		x.Nodes, x.Settings = site.Names(), sys.OfAsked(x.Settings)
	}
	if adapters.Lodged(x.Settings) {
		x.Settings = sys.OfAsked(x.Settings)
	}
	if x.Host().Name != Kubernetes {
		if err := adapters.NoPods(x.Settings); err != nil {
			return nil, fmt.Errorf("system %s: %w", p.Label, err)
		}
	}
	cfg := workloadConfig(&s.Workload)
	cfg.Seed, cfg.Part, cfg.Parts, cfg.Now = x.Seed, x.Agent, s.Load.Agents, x.clock.now
	if owner, n := x.Ready.Owner, cmp.Or(len(x.Shards()), len(x.Nodes)); owner != nil {
		cfg.Owner, cfg.Owners = func(key uint64) int { return owner(key, n) }, n
	}
	if x.Workload, err = workloads.New(s.Workload.Name, cfg); err != nil {
		return nil, err
	}
	return x, nil
}

// Shards returns the shards that are known before the cluster starts, if they are groups of nodes.
func (x *Spec) Shards() []results.Shard {
	if x.Ready.Shards == nil {
		return nil
	}
	return x.Ready.Shards(x.Nodes)
}

// Config returns the trial's configuration, complete except for the recorder. The nodes keep their disks
// and logs below dir.
func (x *Spec) Config(dir string) (trial.Config, *Logs, error) {
	x.Secrets.Add(x.Secret)
	logs, err := openLogs(filepath.Join(dir, results.NodesDir), x.Nodes, x.Secrets)
	if err != nil {
		return trial.Config{}, nil, err
	}
	return x.config(dir, logs)
}

// ConfigInMemory is like Config for a trial in virtual time, and creates no file.
func (x *Spec) ConfigInMemory() (trial.Config, *Logs, error) {
	return x.config("", &Logs{secrets: x.Secrets, loggers: make(map[string]*slog.Logger), buffers: make(map[string]*bytes.Buffer)})
}

func (x *Spec) config(dir string, logs *Logs) (trial.Config, *Logs, error) {
	world, err := x.World(dir)
	if err != nil {
		return trial.Config{}, nil, errors.Join(err, logs.Close())
	}
	world.Log, world.Configured = logs.of, x.recorder(dir)
	world.Vars, world.Conceal = make(map[string]string), logs.conceal
	var pace usageMeter
	var there host.World
	var cluster bench.Cluster
	load := x.Load()
	load.Crew = x.agentStarter(&there)
	var consumers trial.Consumers
	if world.Messages {
		c := messaging.New(x.Scenario.Workload.Consume)
		consumers, world.Track = c, c.Track
	}
	return trial.Config{
		Facts: x.Facts(), Consumers: consumers,
		Start: func(_ context.Context, report func(time.Time, bench.Event)) (bench.Cluster, error) {
			world.Events = report
			c, err := x.savingWorld(&there).start(world, &pace)
			x.clock.follow(c)
			cluster = c
			return c, err
		},
		Began:   TellBase,
		Load:    load,
		Sources: x.sources(func() *shard.Map { return shard.MapOf(cluster) }),
		Faults:  x.Scenario.Faults,
		Settle:  x.Scenario.Settle,
		CPU:     pace.cpu,
		Pacer:   pace.pacer,
		Usage:   pace.usage,
	}, logs, nil
}

// start starts the cluster on its host, or connects to the existing one.
func (x *Spec) start(w host.World, p *usageMeter) (bench.Cluster, error) {
	if x.Ready.Start == nil {
		return nil, errNoClient
	}
	if joined, err := x.join(&w); err != nil {
		return nil, err
	} else if joined {
		return x.Ready.Start(w)
	}
	open := x.Open
	if open == nil {
		open = x.Host().Open
	}
	if open == nil {
		return x.Ready.Start(w)
	}
	site, err := open(w)
	if err != nil {
		return nil, err
	}
	if used := usageOf(site, x.Nodes); used != nil {
		p.nodes.Store(&servers{used: used, local: x.Host().Boxed})
	}
	w.Site, w.Keys = site, "nines/"+x.Name+"/"
	if x.shared() {
		w.Keys = footprint.NewPrefix()
	}
	return x.Ready.Start(w)
}

// Facts returns the facts that are known before the trial runs.
func (x *Spec) Facts() results.Facts {
	s := x.Scenario
	f := results.Facts{
		Trial: x.Name, System: x.Label, Adapter: x.Adapter.Name, Settings: x.Settings, Guarantees: x.guarantees(),
		Variant: x.Variant, Repeat: x.Repeat, Seed: x.Seed, Host: x.Host().Name, Virtual: x.Virtual(), Engine: x.engine(), Nodes: x.Nodes,
		Duration: s.Duration, Warmup: s.Warmup, Deadline: s.Load.Deadline, Abandon: s.Load.Abandon,
		Arrivals: string(s.Load.Arrivals), Rate: s.Load.Rate, Knee: s.Load.KneeOf(x.System), Workload: x.Workload.Name(), CAS: x.Workload.CAS(),
		Object: x.Workload.Object(), Lease: s.Workload.Lease, Txns: x.Workload.Txns(), SLOTarget: s.SLO.Target, SLOBin: s.SLO.Bin,
	}
	if accounts, total := x.Workload.Bank(); accounts > 0 {
		f.Bank = &results.Bank{Accounts: accounts, Total: total}
	}
	if e := chaos.EpisodesOf(s.Faults); e != nil {
		f.Episodes = &results.Episodes{Planned: e.Episodes, Part: x.Part, First: x.First}
	}
	if p := s.Load.Profile(); s.Load.Arrivals != scenario.Closed && !p.Steady() {
		f.Rate, f.Profile = p.Mean(s.Duration), &p
	}
	f.Probe, f.Once, f.Policy = s.Probes.Period(), s.Probes.Once && s.Probes.Rate > 0, s.Load.Policy
	f.Once = f.Once || HasMessages(s)
	if f.Probing = s.Load.None(); f.Probing { // probes arrive at a constant rate
		f.Arrivals = string(scenario.Constant)
	}
	f.Expected, f.Tolerance, f.NonDefault = x.expected(), x.tolerance(), x.nonDefault()
	if r := x.Settings["route"]; r != string(route.Nodes) {
		f.Route = r
	}
	if !x.shared() { // the timing of an existing cluster is unknown
		x.timing(&f)
	}
	f.Shards = x.Shards()
	f.Reported = s.ReportedOf(x.System)
	if ignored := x.Custom.Ignored; ignored != nil {
		f.Notes = map[string]string{"options ignored": strings.Join(ignored, ", ")}
	}
	return f
}

// timing records the election timeout, the heartbeat interval and the round-trip time.
func (x *Spec) timing(f *results.Facts) {
	s := x.Scenario
	f.Election, f.Heartbeat, f.RoundTrip = cmp.Or(x.Ready.Notices, s.Timing.Election), s.Timing.Heartbeat, RoundTrip(s, len(x.Nodes))
	switch {
	case x.Ready.OwnTiming:
		f.Election, f.Heartbeat = 0, 0
	case x.Ready.Notices == 0:
		f.ElectionMax = s.Timing.ElectionMax
	}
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
	if s.Disk.Kind == scenario.Files {
		d = disk.Config{Dir: filepath.Join(dir, DisksDir)}
	}
	w := host.World{
		Nodes:  x.Nodes,
		Links:  link.Config{Profile: profile, Precise: s.Time == scenario.Real},
		Disk:   d,
		Timing: replica.Timing(s.Timing),
		Batch: replica.Batch{
			MaxBytes: s.Batch.MaxBytes, MaxEntries: s.Batch.MaxEntries,
			SnapshotEvery: s.Batch.SnapshotEvery, Trailing: s.Batch.Trailing,
		},
		Server: replica.ServerConfig{Reject: !s.Load.Forward},
		Seed:   x.Seed,
		Queued: x.engine() == results.EventLoop,
		Idle:   synctest.Wait,

		Overrides: x.Custom.Overrides,
		Machines:  s.Hosts,
		Poll:      min(s.Probes.Period(), longestPoll),
		Sudo:      s.Sudo,
		Cuts:      x.needsAny(chaos.CanLink | chaos.CanLead | chaos.CanHostDown),
	}
	w.Txns, w.Messages = x.Workload.Txns(), HasMessages(s)
	if x.Workload.CAS() && (!s.Workload.Preload || x.Workload.Object() == bench.Locks) {
		w.CASKeys = x.Workload.Config().Keys
	}
	if x.needsAny(server.OfDisks) {
		w.Plain = x.Host().Lacks
		w.Wear = w.Plain == nil
	}
	return w, nil
}

// needsAny reports whether any fault of the scenario needs one of these capabilities.
func (x *Spec) needsAny(any chaos.Caps) bool {
	return slices.ContainsFunc(x.Scenario.Faults, func(f chaos.Step) bool {
		needs := f.Fault.Needs()
		for _, g := range f.Stage {
			needs |= g.Needs()
		}
		return needs&any != 0
	})
}

// DisksDir is the subdirectory of a running trial that holds the nodes' disks.
const DisksDir = "disks"

// TellBase passes the start of the measured period to a cluster that has a Start method.
func TellBase(c bench.Cluster, base time.Time) {
	if s, ok := c.(interface{ Start(time.Time) }); ok {
		s.Start(base)
	}
}
