package assembly

import (
	"fmt"
	"slices"
	"strings"

	"nines/bench"
	"nines/bench/run/registry"
	"nines/bench/run/setup"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/internal/humanize"
	"nines/results"
	"nines/workloads"
)

// A use says whether a field has an effect in a cell.
type use struct {
	field   string
	ignored bool
	why     string // continues "it has no effect"
	instead string // what would be right, other than removing the field; may be empty
	want    string // what would be right, if removing the field is not

	// set means that the cell asks for something with the field. usesOf finds the fields that differ from their declared
	// default, so a rule needs it only for a request that this does not show.
	set bool
	// neutral means that the value asks for nothing, even if it is not the default.
	neutral bool
	// partly means that the field has some effect all the same, such as on other systems.
	partly bool
	// replaced means that the trial runs with another value if the field is ignored, so even a stated default misleads.
	replaced bool
}

// unusedFields warns of the fields that some cell sets, and every cell ignores.
func (w *warnings) unusedFields(s *scenario.Scenario) {
	for _, u := range usesOf(s) {
		switch {
		case !u.set || !u.ignored:
		case u.partly:
			w.inRun(u.field, "%s", u.warning(builtinSetting(s, u.field)))
		default:
			w.idleInRun(s, u.field, "%s", u.warning(builtinSetting(s, u.field)))
		}
	}
}

// warning describes an ignored field. builtin names the built-in scenario that has set it, or is empty if the user has.
func (u use) warning(builtin string) string {
	text := "it has no effect" + u.why
	var remedies []string
	switch {
	case builtin != "":
		text = "the value from " + builtin + " has no effect" + u.why
	case u.want == "":
		remedies = append(remedies, "remove it")
	}
	if u.want != "" {
		remedies = append(remedies, "want "+u.want)
	}
	if u.instead != "" {
		remedies = append(remedies, u.instead)
	}
	if remedies == nil {
		return text
	}
	return text + ": " + strings.Join(remedies, ", or ")
}

// builtinSetting returns the scenario's name if the built-in scenario of that name gives a field the same values, and
// otherwise "".
func builtinSetting(s *scenario.Scenario, field string) string {
	all, err := scenario.List()
	if err != nil || !slices.ContainsFunc(all, func(i scenario.Info) bool { return i.Name == s.Name }) {
		return ""
	}
	file, text, err := scenario.Open(s.Name)
	if err != nil {
		return ""
	}
	original, err := scenario.Recall(file, text, CatalogOfAnyMachine())
	if err != nil {
		return ""
	}
	if own := changedValues(s, field); own == nil || !slices.Equal(own, changedValues(original, field)) {
		return ""
	}
	return s.Name
}

// changedValues returns the values of a field in all cells, apart from its default.
func changedValues(s *scenario.Scenario, field string) (values []string) {
	cat := setup.CommonCatalog()
	for _, c := range s.Cells() {
		for _, f := range c.Changed(cat) {
			if f.Path == field && !slices.Contains(values, f.Value) {
				values = append(values, f.Value)
			}
		}
	}
	return values
}

// IgnoredDefaults implements [scenario.Catalog].IgnoredDefaults. [Warnings] finds the fields with any other value.
func IgnoredDefaults(s *scenario.Scenario, stated func(field string) bool) []string {
	var w warnings
	for _, u := range usesOf(s) {
		if u.ignored && u.replaced && !u.set && stated(u.field) {
			w.inRun(u.field, "%s", u.warning(""))
		}
	}
	return w.lines(len(s.Cells()))
}

// usesOf combines the uses of all cells.
func usesOf(s *scenario.Scenario) []use {
	cat := setup.CommonCatalog()
	var all []use
	for _, c := range s.Cells() {
		changed := c.Changed(cat)
		here := slices.Concat(workloadUses(c.Scenario), clusterUses(c.Scenario), cpuUses(c.Scenario), memoryUses(c.Scenario))
		if all == nil {
			all = here
		}
		for i, u := range here {
			differs := slices.ContainsFunc(changed, func(f results.ChangedField) bool { return f.Path == u.field })
			asks := u.set || differs && !u.neutral
			all[i].set = all[i].set || asks
			all[i].partly = all[i].partly || u.partly
			all[i].ignored = all[i].ignored && u.ignored
		}
	}
	return all
}

