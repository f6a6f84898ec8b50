package setup

import (
	"cmp"
	"slices"
	"time"

	"nines/adapters/host/inproc"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/internal/suggest"
	"nines/results"
)

// The host whose nodes run inside the trial's process, and the faults that it injects.
const (
	Host     = "inproc"
	HostCaps = inproc.Caps | chaos.CanHostDown | chaos.CanPause | chaos.CanThrottle // see [InProcess] for the last two
)

// UpgradeTo is the setting that names the second release of a real server.
const UpgradeTo = "upgrade-to"

// ServerNames returns the names of the built-in real servers, for packages that must not import them.
func ServerNames() []string {
	return []string{
		"etcd", "galera", "mongodb", "mongodb-sharded", "mysql", "nats", "patroni", "pg2pc", "rabbitmq",
		"redis", "redis-cluster", "valkey", "valkey-cluster", "zookeeper",
	}
}

// Systems is a registry of systems that run on [Host].
type Systems []System

// Catalog returns the names that a scenario of these systems can use.
func (all Systems) Catalog() scenario.Catalog {
	cat := CommonCatalog()
	cat.Hosts = []scenario.HostEntry{{Name: Host, Caps: HostCaps}}
	for _, s := range all {
		cat.Systems = append(cat.Systems, s.Entry())
	}
	return cat
}

// Names returns the names of the systems.
func (all Systems) Names() (names []string) {
	for _, s := range all {
		names = append(names, s.Name)
	}
	return names
}

// Specify selects the implementations for a planned trial.
func (all Systems) Specify(p Trial) (*Spec, error) {
	i := slices.Index(all.Names(), p.System.Name)
	if i < 0 {
		return nil, suggest.Unknown("system", p.System.Name, all.Names())
	}
	x, err := Prepare(p, all[i])
	if err != nil {
		return nil, err
	}
	return x, x.ChooseWorkload()
}

// TraitsOf returns what a fault search needs to know about the system of a trial.
func (all Systems) TraitsOf(p Trial) (Traits, error) {
	x, err := all.Specify(p)
	if err != nil {
		return Traits{}, err
	}
	return x.Traits(), nil
}

// Traits describe a system on its host to a fault search.
type Traits struct {
	Facts    results.Facts
	Ready    Prepared
	Supports func(*chaos.Kind) bool
	Points   []string
	// InProcess describes the nodes, unless they are those of a server.
	InProcess chaos.CPUCluster
	// Timeout is the time in which the system detects a failure, or 0 if that is unknown.
	Timeout time.Duration

	FixedSize bool
	Service   bool // see [System]
	Transfers bool // the system has a switchover
	Server    bool // the nodes are real processes
	Slow      bool // the system takes only a light load
	Driven    bool // the client is a driver
	Scripted  bool // the nodes are Maelstrom nodes
}

// Traits describes the system on [Host]. If its own timing is unknown, the scenario's election timeout stands for it.
func (x *Spec) Traits() Traits {
	caps, facts := x.system.Caps&HostCaps, x.Facts()
	return Traits{
		Facts: facts, Ready: x.Ready, Points: x.system.Points, Timeout: cmp.Or(facts.Election, x.Scenario.Timing.Election),
		Supports:  func(k *chaos.Kind) bool { return caps.Lacks(k.Needs) == 0 && x.system.refusal(k.Name) == nil },
		InProcess: InProcess(x.Scenario, caps),
		FixedSize: x.system.Nodes > 0, Service: x.system.Service, Transfers: caps&chaos.CanTransfer != 0,
	}
}
