// Package machinekind finds the differences between the machines of trials whose results are pooled, as they are after
// slices were merged.
package machinekind

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/internal/base/humanize"
	"nines/internal/base/recordvalues"
	"nines/internal/measurement/trialkind"
	"nines/internal/measurement/trialpart"
	"nines/results"
)

// A Kind is a kind of machine, with the number of trials that ran on it.
type Kind struct {
	recordvalues.Machine // the first of its kind
	Trials               int
}

// Of returns the kinds of machine that ran the trials in real time. Results in virtual time and imported
// histories do not depend on the machine. A trial that does not record its machine is left out.
func Of(trials []*results.Facts) (kinds []Kind) {
	index := map[string]int{}
	for _, f := range trials {
		if f.Virtual || trialkind.Of(f).IsImported() || f.Machine == (recordvalues.Machine{}) {
			continue
		}
		name := f.Machine.Kind()
		if _, seen := index[name]; !seen {
			index[name] = len(kinds)
			kinds = append(kinds, Kind{Machine: f.Machine})
		}
		if trialpart.Number(f) == 1 || kinds[index[name]].Trials == 0 {
			kinds[index[name]].Trials++
		}
	}
	return kinds
}

// Unequal describes the kinds of machine by the traits in which they differ, as in "4 trials with 2 cores; 2 trials
// with 8 cores". It returns "" unless there are several.
func Unequal(trials []*results.Facts) string {
	kinds := Of(trials)
	if len(kinds) < 2 {
		return ""
	}
	var parts []string
	for _, kind := range kinds {
		var own []string
		for i, trait := range kind.Traits() {
			if slices.ContainsFunc(kinds, func(other Kind) bool { return other.Traits()[i] != trait }) {
				own = append(own, cmp.Or(trait, "unknown"))
			}
		}
		parts = append(parts, humanize.Count(kind.Trials, "trial")+" with "+strings.Join(own, ", "))
	}
	return strings.Join(parts, "; ")
}

// Warnings returns a line for each difference between the machines of one run: their kinds, and the versions of the
// servers that were installed on them.
func Warnings(trials []*results.Facts) (lines []string) {
	if kinds := Unequal(trials); kinds != "" {
		lines = append(lines, "latency, throughput and cost come from unequal machines: "+kinds)
	}
	var systems []string
	versions := map[string][]string{}
	for _, f := range trials {
		version := f.Settings["version"]
		if version == "" || slices.Contains(versions[f.System], version) {
			continue
		}
		if versions[f.System] = append(versions[f.System], version); len(versions[f.System]) == 2 {
			systems = append(systems, f.System)
		}
	}
	for _, system := range systems {
		lines = append(lines, fmt.Sprintf("the results of %s pool its versions %s", system, humanize.All(versions[system])))
	}
	return lines
}
