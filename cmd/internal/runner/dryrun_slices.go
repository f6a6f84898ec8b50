package runner

import (
	"fmt"
	"io"
	"slices"
	"time"

	"nines/cmd/internal/console"
	"nines/internal/humanize"
	"nines/results"
)

// A drySplit says how long the slices of a run would take. Its zero value says nothing.
type drySplit struct {
	Slice    results.Slice `json:"slice,omitzero"`
	Slices   []drySlice    `json:"slices,omitempty"`   // with --slice
	Machines []dryMachines `json:"machines,omitempty"` // without it, for a long run
	whole    console.Estimate
	groups   int
	whyEmpty string
}

type drySlice struct {
	Slice    results.Slice `json:"slice"`
	Trials   int           `json:"trials"`
	Searches int           `json:"saturation_searches,omitempty"` // each chooses further trials as it goes
	console.Estimate
}

type dryMachines struct {
	Count            int `json:"count"`
	console.Estimate     // of the longest slice
}

// longRun is the duration from which a dry run suggests several machines.
const longRun = 10 * time.Minute

// A Division is work that slices can divide, for the estimates of a dry run.
type Division struct {
	Slice    results.Slice // of --slice
	Groups   int           // the most slices that have any work
	WhyEmpty string        // a sentence about any further slices
	// Among returns the runs of each of count slices.
	Among func(count int) [][]Pending
}

// Describing returns the options with which a dry run says how long several machines would take.
func (f Options) Describing(v Division) Options {
	f.split = v.estimate()
	return f
}

// newDrySplit takes the whole plans, and the slice of --slice.
func newDrySplit(plans []Plan, slice results.Slice, jobs Jobs) drySplit {
	unsliceable := func(p Plan) bool { return CheckSliceable(p.Scenario) != nil }
	if slices.ContainsFunc(plans, unsliceable) {
		return drySplit{}
	}
	groups, weights := groupsOf(plans)
	among := func(count int) [][]Pending {
		runs := make([][]Pending, count) // by slice and plan
		for i, index := range results.AssignSlices(weights, count) {
			if runs[index-1] == nil {
				runs[index-1] = slices.Repeat([]Pending{{Jobs: jobs}}, len(plans))
			}
			r := &runs[index-1][groups[i].plan]
			r.Trials = append(r.Trials, groups[i].trials...)
		}
		return runs
	}
	return Division{Slice: slice, Groups: len(groups), WhyEmpty: whyEmpty, Among: among}.estimate()
}

func (v Division) estimate() drySplit {
	d := drySplit{Slice: v.Slice, whole: longest(v.estimateSlices(1)), groups: v.Groups, whyEmpty: v.WhyEmpty}
	if !v.Slice.IsZero() {
		d.Slices = v.estimateSlices(v.Slice.Count)
		return d
	}
	if d.whole.Usual < longRun {
		return drySplit{}
	}
	for _, count := range []int{2, 4, 8, 16} {
		if count = min(count, v.Groups); count > 1 {
			d.Machines = append(d.Machines, dryMachines{count, longest(v.estimateSlices(count))})
		}
	}
	d.Machines = slices.CompactFunc(d.Machines, func(a, b dryMachines) bool { return a.Estimate == b.Estimate })
	return d
}

// estimateSlices assumes machines like this one.
func (v Division) estimateSlices(count int) []drySlice {
	all := make([]drySlice, count)
	for i, runs := range v.Among(count) {
		all[i] = drySlice{Slice: results.Slice{Index: i + 1, Count: count}, Estimate: Estimate(runs...)}
		for _, r := range runs {
			if r.Search != nil {
				all[i].Searches++
			} else {
				all[i].Trials += len(r.Trials)
			}
		}
	}
	return all
}

func longest(all []drySlice) (d console.Estimate) {
	for _, s := range all {
		d = console.Estimate{Least: max(d.Least, s.Least), Usual: max(d.Usual, s.Usual), Most: max(d.Most, s.Most)}
	}
	return d
}

func (d *drySplit) print(w io.Writer) {
	if d.Machines != nil {
		fmt.Fprintln(w)
	}
	for _, m := range d.Machines {
		fmt.Fprintf(w, "With --slice on %d machines: %s.\n", m.Count, m.Estimate)
	}
	if d.Slices == nil {
		return
	}
	fmt.Fprintf(w, "\nOn %s: %s, instead of %s on one.\n", humanize.Count(len(d.Slices), "machine"), longest(d.Slices), d.whole)
	for _, s := range d.Slices[:min(d.groups, len(d.Slices))] {
		mark := ""
		if s.Slice == d.Slice {
			mark = " (this one)"
		}
		work := humanize.Count(s.Trials, "trial")
		if s.Searches > 0 {
			work += " and the maximum throughput of " + humanize.Count(s.Searches, "system")
		}
		fmt.Fprintf(w, "  Slice %s: %s, %s%s\n", s.Slice, work, s.Estimate, mark)
	}
	if d.groups < len(d.Slices) {
		fmt.Fprintf(w, "  The other slices are empty. %s\n", d.whyEmpty)
	}
}

const whyEmpty = "There are more slices than trials, or than groups of systems that are compared by speed and so share a machine."
