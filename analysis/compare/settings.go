package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/internal/humanize"
	"nines/results"
)

// settingDifferences describes the settings in which two trials differ, because these may explain a
// difference in their results.
func settingDifferences(a, b *Trial) []string {
	x, y := recordedSettings(a), recordedSettings(b)
	if a.Settings != nil && b.Settings != nil {
		x, y = scenarioSettings(a), scenarioSettings(b)
	}
	if f, g := &a.Summary.Facts, &b.Summary.Facts; f.Adapter == g.Adapter {
		x, y = append(x, systemSettings(f)...), append(y, systemSettings(g)...)
	} else if f.System == g.System {
		x, y = append(x, setting{"system", []string{f.Adapter}}), append(y, setting{"system", []string{g.Adapter}})
	}
	var out []string
	for _, name := range names(x, y) {
		if v, w := x.lookup(name), y.lookup(name); !slices.Equal(v, w) {
			out = append(out, fmt.Sprintf("Different %s: %s in A, %s in B", name, describeExtra(v, w), describeExtra(w, v)))
		}
	}
	return out
}

// describeExtra lists the first few values of a setting that the other trial does not have.
func describeExtra(values, others []string) string {
	const most, emptyList = 3, "[]"
	var out []string
	for _, v := range values {
		if !slices.Contains(others, v) && v != emptyList {
			out = append(out, v)
		}
	}
	switch {
	case len(out) == 0 && len(values) > 0 && values[0] != emptyList:
		return fmt.Sprintf("only the %d common ones", len(values))
	case len(out) == 0:
		return "none"
	}
	return humanize.Some(out, most)
}

// A setting has one value or, if it is a list, one value per item.
type setting struct {
	name   string
	values []string
}

type settingList []setting

func (l settingList) lookup(name string) []string {
	for _, s := range l {
		if s.name == name {
			return s.values
		}
	}
	return nil
}

// names returns the names of the settings in either list, without duplicates.
func names(x, y settingList) (out []string) {
	for _, s := range slices.Concat(x, y) {
		if !slices.Contains(out, s.name) {
			out = append(out, s.name)
		}
	}
	return out
}

// ignoredFields are the scenario fields that do not describe the conditions of a single trial.
var ignoredFields = []string{"name", "description", "systems", "repeat", "seed", "thresholds", "matrix"}

// scenarioSettings returns the trial's effective scenario fields, with list items grouped.
func scenarioSettings(t *Trial) (out settingList) {
	for _, v := range t.Settings {
		name, _, item := strings.Cut(v.Name, "[")
		last := len(out) - 1
		switch {
		case slices.Contains(ignoredFields, name):
		case item && last >= 0 && out[last].name == name:
			out[last].values = append(out[last].values, v.Value)
		default:
			out = append(out, setting{name, []string{v.Value}})
		}
	}
	return out
}

// systemSettings returns the settings of the system under test.
func systemSettings(f *results.Facts) (out settingList) {
	for _, name := range slices.Sorted(maps.Keys(f.Settings)) {
		if f.Settings[name] != "" { // an empty setting may be absent from older trials
			out = append(out, setting{f.Adapter + "." + name, []string{f.Settings[name]}})
		}
	}
	return out
}

// recordedSettings returns the settings in the trial's own facts. They are used if there is no scenario,
// as for a history that was recorded elsewhere.
func recordedSettings(t *Trial) settingList {
	f := &t.Summary.Facts
	clock := "real"
	if f.Virtual {
		clock = "virtual"
	}
	out := settingList{{"faults", faultsOf(t)}}
	for _, s := range []struct{ name, value string }{
		{"clocks", clock},
		{"hosts", f.Host},
		{"numbers of nodes", fmt.Sprint(len(f.Nodes))},
		{"workloads", f.Workload},
		{"arrivals", f.Arrivals},
		{"rates", rate(f)},
		{"durations", f.Duration.String()},
		{"deadlines", f.Deadline.String()},
		{"client timeouts", f.Abandon.String()},
		{"probe periods", f.Probe.String()},
	} {
		out = append(out, setting{s.name, []string{s.value}})
	}
	return out
}

// rate describes the offered load.
func rate(f *results.Facts) string {
	if f.Profile != nil {
		return f.Profile.String()
	}
	return fmt.Sprintf("%v op/s", f.Rate)
}

// faultsOf returns the distinct faults that were injected in the trial.
func faultsOf(t *Trial) (out []string) {
	for _, e := range t.Summary.Episodes {
		if e.NA == "" && !slices.Contains(out, e.Fault) {
			out = append(out, e.Fault)
		}
	}
	return out
}

// environmentDifferences describes how the machines and the nines binaries of two runs differ.
func environmentDifferences(a, b *results.Manifest) []string {
	var out []string
	differ := func(what, x, y string) {
		if x != y {
			out = append(out, fmt.Sprintf("Different %s: %s in A; %s in B", what, x, y))
		}
	}
	machine := func(m *results.Manifest) string {
		var kernel strings.Builder
		kernel.WriteString(m.Machine.Kernel)
		for _, k := range m.Kernels {
			kernel.WriteString(", then " + k.Release)
		}
		return fmt.Sprintf("%s with %d cores, %s, %s", m.Machine.CPU, m.Machine.Cores, kernel.String(), m.Machine.Filesystem)
	}
	program := func(m *results.Manifest) string {
		v := m.Versions
		return strings.TrimSpace(fmt.Sprintf("nines %s %.12s, %s", v.Nines, v.Revision, v.Go))
	}
	differ("machines", machine(a), machine(b))
	differ("binaries", program(a), program(b))
	return out
}
