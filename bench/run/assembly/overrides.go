package assembly

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/adapters/host"
	"nines/bench/run/registry"
	"nines/bench/scenario"
	"nines/internal/redact"
)

// resolve groups a scenario's args, env and config by process, and has the system's adapter interpret
// them.
func resolve(sys *registry.System, settings map[string]string, given map[string]scenario.Override) (registry.Resolved, error) {
	return sys.Resolve(settings, byProcess(sys, given))
}

// byProcess gives the args, env and config without a process name to the system's main process.
func byProcess(sys *registry.System, given map[string]scenario.Override) map[string]host.Override {
	named := make(map[string]host.Override)
	for name, o := range given {
		if name == "" && sys.Processes() != nil {
			name = sys.Processes()[0]
		}
		// A scenario gives each of args, env and config either per process or for the default process,
		// never both, so this merge overwrites nothing.
		all := named[name]
		all.Args, all.Config = append(all.Args, o.Args...), cmp.Or(o.Config, all.Config)
		if o.Env != nil {
			all.Env = o.Env
		}
		named[name] = all
	}
	return named
}

// customize resolves the overrides and chooses the trial's secret. It adds the overrides to the
// effective settings, so that trials with different configurations are never taken for the same.
func (x *Spec) customize() (err error) {
	if x.Host().Listed || x.Host().Name == Kubernetes && !registry.Lodged(x.Settings) {
		x.Secret = rand.Text()
	}
	if x.Custom, err = resolve(&x.Adapter, x.System.Settings, x.System.Overrides); err != nil {
		return err
	}
	if x.System.Definition != "" {
		x.Settings["definition"] = digest(x.System.Definition)
	}
	x.recordOverrides("", x.System.Overrides)
	return x.prepareUpgrade()
}

// recordOverrides adds args, env and config to the effective settings, under names with a prefix.
func (x *Spec) recordOverrides(prefix string, overrides map[string]scenario.Override) {
	for name, o := range overrides {
		set := func(field, value string) {
			if value != "" {
				x.Settings[strings.TrimSuffix(prefix+field+"."+name, ".")] = value
			}
		}
		set("args", strings.Join(redact.Args(o.Args), " "))
		set("env", strings.Join(redact.Args(host.Process{}.With(host.Override{Env: o.Env}).Env), " "))
		if o.Config != "" {
			set("config", digest(o.Config))
		}
	}
}

// digest returns a short SHA-256 hash of a file's text, with its secrets redacted first.
func digest(text string) string {
	return fmt.Sprintf("sha256:%.6x", sha256.Sum256([]byte(redact.Text(text))))
}

// Notices returns the warnings to show before real servers start: options that nines ignores, episodes
// that it adds, probe rates of system files, and ports that it cannot protect.
func Notices(s *scenario.Scenario) []string {
	notices := make(map[string]bool)
	for _, c := range s.Cells() {
		for _, y := range c.Cast() {
			sys, err := SystemOf(y)
			if err != nil {
				continue // the scenario was already validated
			}
			for _, notice := range OptionNotices(&sys, y) {
				notices[notice] = true
			}
			if withEpisodePerNode(c.Scenario, y) != c.Scenario {
				notices[fmt.Sprintf("note: %s has no leader, so the target leader is each node in turn, in one episode per node", y.Label)] = true
			}
			if note := probeNotice(c.Scenario, y.Label, sys.ProbeRate()); note != "" {
				notices[note] = true
			}
			on := HostOf(c.Host, y.Name)
			if (on.Listed || on.Name == Kubernetes) && optionsOf(&sys, y).Options["loadmodule"] != "" {
				notices[fmt.Sprintf(moduleWarning, y.Label)] = true
			}
			if on.Listed && sys.Unprotected() != "" {
				notices[fmt.Sprintf("warning: %s: %s cannot be protected, and is open to anyone who can reach the hosts during the run", y.Label, sys.Unprotected())] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(notices))
}

// usualNodes stands in for the size of a cluster where the result does not depend on it.
const usualNodes = 3

const moduleWarning = "warning: %s: loadmodule is kept, and these nodes can reach other machines: " +
	"remove it if the module has a built-in address, or use the host sandbox"

// optionsOf returns the args, env and config of a system, including those of its upgrade.
func optionsOf(sys *registry.System, y scenario.System) registry.Resolved {
	if to, _ := UpgradeOf(sys, y, cmp.Or(sys.Nodes, usualNodes)); to != nil {
		return to.Custom // it includes the original's
	}
	r, _ := resolve(sys, y.Settings, y.Overrides) // the scenario was already validated
	return r
}

// OptionNotices lists the options that nines removes from a system's args, env and config, and warns of
// the processes from whose options it removes nothing.
func OptionNotices(sys *registry.System, y scenario.System) (notices []string) {
	r := optionsOf(sys, y)
	if r.Ignored != nil {
		notices = append(notices, fmt.Sprintf(
			"note: %s: nines controls addresses, directories, credentials, logging and external scripts, so it ignores: %s",
			y.Label, strings.Join(r.Ignored, ", ")))
	}
	for _, process := range slices.Sorted(maps.Keys(r.Overrides)) {
		if sys.FileText() != nil && sys.OptionRules(process) == nil {
			notices = append(notices, fmt.Sprintf(
				"warning: %s: the system file declares no options for %s, so its args, env and config apply unchanged, with any addresses and scripts in them",
				y.Label, process))
		}
	}
	return notices
}

// probeNotice says if a system file's probe rate is exceeded, or applies to other systems too.
func probeNotice(s *scenario.Scenario, label string, limit float64) string {
	switch {
	case limit > 0 && s.Probes.Rate > limit:
		return fmt.Sprintf("warning: %s: the scenario's probes.rate of %g overrides the system file's %g", label, s.Probes.Rate, limit)
	case limit > 0 && s.Probes.Rate == limit && len(s.Systems) > 1:
		return fmt.Sprintf("note: all systems get the probes.rate of %s, %g per node, so that their results are comparable", label, limit)
	}
	return ""
}

// overridden returns those of upgrade-to, args, env and config that the scenario has.
func (x *Spec) overridden() (names []string) {
	if x.System.Upgrade != nil {
		names = append(names, UpgradeTo)
	}
	var args, env, config bool
	for _, o := range x.Custom.Overrides {
		args, env, config = args || len(o.Args) > 0, env || len(o.Env) > 0, config || o.Config != ""
	}
	for i, given := range []bool{args, env, config} {
		if given {
			names = append(names, []string{"args", "env", "config"}[i])
		}
	}
	return names
}
