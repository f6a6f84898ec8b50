package assembly

import (
	"slices"

	"nines/adapters/server/route"
	"nines/bench"
	"nines/bench/run/setup"
	"nines/results"
)

// OutlineOf is like [setup.Trial.Outline], and also describes the system and the workload. It leaves them out if they
// cannot be prepared, which the trial will report.
func OutlineOf(p Trial) setup.Outline {
	o := p.Outline()
	x, err := prepare(p)
	if err != nil || x.Host().Simulated { // each control has its own workload
		return o
	}
	workload := setup.WorkloadOf(p.Scenario.Workload.Name)
	f := &o.Facts
	f.Adapter = x.Adapter.Name
	f.Host = x.Host().Name
	f.Virtual = x.Virtual()
	f.CPUModel = x.CPUModel()
	f.Guarantees = x.guarantees()
	f.Nodes = x.Nodes
	f.Shards = x.Shards()
	f.Route, f.Application = x.route(), x.applicationFacts()
	f.Object = workload.Object
	f.Txns = workload.Txns()
	if p.Scenario.Load.None() { // the probes are the workload
		return o
	}
	readsInTxns := f.Txns && f.Object != bench.Counters
	writesInTxns := f.Txns && f.Object != bench.Ranges
	plainRegisters := (f.Object == bench.Registers || f.Object == bench.Watches) && !slices.Contains(workload.Kinds(0), bench.CAS) // others read before they swap
	o.NoReads = readsInTxns || f.Object == bench.Election || plainRegisters && p.Scenario.Workload.Reads == 0
	o.NoWrites = writesInTxns || plainRegisters && p.Scenario.Workload.Reads == 1
	return o
}

// route returns how the workload's clients reach the service, or "" if they address the nodes.
func (x *Spec) route() string {
	if r := x.Settings["route"]; r != "" && r != string(route.Nodes) {
		return r
	}
	if x.Scenario.Application != nil {
		return results.ApplicationRoute
	}
	return ""
}
