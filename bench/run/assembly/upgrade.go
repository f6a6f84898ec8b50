package assembly

import (
	"cmp"
	"fmt"
	"slices"

	"nines/bench/run/registry"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/results"
	"nines/results/measure/quorum"
)

// UpgradeTo is the setting that names the second release of a real server.
const UpgradeTo = setup.UpgradeTo

// UpgradeOf returns the release to which a system is upgraded, or nil if it has none.
func UpgradeOf(sys *registry.System, y scenario.System, nodes int) (*registry.Release, error) {
	changes := y.Changes()
	if changes == nil {
		return nil, nil
	}
	if version := changes.Settings["version"]; version != "" && sys.Program.Module == "" {
		return nil, fmt.Errorf("%q: nines cannot build releases of %s: want the path of a binary or its directory, such as ./%s",
			version, sys.Name, sys.Program.Name)
	}
	custom, err := resolve(sys, y.Settings, y.Overrides)
	if err != nil {
		return nil, err
	}
	from := registry.Release{Settings: sys.Effective(y.Settings), Custom: custom}
	to, err := sys.Upgrade(from, changes.Settings, byProcess(sys, changes.Overrides), nodes)
	if err != nil {
		return nil, err
	}
	return &to, nil
}

// prepareUpgrade resolves the trial's second release, and adds what it changes to the effective settings.
func (x *Spec) prepareUpgrade() (err error) {
	if x.Upgrade, err = UpgradeOf(&x.Adapter, x.System, len(x.Nodes)); err != nil {
		return fmt.Errorf("%s: %w", UpgradeTo, err)
	}
	changes := x.System.Upgrade
	if changes == nil {
		return nil
	}
	x.Settings[UpgradeTo] = cmp.Or(changes.Settings["version"], changes.Settings["binary"], "new configuration")
	for name, value := range changes.Settings {
		if name != "version" && name != "binary" {
			x.Settings[UpgradeTo+"."+name] = value
		}
	}
	x.recordOverrides(UpgradeTo+".", changes.Overrides)
	return nil
}

// productGuarantees returns what the system guarantees in both of its releases.
func (x *Spec) productGuarantees() results.Guarantees {
	g := x.Adapter.Guarantees(&x.Ready, x.Custom)
	if x.Upgrade == nil {
		return g
	}
	return weaker(g, x.Adapter.Guarantees(&x.Upgrade.Ready, x.Upgrade.Custom))
}

// weaker returns the guarantees that a and b have in common.
func weaker(a, b results.Guarantees) results.Guarantees {
	g := a
	g.Reads = lowest(a.Reads, b.Reads, "local", "committed", "lease", "linearizable")
	g.Txns = lowest(a.Txns, b.Txns, "read-committed", "snapshot-isolation", "serializable", "strict-serializable")
	g.LinearizableWrites = (a.LinearizableWrites || a.Linearizable()) && (b.LinearizableWrites || b.Linearizable())
	g.CommittedReads = (a.CommittedReads || a.Linearizable()) && (b.CommittedReads || b.Linearizable())
	if a.Linearizable() && b.Linearizable() { // which implies both
		g.LinearizableWrites = a.LinearizableWrites && b.LinearizableWrites
		g.CommittedReads = a.CommittedReads && b.CommittedReads
	}
	g.Design.PrimaryAlone = a.Design.PrimaryAlone && b.Design.PrimaryAlone
	if a.Design.Quorum != b.Design.Quorum {
		g.Design.Quorum = quorum.Rule{}
	}
	if b.Declared.Convergence == noGuarantee {
		g.Declared.Convergence = noGuarantee
	}
	level := a.Survives
	if level.Covers(b.Survives) {
		level = b.Survives
	}
	g.Forgets = cmp.Or(a.Forgets, b.Forgets)
	return g.WithDurability(level, a.AsyncReplication || b.AsyncReplication)
}

// lowest returns the one of two levels that comes first in order. A level that is not listed is the lowest.
func lowest(a, b string, order ...string) string {
	if slices.Index(order, b) < slices.Index(order, a) {
		return b
	}
	return a
}

// idleUpgrades warns of the systems with upgrade-to if no fault of any cell can upgrade a node.
func (w *warnings) idleUpgrades(s *scenario.Scenario) {
	idle := make(map[int]bool)
	for _, c := range s.Cells() {
		if slices.ContainsFunc(c.Faults, canUpgrade) {
			return
		}
		for i, y := range c.Systems {
			idle[i] = idle[i] || y.Changes() != nil
		}
	}
	for i := range len(idle) {
		if idle[i] {
			w.idleInRun(s, fmt.Sprintf("systems[%d].%s", i, UpgradeTo),
				"it has no effect, because no fault upgrades a node: want a fault such as restart(rolling, graceful, upgrade)")
		}
	}
}

// canUpgrade reports whether a step changes the release of a node, or stops one gracefully.
func canUpgrade(step chaos.Step) bool {
	upgrades := func(f chaos.Fault) bool { return chaos.ChangesRelease(f) || f.Needs()&chaos.CanStop != 0 }
	return upgrades(step.Fault) || slices.ContainsFunc(step.Stage, upgrades)
}
