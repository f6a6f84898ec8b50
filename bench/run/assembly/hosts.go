package assembly

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"

	"nines/adapters/host"
	"nines/adapters/host/sandbox"
	"nines/adapters/host/ssh"
	"nines/adapters/server"
	"nines/bench/run/protocols"
	"nines/bench/run/registry"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/results"
)

// A Host is where the nodes of a trial run.
type Host struct {
	Name string
	Caps chaos.Caps // the faults that it can inject
	// Refuses returns why it does not inject a kind of fault, whatever Caps says, or nil. It may be nil.
	Refuses func(kind string) error
	// Systems are the systems that it can run. Nil means all that need no special host.
	Systems []string
	// Virtual means that it supports virtual time.
	Virtual bool
	// Simulated means that histories are computed by a simulator, with each system's own load, faults
	// and seed.
	Simulated bool
	// Shared means that the cluster already exists and has other users.
	Shared bool
	// Lacks explains why this machine supports fewer faults than the host could, or is nil.
	Lacks error
	// Listed means that the scenario lists the machines of the nodes.
	Listed bool
	// Open creates the site of a trial's nodes, in the trial's process. It is nil if the nodes run
	// inside that process.
	Open func(host.World) (host.Site, error)
	// Boxed means that the trial's process must be started in a sandbox, with the nodes on this machine.
	Boxed bool
}

const sandboxHost = "sandbox"

// Hosts returns all hosts, with the default first.
func Hosts() (all []Host) {
	for _, h := range builtinHosts() {
		all = append(all, h.onThisMachine())
	}
	return all
}

// builtinHosts describes the hosts, whatever this machine lacks. It is built once, because every trial looks up
// its host several times. Callers must not change the result.
var builtinHosts = sync.OnceValue(func() []Host {
	const onMachines = server.Caps | server.OfMachines | chaos.CanTransfer | chaos.CanMember
	sandboxCaps := onMachines | chaos.CanLearner | chaos.CanAbsentMember | chaos.CanMoveSlots | chaos.CanPoint | chaos.CanRun | chaos.SiteCaps((*sandbox.Site)(nil))
	sshCaps := onMachines&^chaos.CanClientLink | agentCaps()
	return []Host{
		{Name: setup.Host, Caps: setup.HostCaps, Virtual: true},
		{Name: protocols.Host, Systems: simulatedControls(), Virtual: true, Simulated: true},
		{Name: sandboxHost, Caps: sandboxCaps, Systems: names(registry.Servers()), Open: openSandbox, Boxed: true},
		{
			Name: results.Endpoints, Caps: chaos.CanRun | chaos.CanReplace, Refuses: fixedMembership(results.ErrExistingCluster),
			Systems: append(names(registry.Joinable()), scenario.URLSystem), Shared: true,
		},
		{Name: "ssh", Caps: sshCaps, Refuses: server.WithoutSpares, Systems: serversThat((*registry.System).RunsOverSSH), Listed: true, Open: openSSH},
		onKubernetes(),
		onCompose(),
	}
})

// simulatedControls returns the names of the negative controls that have a fixed simulation.
func simulatedControls() (list []string) {
	for _, c := range protocols.Controls() {
		list = append(list, c.Name)
	}
	return list
}

// fixedMembership returns the Refuses function of a host that changes no membership.
func fixedMembership(why error) func(kind string) error {
	return func(kind string) error {
		if slices.ContainsFunc(chaos.Kinds(), func(k chaos.Kind) bool { return k.Name == kind && k.Needs&chaos.CanMember != 0 }) {
			return fmt.Errorf("%w: run the system on the host sandbox or ssh to use replace", why)
		}
		return nil
	}
}

// Supports reports whether the host can inject a kind of fault into a system that supports it.
func (h *Host) Supports(k *chaos.Kind) bool { return h.injects(k.Needs, k.Name) }

// Offers is like [Host.Supports], but also counts a kind that the host can inject only with the option crash.
func (h *Host) Offers(k *chaos.Kind) bool {
	return h.Supports(k) || k.TakesCrash() && h.injects(chaos.CanCrash, k.Name)
}

