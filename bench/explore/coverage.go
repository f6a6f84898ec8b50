package explore

import (
	"slices"
	"strconv"
	"time"

	"nines/analysis"
	"nines/bench"
)

// Coverage counts what trials exercised.
type Coverage struct {
	Trials       int           `json:"trials"`
	NotRun       int           `json:"not_run"`      // further trials whose cluster did not start
	Inconclusive int           `json:"inconclusive"` // trials with a check that reached no verdict
	Liveness     int           `json:"liveness"`     // trials that could have shown a lack of progress
	Time         time.Duration `json:"time_ns"`      // the sum of the measured periods
	Requests     int           `json:"requests"`     // successful ones

	Faults    map[string]int `json:"faults"`    // injections that took effect, by kind
	Nodes     map[string]int `json:"nodes"`     // trials, by cluster size
	Workloads map[string]int `json:"workloads"` // trials, by workload
	Events    map[string]int `json:"events"`    // such as elections, by the kind of event
	// Unserved counts, by workload, the trials in which the probes were served and no request of the workload was.
	Unserved map[string]int `json:"unserved,omitempty"`
	// NotApplicable counts, by kind, the injections that the system does not support or that cannot affect it.
	NotApplicable map[string]int `json:"not_applicable,omitempty"`

	Snapshots SnapshotCoverage `json:"snapshots"`
}

func coverageOf(in *analysis.Input) Coverage {
	c := Coverage{
		Trials: 1, Time: in.Facts.Duration, Faults: make(map[string]int), Events: make(map[string]int),
		Nodes: map[string]int{strconv.Itoa(len(in.Facts.Nodes)): 1}, Workloads: map[string]int{in.Facts.Workload: 1},
		Snapshots: snapshotCoverageOf(in.Events), NotApplicable: notApplicable(in.Faults),
	}
	for i := range in.Faults {
		if f := in.Faults[i]; f.Evidence != "" && !f.Unnoticed {
			if len(f.Operations) > 0 && f.Operations[0].Triggered == nil {
				f.Fault = withoutTrigger(f.Fault)
			}
			for _, kind := range slices.DeleteFunc(kindsOf(&f), bench.AddsRequests) {
				c.Faults[kind]++
			}
		}
	}
	led := in.Facts.Guarantees.Led() || len(in.Facts.Shards) > 0 && !in.Facts.Guarantees.Leaderless
	for _, e := range in.Events {
		if e.At >= 0 && (e.Kind != bench.EventLeader || led) { // without a single leader, every node reports itself
			c.Events[string(e.Kind)]++
		}
	}
	var workloadSent, workloadServed, probesServed int
	for i := range in.Samples {
		s := &in.Samples[i]
		if s.Class == bench.Main {
			workloadSent++
		}
		if s.Outcome != bench.OK {
			continue
		}
		c.Requests++
		switch s.Class {
		case bench.Main:
			workloadServed++
		case bench.Probe:
			probesServed++
		}
	}
	if workloadSent >= enoughWrites && workloadServed == 0 && probesServed >= enoughWrites {
		c.Unserved = map[string]int{in.Facts.Workload: 1}
	}
	return c
}

// notApplicable leaves out the faults of several kinds, because any one of those may be the reason.
func notApplicable(faults []bench.Interval) map[string]int {
	counts := make(map[string]int)
	for i := range faults {
		f := &faults[i]
		if f.NA == "" && !f.Unnoticed {
			continue
		}
		if kinds := kindsOf(f); len(kinds) == 1 {
			counts[kinds[0]]++
		}
	}
	return counts
}

// unserved returns the workloads that the system did not serve in most of their trials. Checks of consistency pass
// without any successful request, so they say nothing about those.
func (c *Coverage) unserved() (names []string) {
	for name, trials := range c.Unserved {
		if 2*trials > c.Workloads[name] {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func (c *Coverage) add(o Coverage) {
	c.Trials, c.NotRun, c.Inconclusive, c.Liveness = c.Trials+o.Trials, c.NotRun+o.NotRun, c.Inconclusive+o.Inconclusive, c.Liveness+o.Liveness
	c.Time, c.Requests = c.Time+o.Time, c.Requests+o.Requests
	addCounts(&c.Faults, o.Faults)
	addCounts(&c.Nodes, o.Nodes)
	addCounts(&c.Workloads, o.Workloads)
	addCounts(&c.Events, o.Events)
	addCounts(&c.Unserved, o.Unserved)
	addCounts(&c.NotApplicable, o.NotApplicable)
	c.Snapshots.add(o.Snapshots)
}

func addCounts(to *map[string]int, counts map[string]int) {
	if *to == nil {
		*to = make(map[string]int)
	}
	for name, n := range counts {
		(*to)[name] += n
	}
}

// OmitUnserved takes the workloads that an adapter did not serve out of the coverage, and returns them. An adapter
// cannot declare which commands it implements, so it only has to serve some workload.
func (s *Space) OmitUnserved(c *Coverage) (names []string) {
	names = c.unserved()
	if s.traits.Service || len(names) == len(c.Workloads) {
		return nil
	}
	for _, name := range names {
		delete(c.Workloads, name)
		delete(c.Unserved, name)
	}
	return names
}
