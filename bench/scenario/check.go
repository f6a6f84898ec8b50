package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/chaos"
	"nines/internal/humanize"
	"nines/internal/suggest"
	"nines/results/measure/faultexpr"
)

// complete fills in the defaults that depend on other fields. fields are bound to s.
func (d *decoder) complete(s *Scenario, fields []field) {
	if !d.given("name") {
		s.Name = nameFrom(d.file)
	}
	for i := range s.Systems {
		if y := &s.Systems[i]; y.Label == "" && d.ok(fmt.Sprintf("systems[%d].label", i)) {
			y.Label = y.Name
		}
	}
	d.completeCompose(s)
	d.completeURLs(s)
	d.completeSizes(s)
	if s.Time == Virtual && !d.given("disk.kind") && !d.given("disk.sync") {
		s.Disk = Disk{Kind: Memory, Sync: modelledSync, Bandwidth: s.Disk.Bandwidth}
		s.derived = append(s.derived, "disk.kind", "disk.sync")
		if !d.given("disk.bandwidth") { // nothing is left of the section
			s.derived = append(s.derived, "disk")
		}
	}
	if !d.given("links") && d.cat.onlyRealServers(s) {
		s.Links = Links{Profile: "none"}
		s.derived = append(s.derived, "links")
	}
	d.completeEpisodes(s)
	d.completeMessages(s)
	l := &s.Load
	if l.Arrivals == Closed && !d.given("load.rate") {
		l.Rate = 0
		s.derived = append(s.derived, "load.rate")
	}
	d.completeApplication(s)
	d.completeShared(s)
	d.limitProbes(s)
	d.completeShape(s)
	d.checkShape(s)
	d.completeAbandon(s)
	if d.anyBad("load.schedule") && !d.given("load.rate") {
		d.bad["load.rate"] = true // it comes from the schedule, whose error is already reported
	}
	s.derived = append(s.derived, d.deriveDefaults("", fields)...)
	d.completeApplicationWorkload(s)
	d.completeAccounts(s)
}

// onlyRealServers reports whether all systems are real servers. These use their host's network by
// default, because a simulated delay relays every packet, at a cost that is not the server's own. In a
// scenario with other systems, all use the same links.
func (c *Catalog) onlyRealServers(s *Scenario) bool {
	return len(s.Systems) > 0 && !slices.ContainsFunc(s.Systems, func(y System) bool {
		e := c.system(y.Name)
		isSystemFile := y.Definition != ""
		return !isSystemFile && (e == nil || e.Host == "")
	})
}

// modelledSync is the default fsync latency in virtual time. It is typical of an SSD that has to write
// to flash.
const modelledSync = 500 * time.Microsecond

// check validates the relations between fields. It skips checks that depend on an invalid field.
func (d *decoder) check(s *Scenario) {
	d.checkSystems(s)
	d.checkSystemFiles(s)
	d.checkCompose(s)
	d.checkApplication(s)
	d.checkUpgrades(s)
	d.checkTrials(s)
	d.checkHosts(s)
	d.checkLinks(s)
	d.checkLeader(s)
	d.checkLoad(s)
	d.checkAgents(s)
	d.checkKnee(s)
	if s.Time == Virtual && d.ok("time") {
		if s.Disk.Kind == Files && d.ok("disk.kind") {
			d.failf("disk.kind", "real files cannot be used in virtual time: set kind: memory, for example with sync: 500us")
		}
	}
	if s.Disk.Kind == Files && s.Disk.Sync > 0 && d.ok("disk.kind", "disk.sync") {
		d.failf("disk.sync", "the fsync latency of real files cannot be set: remove it, set kind: memory, or inject the fault slow-sync")
	}
	if s.Disk.Kind == Files && s.Disk.Bandwidth > 0 && d.ok("disk.kind", "disk.bandwidth") {
		d.failf("disk.bandwidth", "the bandwidth of real files cannot be set: remove it, or set kind: memory")
	}
	d.checkLimit(s, "cpu.limit", s.CPU.Limit > 0, "CPU time", chaos.CanThrottle)
	d.checkLimit(s, "memory.limit", s.Memory.Limit > 0, "memory", chaos.CanLimitMemory)
	d.checkTiming(s)
	if w := d.cat.workload(s.Workload.Name); w != nil {
		d.checkWorkload(s, w)
		d.checkOperations(s)
	}
	if d.ok("slo.bin", "duration") && s.SLO.Bin > s.Duration {
		d.failf("slo.bin", "%s is longer than the measured period of %s", humanize.Span(s.SLO.Bin), humanize.Span(s.Duration))
	}
	d.checkEpisodes(s)
	for i := range s.Faults {
		d.checkStep(s, fmt.Sprintf("faults[%d]", i), &s.Faults[i])
	}
}