func workloadUses(s *scenario.Scenario) []use {
	k := &s.Workload
	e := setup.WorkloadOf(s.Workload.Name)
	distribution := workloads.Distribution(k.Distribution)
	return []use{{
		field:   "workload.theta",
		ignored: distribution == workloads.Uniform || distribution == workloads.Hotspot,
		why:     " on the distribution " + k.Distribution,
		instead: "set distribution: zipfian",
	}, {
		field:   "workload.distribution",
		neutral: distribution == workloads.Uniform,
		ignored: k.Keys == 1,
		why:     " on a single key",
		instead: "raise workload.keys",
	}, {
		field:   "workload.conflicts",
		ignored: k.Keys == 1,
		why:     " on a single key",
		instead: "raise workload.keys",
	}, {
		field:   "workload.cas",
		ignored: k.Reads == 1,
		why:     ", because all operations are reads",
		want:    "workload.reads below 1",
	}, {
		field:   "workload.value_size",
		neutral: k.ValueSize == bench.MinValueSize,
		ignored: e.Txns() && e.Object != bench.Ranges,
		why:     " on the workload " + e.Name + ", which writes only numbers",
	}, {
		field:   "workload.lease",
		ignored: e.Object == bench.Locks && k.Lease > s.Warmup+s.Duration,
		partly:  true, // with the default, locks would expire
		why:     ", because the load ends before any lock expires",
		want:    "less than the duration of " + humanize.Span(s.Duration),
	}, {
		field:    "load.policy",
		ignored:  setup.IgnoresPolicy(s),
		replaced: true,
		why:      " on the workload " + e.Name + ", whose contenders use the server's usual client",
	}, {
		field:   "probes.once",
		ignored: s.Probes.Rate == 0,
		why:     " without probes, so lost writes are not counted",
		want:    "probes.rate above 0",
	}}
}