// Injects reports whether the host can inject every part of a fault into a system that supports them.
func (h *Host) Injects(f chaos.Fault) bool { return h.injects(f.Needs(), chaos.KindsOf(f)...) }

func (h *Host) injects(needs chaos.Caps, kinds ...string) bool {
	refused := func(kind string) bool { return h.Refuses != nil && h.Refuses(kind) != nil }
	return h.Caps.Lacks(needs) == 0 && !slices.ContainsFunc(kinds, refused)
}

// agentCaps returns the site faults that the host agent injects, on SSH machines and in privileged pods.
func agentCaps() chaos.Caps { return chaos.SiteCaps((*ssh.Site)(nil)) }

// onThisMachine returns a copy of a row of builtinHosts, without the faults that this machine cannot inject.
func (h Host) onThisMachine() Host {
	h.Systems = slices.Clone(h.Systems)
	if h.Name == sandboxHost {
		h.Lacks = sandbox.Disks()
	}
	if h.Lacks != nil {
		h.Caps &^= server.OfDisks
	}
	return h
}

// serversThat returns the names of the real servers with a property.
func serversThat(can func(*registry.System) bool) []string {
	return names(slices.DeleteFunc(registry.Servers(), func(s registry.System) bool { return !can(&s) }))
}

func names(systems []registry.System) (list []string) {
	for _, s := range systems {
		list = append(list, s.Name)
	}
	return list
}

func openSandbox(w host.World) (host.Site, error) {
	if w.Disk.Dir != "" {
		if err := os.MkdirAll(w.Disk.Dir, 0o755); err != nil {
			return nil, fmt.Errorf("create the directory for the nodes: %w", err)
		}
	}
	return sandbox.Open(w)
}

func openSSH(w host.World) (host.Site, error) { return ssh.Open(w) }

// A usageReporter is a site that knows the resource usage of a node's processes.
type usageReporter interface {
	Usage(node string) (host.Usage, error)
}

// usageOf returns a function that sums the resource usage of the nodes' processes, using the last known
// value for a node that cannot be queried. It returns nil if the site does not report usage.
func usageOf(site host.Site, nodes []string) func() host.Usage {
	var mu sync.Mutex
	last := make(map[string]host.Usage)
	s, knows := site.(usageReporter)
	if !knows {
		return nil
	}
	return func() (sum host.Usage) {
		mu.Lock()
		defer mu.Unlock()
		for _, n := range nodes {
			if u, err := s.Usage(n); err == nil {
				last[n] = u
			}
			sum.CPU, sum.Memory = sum.CPU+last[n].CPU, sum.Memory+last[n].Memory
			sum.LimitedBy, sum.Queued = append(sum.LimitedBy, last[n].LimitedBy...), sum.Queued+last[n].Queued
			sum.Inexact, sum.Nodes = sum.Inexact+last[n].Inexact, append(sum.Nodes, last[n].Nodes...)
		}
		return sum
	}
}

// HostOf returns the host on which a system runs if the scenario names the given host. With the default
// host, real servers run in a sandbox.
func HostOf(named, system string) Host {
	all := builtinHosts()
	if named == all[0].Name && scenario.IsSystemFile(system) {
		named = sandboxHost
	}
	i := slices.IndexFunc(all, func(h Host) bool { return h.Name == named })
	if i == 0 {
		if other := slices.IndexFunc(all, func(h Host) bool { return !h.Simulated && slices.Contains(h.Systems, system) }); other > 0 {
			i = other
		}
	}
	return all[max(0, i)].onThisMachine() // the scenario parser has validated the host name
}

// HostFor returns the host of a trial.
func HostFor(p Trial) Host { return HostOf(p.Scenario.Host, p.System.Name) }

// Host returns the host of the trial.
func (x *Spec) Host() Host { return HostFor(x.Trial) }

var errNoClient = errors.New("a real server needs a start function, see adapters.System.Launch")
