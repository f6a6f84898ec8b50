package setup

import (
	"cmp"
	"maps"
	"slices"

	"nines/adapters/replica"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/results"
)

// Facts returns the facts that are known before the trial runs.
func (x *Spec) Facts() results.Facts {
	s := x.Scenario
	f := results.Facts{
		Kind: results.RunKind, Trial: x.Name, System: x.Label, Adapter: x.system.Name, Settings: x.Settings, Guarantees: x.WithDeclared(x.Ready.Guarantees),
		Variant: x.Variant, Repeat: x.Repeat, Seed: x.Seed, Host: Host, Virtual: x.Virtual(), Engine: x.engine(), Nodes: x.Nodes,
		Duration: s.Duration, Warmup: s.Warmup, Deadline: s.Load.Deadline, Abandon: s.Load.Abandon,
		Arrivals: string(s.Load.Arrivals), Rate: s.Load.Rate, Knee: s.Load.KneeOf(x.System), Workload: x.Workload.Name(), CAS: x.Workload.CAS(),
		Object: x.Workload.Object(), Lease: s.Workload.Lease, Txns: x.Workload.Txns(), SLOTarget: s.SLO.Target, SLOBin: s.SLO.Bin,
	}
	f.Scenario = &results.Scenario{Changed: s.Changed(CommonCatalog()), DiskKind: string(s.Disk.Kind), DiskSync: s.Disk.Sync}
	f.CPUModel = x.CPUModel()
	f.Conflicts = x.Scenario.Workload.Conflicts
	f.CPULimit = s.CPU.Limit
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
	f.AttemptTimeout = x.retry().Timeout
	f.Once = f.Once || HasMessages(s)
	if f.Probing = s.Load.None(); f.Probing { // probes arrive at a constant rate
		f.Arrivals = string(scenario.Constant)
	}
	f.Expected, f.Tolerance, f.NonDefault = x.expected(), x.tolerance(), x.nonDefault()
	x.timing(&f)
	if x.Ready.Departures != nil {
		f.Departures = x.Ready.Departures(replica.Timing(s.Timing), batchOf(s))
	}
	f.Notes = maps.Clone(x.Notes)
	if s.Transport == results.TCPTransport || x.system.Service { // a service has a network of streams
		f.Transport = results.TCPTransport
	}
	f.Shards = x.Shards()
	f.Placement = x.placement(&f)
	f.Implementation = x.implementation()
	f.Reported = s.ReportedOf(x.System)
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

// WithDeclared returns a system's guarantees, given the scenario's faults and declarations.
func (x *Spec) WithDeclared(g results.Guarantees) results.Guarantees {
	if x.Ready.OfPower && !x.NeedsAny(chaos.CanKill) {
		g.Forgets = ""
	}
	g.Design.Synchronous = x.Ready.Synchronous
	g.Design.Quorum = cmp.Or(g.Design.Quorum, x.toleratedQuorum())
	declared := results.Declared(x.System.Guarantees)
	// A system file's "eventual" is what every built-in server guarantees. Only a scenario's also demands
	// the repair of damaged files.
	if g.Declared.Convergence == "none" {
		declared.Convergence = cmp.Or(declared.Convergence, "none")
	}
	return g.With(declared)
}

// nonDefault returns the sorted names of the settings that differ from the system's defaults.
func (x *Spec) nonDefault() (names []string) {
	defaults := WithDefaults(x.system.Settings, nil)
	for _, name := range slices.Sorted(maps.Keys(x.System.Settings)) {
		if x.System.Settings[name] != defaults[name] {
			names = append(names, name)
		}
	}
	return names
}
