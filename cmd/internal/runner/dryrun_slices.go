package runner

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"nines/cmd/internal/console"
	"nines/internal/base/humanize"
	"nines/internal/base/slicing"
	"nines/internal/run/assembly"
)

// A drySplit says how long the slices of a run would take. Its zero value says nothing.
type drySplit struct {
	Slice    slicing.Slice `json:"slice,omitzero"`
	Slices   []drySlice    `json:"slices,omitempty"`   // with --slice
	Machines []dryMachines `json:"machines,omitempty"` // without it, for a long run
	whole    time.Duration
	groups   int
}

type drySlice struct {
	Slice    slicing.Slice `json:"slice"`
	Trials   int           `json:"trials"`
	Estimate time.Duration `json:"estimate_ns"`
}

type dryMachines struct {
	Count    int           `json:"count"`
	Estimate time.Duration `json:"estimate_ns"` // of the longest slice
}

// longRun is the duration from which a dry run suggests several machines.
const longRun = 10 * time.Minute

// newDrySplit takes the whole plans, and the slice of --slice.
func newDrySplit(plans []Plan, slice slicing.Slice, jobs Jobs) drySplit {
	d := drySplit{Slice: slice}
	for _, r := range PendingOf(plans...) {
		r.Jobs = jobs
		d.whole += Duration(r)
	}
	unsliceable := func(p Plan) bool { return CheckSliceable(p.Scenario) != nil }
	if slice.IsZero() && (d.whole < longRun || slices.ContainsFunc(plans, unsliceable)) {
		return drySplit{}
	}
	groups, weights := groupsOf(plans)
	d.groups = len(groups)
	if !slice.IsZero() {
		d.Slices = estimateSlices(groups, weights, slice.Count, jobs)
		return d
	}
	for _, count := range []int{2, 4, 8, 16} {
		if count = min(count, len(groups)); count > 1 {
			d.Machines = append(d.Machines, dryMachines{count, longest(estimateSlices(groups, weights, count, jobs))})
		}
	}
	d.Machines = slices.Compact(d.Machines)
	return d
}

// estimateSlices assumes machines like this one.
func estimateSlices(groups []trialGroup, weights []time.Duration, count int, jobs Jobs) []drySlice {
	trials := make([]map[int][]assembly.Trial, count) // by slice and plan
	for i, index := range slicing.Assign(weights, count) {
		if trials[index-1] == nil {
			trials[index-1] = map[int][]assembly.Trial{}
		}
		trials[index-1][groups[i].plan] = append(trials[index-1][groups[i].plan], groups[i].trials...)
	}
	all := make([]drySlice, count)
	for i := range all {
		all[i].Slice = slicing.Slice{Index: i + 1, Count: count}
		for _, ofPlan := range trials[i] {
			all[i].Trials += len(ofPlan)
			all[i].Estimate += Duration(Pending{Trials: ofPlan, Jobs: jobs})
		}
	}
	return all
}

func longest(all []drySlice) (d time.Duration) {
	for _, s := range all {
		d = max(d, s.Estimate)
	}
	return d
}

func (d *drySplit) print(w io.Writer) {
	if d.Machines != nil {
		var counts, times []string
		for _, m := range d.Machines {
			counts = append(counts, strconv.Itoa(m.Count))
			times = append(times, console.Estimate(m.Estimate))
		}
		fmt.Fprintf(w, "\nWith --slice on %s machines: about %s.\n", humanize.Either(counts), humanize.Either(times))
	}
	if d.Slices == nil {
		return
	}
	fmt.Fprintf(w, "\nOn %s: about %s, instead of %s on one.\n", humanize.Count(len(d.Slices), "machine"), console.Estimate(longest(d.Slices)), console.Estimate(d.whole))
	for _, s := range d.Slices[:min(d.groups, len(d.Slices))] {
		mark := ""
		if s.Slice == d.Slice {
			mark = " (this one)"
		}
		fmt.Fprintf(w, "  Slice %s: %s, about %s%s\n", s.Slice, humanize.Count(s.Trials, "trial"), console.Estimate(s.Estimate), mark)
	}
	if d.groups < len(d.Slices) {
		fmt.Fprintf(w, "  The other slices are empty. %s\n", whyEmpty)
	}
}

const whyEmpty = "There are more slices than trials, or than groups of systems that are compared by speed and so share a machine."