func (d *decoder) checkSystems(s *Scenario) {
	if len(s.Systems) == 0 {
		if d.ok("systems") {
			d.failf("systems", "no system to run: want one or more of %s", strings.Join(d.cat.systemNames(), ", "))
		}
		return
	}
	seen := make(map[string]bool)
	for i, y := range s.Systems {
		path := fmt.Sprintf("systems[%d]", i)
		if seen[y.Label] && y.Label != "" {
			d.failf(path, "duplicate label %q: give this system its own, as in {system: %s, label: …}", y.Label, y.Name)
		}
		seen[y.Label] = true
		if h := d.cat.host(s.Host); h != nil && y.Name != "" && !d.anyBad(path) && !h.runs(y.Name) {
			d.failf(path, "host %s does not run %s: want one of %s", h.Name, y.Name, strings.Join(h.Systems, ", "))
		}
		e := d.cat.system(y.Name)
		d.checkRealServer(s, e)
		if e == nil || e.Check == nil || d.anyBad(path) || !d.ok("nodes") || !y.takesPart(s.Nodes) {
			continue
		}
		if err := e.Check(y.Settings, s.SizeOf(e)); err != nil {
			d.failf(path, "%w", err)
		}
	}
	if whole := len(s.Matrix) == 0; whole && len(s.Cast()) == 0 && !d.anyBad("systems") && d.ok("nodes") {
		d.failf("systems", "no system runs with %d nodes: the nodes field of each system lists other cluster sizes", s.Nodes)
	}
}

// checkRealServer rejects settings that cannot be applied to a real server.
func (d *decoder) checkRealServer(s *Scenario, e *SystemEntry) {
	if e == nil || e.Host == "" {
		return
	}
	if h := d.cat.hostOf(s.Host, e); h != nil && h.RealTime && s.Time == Virtual && d.ok("time") {
		d.failf("time", "%s runs as real processes, which cannot use virtual time: set time: real", e.Name)
	}
	if s.Disk.Sync > 0 && d.ok("disk.sync") || s.Disk.Bandwidth > 0 && d.ok("disk.bandwidth") {
		d.failf("disk", "%s does its own disk I/O, whose speed cannot be set: remove sync and bandwidth", e.Name)
	}
	if s.Bandwidth > 0 && d.ok("bandwidth") {
		d.failf("bandwidth", "%s has its own network, whose bandwidth cannot be set: remove it, and inject the fault rate", e.Name)
	}
	if !s.Load.Forward && d.ok("load.forward") {
		d.failf("load.forward", "%s decides for itself whether to forward requests: remove it", e.Name)
	}
	if s.Batch != defaults().Batch && !d.anyBad("batch") {
		d.failf("batch", "%s has its own batch limits: remove it", e.Name)
	}
}

// anyBad reports whether there is an error at the path or within it.
func (d *decoder) anyBad(path string) bool {
	for p := range d.bad {
		if rest, ok := strings.CutPrefix(p, path); ok && (rest == "" || rest[0] == '.' || rest[0] == '[') {
			return true
		}
	}
	return false
}

func (d *decoder) checkLinks(s *Scenario) {
	if s.Links.Profile != "" || d.anyBad("links") || !d.ok("nodes") {
		return
	}
	if len(s.Links.RTT) != s.Nodes {
		d.failf("links", "a table of %d rows for %d nodes: want one row for each node", len(s.Links.RTT), s.Nodes)
		return
	}
	for i, row := range s.Links.RTT {
		path := fmt.Sprintf("links[%d]", i)
		if len(row) != s.Nodes {
			d.failf(path, "%d round-trip times for %d nodes: want one per node, with 0s for the node itself", len(row), s.Nodes)
		} else if row[i] != 0 {
			d.failf(fmt.Sprintf("%s[%d]", path, i), "%s from n%d to itself: want 0s", humanize.Span(row[i]), i+1)
		}
	}
}

