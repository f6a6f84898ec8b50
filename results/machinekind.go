package results

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/internal/humanize"
)

// A MachineKind is a kind of machine, with the number of trials that ran on it. The trials whose results are pooled can
// have several, as after slices were merged.
type MachineKind struct {
	Machine // the first of its kind
	Trials  int
}

// MachineKinds returns the kinds of machine that ran the trials in real time. Results in virtual time and imported
// histories do not depend on the machine. A trial that does not record its machine is left out.
func MachineKinds(trials []*Facts) (kinds []MachineKind) {
	index := map[string]int{}
	for _, f := range trials {
		if f.Virtual || KindOf(f).IsImported() || f.Machine == (Machine{}) {
			continue
		}
		name := f.Machine.Kind()
		if _, seen := index[name]; !seen {
			index[name] = len(kinds)
			kinds = append(kinds, MachineKind{Machine: f.Machine})
		}
		if PartNumber(f) == 1 || kinds[index[name]].Trials == 0 {
			kinds[index[name]].Trials++
		}
	}
	return kinds
}

// UnequalMachines describes the kinds of machine by the traits in which they differ, as in "4 trials with 2 cores; 2 trials
// with 8 cores". It returns "" unless there are several.
func UnequalMachines(trials []*Facts) string {
	kinds := MachineKinds(trials)
	if len(kinds) < 2 {
		return ""
	}
	var parts []string
	for _, kind := range kinds {
		var own []string
		for i, trait := range kind.Traits() {
			if slices.ContainsFunc(kinds, func(other MachineKind) bool { return other.Traits()[i] != trait }) {
				own = append(own, cmp.Or(trait, "unknown"))
			}
		}
		parts = append(parts, humanize.Count(kind.Trials, "trial")+" with "+strings.Join(own, ", "))
	}
	return strings.Join(parts, "; ")
}

// MachineWarnings returns a line for each difference between the machines of one run: their kinds, and the versions of the
// servers that were installed on them.
func MachineWarnings(trials []*Facts) (lines []string) {
	if kinds := UnequalMachines(trials); kinds != "" {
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
