package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"nines/internal/humanize"
	"nines/results"
)

// A difference is a setting with its values on two sides.
type difference struct {
	name string
	a, b []string
}

func differences(x, y settingList) (out []difference) {
	for _, s := range slices.Concat(x, y) {
		d := difference{s.name, x.lookup(s.name), y.lookup(s.name)}
		if !slices.Equal(d.a, d.b) && !slices.ContainsFunc(out, func(o difference) bool { return o.name == d.name }) {
			out = append(out, d)
		}
	}
	return out
}

// settingDifferences returns the settings in which two trials differ, because these may explain a
// difference in their results.
func settingDifferences(a, b *Trial) []difference {
	x, y := conditions(a, b), conditions(b, a)
	if f, g := &a.Summary.Facts, &b.Summary.Facts; f.Adapter == g.Adapter {
		x, y = append(x, systemSettings(f)...), append(y, systemSettings(g)...)
	} else if f.System == g.System {
		x, y = append(x, setting{"system", []string{f.Adapter}}), append(y, setting{"system", []string{g.Adapter}})
	}
	return differences(x, y)
}

// conditions returns what a trial ran under, in the terms that another trial has too.
func conditions(t, other *Trial) settingList {
	if t.Settings == nil || other.Settings == nil {
		return recordedSettings(t)
	}
	return scenarioSettings(t)
}

// describe adds a difference to c.Differences, and returns it as a note with the given separator.
func (c *Comparison) describe(d difference, separator string) string {
	row := [3]string{d.name, describeExtra(d.a, d.b), describeExtra(d.b, d.a)}
	if !slices.Contains(c.Differences, row) {
		c.Differences = append(c.Differences, row)
	}
	return fmt.Sprintf("Different %s: %s in A%s %s in B", row[0], row[1], separator, row[2])
}

const emptyList = "[]"

// describeExtra lists the first few values of a setting that the other trial does not have.
func describeExtra(values, others []string) string {
	const most = 3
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

// ignoredFields are the scenario fields that do not describe the conditions of a single trial.
var ignoredFields = []string{"name", "description", "family", "systems", "repeat", "seed", "thresholds", "matrix"}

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
		{"time", clock},
		{"host", f.Host},
		{"nodes", fmt.Sprint(len(f.Nodes))},
		{"workload.name", f.Workload},
		{"load.arrivals", f.Arrivals},
		{"load.rate", rate(f)},
		{"duration", f.Duration.Round(100 * time.Millisecond).String()},
		{"load.deadline", f.Deadline.String()},
		{"load.abandon", f.Abandon.String()},
		{"probe period", f.Probe.String()},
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

// environmentDifferences returns how the machines and the nines binaries of two runs differ.
func environmentDifferences(a, b *results.Manifest) []difference {
	machine := func(m *results.Manifest) string {
		var kernel strings.Builder
		kernel.WriteString(m.Machine.Kernel)
		for _, k := range m.Kernels {
			kernel.WriteString(", then " + k.Release)
		}
		return fmt.Sprintf("%s with %d cores, %s, %s", m.Machine.CPU, m.Machine.Cores, kernel.String(), m.Machine.Filesystem)
	}
	of := func(m *results.Manifest) settingList {
		v := m.Versions
		binary := strings.TrimSpace(fmt.Sprintf("nines %s %.12s, %s", v.Nines, v.Revision, v.Go))
		return settingList{{"machines", []string{machine(m)}}, {"binaries", []string{binary}}}
	}
	return differences(of(a), of(b))
}