func (d *decoder) checkLoad(s *Scenario) {
	l := &s.Load
	switch {
	case !d.ok("load.arrivals"):
	case l.Arrivals == Closed:
		d.checkClosed(l)
	default:
		d.checkOpen(s)
	}
	if d.ok("load.deadline", "load.abandon") && l.Abandon < l.Deadline {
		d.failf("load.abandon", "clients would time out after %s, before the deadline of %s: want at least the deadline", humanize.Span(l.Abandon), humanize.Span(l.Deadline))
	}
	if d.cat.Policy != nil && !d.checked && d.ok("load.policy", "nodes") && !s.lacksSystem() {
		if err := d.cat.Policy(l.Policy, slices.Min(d.clusterSizes(s))); err != nil {
			d.failf("load.policy", "%w", err)
		}
	}
	if d.cat.SharedPolicy != nil && d.ok("load.policy") && d.cat.usesExistingCluster(s) {
		if err := d.cat.SharedPolicy(l.Policy); err != nil {
			d.failf("load.policy", "%w", err)
		}
	}
}

func (d *decoder) checkClosed(l *Load) {
	if d.ok("load.sessions") && l.Sessions < 1 {
		d.failf("load.sessions", "a closed loop needs at least one session, such as sessions: 64")
	}
	if d.ok("load.rate") && (l.Rate != 0 || l.OfKnee != 0) {
		d.failf("load.rate", "a closed loop has no rate, because it runs as fast as the system responds: remove it, or set arrivals to poisson or constant")
	}
	if d.ok("load.max_in_flight") && l.MaxInFlight != 0 {
		d.failf("load.max_in_flight", "in a closed loop, load.sessions limits the operations in flight: remove it")
	}
}

func (d *decoder) checkOpen(s *Scenario) {
	l := &s.Load
	if d.ok("load.rate") && l.OfKnee == 0 && l.Rate <= 0 && !d.probesOnly(s) {
		d.failf("load.rate", "%v: want more than 0 operations per second", l.Rate)
	}
	if d.ok("load.sessions") && l.Sessions != 0 {
		d.failf("load.sessions", "%s arrivals open as many sessions as they need, up to max_in_flight: remove it, or set arrivals: closed", l.Arrivals)
	}
	left := l.ofKnee() && l.MaxInFlight == 0 // with a knee-relative rate, Scenario.For computes the default for each system later
	if d.ok("load.max_in_flight", "load.rate") && l.MaxInFlight < 1 && !left {
		d.failf("load.max_in_flight", "every operation would be dropped: want 1 or more, or remove it for the default, rate × abandon")
	}
}

func (d *decoder) checkStep(s *Scenario, path string, step *chaos.Step) {
	if d.ok("duration") && !d.anyBad(path) {
		for _, p := range step.Problems(s.Duration) {
			d.failf(join(path, p.Field), "%s", p.Text)
		}
	}
	d.checkHolderFaults(s, path, step)
	for i, f := range step.Stage {
		if at := fmt.Sprintf("%s.stage[%d]", path, i); f != nil && d.ok(at) && d.ok("host") {
			if err := d.checkSupported(s, f); err != nil {
				d.failf(at, "%w", err)
			}
		}
	}
	if at := join(path, "fault"); step.Fault != nil && d.ok(at) && d.ok("host") {
		switch err := d.checkSupported(s, step.Fault); {
		case err == nil || d.isToleranceStep(s, step.Fault):
		case d.cell && d.wasSet(at) && !faultexpr.SelectsByName(step.Fault.String()): // a matrix runs its other faults, but a wrong name is a mistake
			d.failUnsupported(at, err)
		case d.anySystemHasCaps(s, step.Fault) && !d.wasSet("nodes", "systems") && !d.checked: // otherwise the file is valid, and the fault is meant for other systems or sizes
			d.failf(at, "%w", err)
		default:
			d.failUnsupported(at, err)
		}
	}
}

// anySystemHasCaps reports whether some system of the scenario, on its host, has the capabilities that a
// fault needs. If none has, the fault itself is valid but not applicable.
func (d *decoder) anySystemHasCaps(s *Scenario, f chaos.Fault) bool {
	return slices.ContainsFunc(s.Cast(), func(y System) bool {
		e := d.cat.system(y.Name)
		on := d.cat.hostOf(s.Host, e)
		if e == nil || on == nil {
			return true
		}
		return chaos.Suffers(f, func(f chaos.Fault) error {
			return cmp.Or(on.unsupported(e.Caps, f), cpuRefusal(s, e, on, f.Needs()))
		}) == nil
	})
}

// isToleranceStep reports whether an unsupported step is one of several that explore how many nodes can
// be lost, at least one of which is possible. It is then not an error that this one needs a larger
// cluster.
func (d *decoder) isToleranceStep(s *Scenario, f chaos.Fault) bool {
	offers := func(h *HostEntry) bool { return h.offers(f) }
	return slices.ContainsFunc(d.hosts(s), offers) && chaos.CountsByLeader(f) && slices.ContainsFunc(s.Faults, func(other chaos.Step) bool {
		return other.Fault != nil && chaos.CountsByLeader(other.Fault) && d.checkSupported(s, other.Fault) == nil
	})
}