func clusterUses(s *scenario.Scenario) []use {
	var ownElection, ownHeartbeat, servers, overTCP []string
	fixedSize, existing, elsewhere := true, true, true
	for _, y := range s.Cast() {
		sys, err := SystemOf(y)
		if err != nil {
			continue // the scenario was already validated
		}
		host := HostOf(s.Host, y.Name)
		shared := host.Shared || registry.Lodged(y.Settings)
		if shared || s.Compose != nil || hasOwnTimeout(&sys, y.Settings) {
			ownElection = append(ownElection, y.Label)
		}
		if shared || s.Compose != nil || hasOwnHeartbeat(&sys) {
			ownHeartbeat = append(ownHeartbeat, y.Label)
		}
		if sys.Program != nil {
			servers = append(servers, y.Label)
		}
		if shared || sys.Program != nil && !isMaelstrom(&sys) {
			overTCP = append(overTCP, y.Label)
		}
		fixedSize = fixedSize && sys.Nodes > 0 && !sys.Resizable && y.Sizes == nil
		existing = existing && shared
		elsewhere = elsewhere && (shared || host.Listed || host.Name == Kubernetes)
	}
	someOf := func(labels []string) bool { return len(labels) < len(s.Cast()) }
	// The parser holds the heartbeat interval to half of timing.election, so a long one needs that field too.
	boundsHeartbeat := someOf(ownHeartbeat) && changedValues(s, "timing.heartbeat") != nil
	const ownTiming = "use the system's own settings (see: nines list systems NAME)"
	return []use{{
		field:    "timing.election",
		ignored:  len(ownElection) > 0,
		partly:   someOf(ownElection) || boundsHeartbeat,
		replaced: true,
		why:      " on " + humanize.All(ownElection),
		instead:  ownTiming,
	}, {
		field:    "timing.heartbeat",
		ignored:  len(ownHeartbeat) > 0,
		partly:   someOf(ownHeartbeat),
		replaced: true,
		why:      " on " + humanize.All(ownHeartbeat),
		instead:  ownTiming,
	}, {
		field:    "nodes",
		neutral:  s.Nodes == NodesOf(s, s.Systems[0]),
		ignored:  fixedSize,
		replaced: s.Nodes != NodesOf(s, s.Systems[0]),
		why:      ", because every system has a fixed size",
		instead:  "add a replicated system",
	}, {
		field:   "hosts",
		set:     len(s.Hosts) > 0,
		ignored: len(s.Hosts) > s.Nodes,
		partly:  true,
		why:     fmt.Sprintf(" beyond the first %d of its %d machines", s.Nodes, len(s.Hosts)),
		want:    fmt.Sprintf("nodes: %d, or fewer machines", len(s.Hosts)),
	}, {
		field:    "links",
		neutral:  setup.RoundTrip(s, s.Nodes) == 0,
		ignored:  existing,
		replaced: setup.RoundTrip(s, s.Nodes) > 0,
		why:      " on an existing cluster, which has its own network",
	}, {
		field:   "transport",
		set:     s.Transport == results.MessageTransport,
		neutral: s.Transport == results.TCPTransport, // as a server has
		ignored: len(overTCP) > 0,
		partly:  someOf(overTCP),
		why:     " on " + humanize.All(overTCP) + ", because a server has its own connections",
	}, {
		field:   "leader",
		neutral: s.Leader == scenario.ElectedLeader,
		ignored: existing,
		why:     " on an existing cluster, whose leader stays where it is",
	}, {
		field:   "disk.kind",
		ignored: elsewhere,
		why:     " on host " + s.Host + ", whose servers use their own disks",
	}, {
		field:    "batch", // the parser refuses any other value for a server
		ignored:  len(servers) > 0,
		replaced: true,
		why:      " on " + humanize.All(servers) + ", because a server has its own batch limits",
	}}
}

func cpuUses(s *scenario.Scenario) []use {
	modeled := slices.ContainsFunc(s.Cast(), func(y scenario.System) bool {
		sys, err := SystemOf(y)
		return err == nil && setup.ModelsCPU(s, sys.Caps)
	})
	why, instead := " in real time", "set time: virtual"
	if s.Time == scenario.Virtual {
		why, instead = ", because no system of the scenario has nodes with a modeled CPU", ""
	}
	uses := []use{{
		field:   "cpu.limit",
		ignored: modeled && s.CPU.Limit >= 1,
		why:     ", because a modeled node has one CPU",
		want:    "less than 1, or lower costs",
	}}
	for _, field := range scenario.CPUModelFields() {
		uses = append(uses, use{field: field, ignored: !modeled, why: why, instead: instead})
	}
	return uses
}

func memoryUses(s *scenario.Scenario) []use {
	limits := func(step chaos.Step) bool { return step.Fault.Needs()&chaos.CanLimitMemory != 0 }
	return []use{{
		field:   "memory.restart_after",
		ignored: s.Memory.Limit == 0 && !slices.ContainsFunc(s.Faults, limits),
		why:     " without a memory limit",
		instead: "set memory.limit",
	}}
}

// hasOwnTimeout reports whether a system with these settings ignores the scenario's election timeout.
func hasOwnTimeout(sys *registry.System, settings map[string]string) bool {
	p, err := sys.Prepare(sys.Effective(settings))
	return err == nil && (p.OwnTiming || p.Notices > 0)
}

// hasOwnHeartbeat reports whether a system ignores the scenario's heartbeat interval. It goes by the default settings,
// because a setting for the timeout alone leaves the heartbeat to the scenario.
func hasOwnHeartbeat(sys *registry.System) bool {
	p, err := sys.Prepare(sys.Effective(nil))
	return err == nil && (p.OwnTiming || p.Notices > 0) && !p.TakesHeartbeat
}