// hosts returns the hosts on which the scenario's systems run, or the scenario's host if there are no
// systems.
func (d *decoder) hosts(s *Scenario) (list []*HostEntry) {
	for _, y := range s.Cast() {
		if h := d.cat.hostOf(s.Host, d.cat.system(y.Name)); h != nil && !slices.Contains(list, h) {
			list = append(list, h)
		}
	}
	if h := d.cat.host(s.Host); h != nil && len(list) == 0 {
		list = append(list, h)
	}
	return list
}

// checkSupported returns an error if no system of the scenario supports a fault. If only some do not,
// the fault is not applicable to them, which is not an error.
func (d *decoder) checkSupported(s *Scenario, f chaos.Fault) error {
	hosts := d.hosts(s)
	if len(hosts) == 0 || s.lacksSystem() {
		return nil
	}
	if !slices.ContainsFunc(hosts, func(h *HostEntry) bool { return h.offers(f) }) {
		if why := hosts[0].refusal(f); why != nil {
			return fmt.Errorf("host %s does not support %s: %w", hosts[0].Name, f, why)
		}
		who := d.cat.hostAdvice(s, f)
		if why := hosts[0].Lacks; why != nil {
			who = why.Error()
		}
		return fmt.Errorf("host %s does not support %s, which %s needs: %s", hosts[0].Name, hosts[0].Caps.Lacks(f.Needs()), f, who)
	}
	if !d.ok("nodes") || d.anyBad("systems") || len(s.Cast()) == 0 {
		return nil
	}
	var why, who []string
	for _, y := range s.Cast() {
		e := d.cat.system(y.Name)
		on := d.cat.hostOf(s.Host, e)
		err := chaos.Suffers(f, func(f chaos.Fault) error {
			if err := cmp.Or(missingUpgrade(&y, e, f), cpuRefusal(s, e, on, f.Needs()&on.Caps)); err != nil {
				return err
			}
			switch selected := e.Runs != nil && e.Runs(y.Settings); {
			case on.Shared && selected: // the targets are pods, whose number is not known yet
				return on.unsupported(e.Caps, f)
			case y.OnlyProbed() && chaos.TargetsLeader(f):
				return errors.New("a URL has no leader: name the target in the command")
			case on.Shared && y.Settings["endpoints"] != "" && f.Needs()&chaos.CanReplace != 0:
				return errors.New("the pods behind the endpoints are unknown: add --selector")
			}
			return d.checkSystemSupports(e, on, y.Settings, s.SizeOf(e), f)
		})
		if err == nil {
			return nil
		}
		why = append(why, err.Error())
		who = append(who, y.Label+": "+err.Error())
	}
	if len(slices.Compact(slices.Clone(why))) == 1 {
		return fmt.Errorf("no system in this scenario supports %s: %s", f, why[0])
	}
	return fmt.Errorf("no system in this scenario supports %s: %s", f, strings.Join(who, "; "))
}

// checkSystemSupports returns an error if a system with this many nodes does not support a fault, which
// must be neither a sequence nor a choice.
func (d *decoder) checkSystemSupports(e *SystemEntry, on *HostEntry, settings map[string]string, nodes int, f chaos.Fault) error {
	if err := checkTargets(e, on, settings, nodes, f); err != nil {
		return err
	}
	if point := chaos.PointOf(f); point != "" && !slices.Contains(e.Points, point) {
		return d.noPoint(point)
	}
	ownFiles := e.Declaration != nil && e.Declaration.OwnFiles
	if err := cmp.Or(chaos.OwnFilesRefusal(ownFiles, f.Needs()), on.unsupported(e.Caps, f)); err != nil {
		return err
	}
	for _, name := range chaos.ProcessesOf(f) {
		if !slices.Contains(e.Processes, name) {
			return suggest.Unknown("process", name, e.Processes)
		}
	}
	return nil
}

// noPoint returns the error for a missing failpoint, and names the systems that have it.
func (d *decoder) noPoint(point string) error {
	who := "no system has it"
	switch names := d.cat.systemsAt(point); len(names) {
	case 0:
	case 1:
		who = names[0] + " has it"
	default:
		who = strings.Join(names, ", ") + " have it"
	}
	return fmt.Errorf("it has no failpoint %s: %s", point, who)
}
