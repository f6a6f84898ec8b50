package section

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"nines/analysis/compare"
	"nines/internal/humanize"
	"nines/results"
)

// A Fact is a name with a value, such as the CPU of the machine.
type Fact struct{ Name, Value string }

type facts []Fact

func (f *facts) add(name, value string) {
	if value = strings.TrimSpace(value); value != "" {
		*f = append(*f, Fact{name, value})
	}
}

// Timestamp is how reports show a time of day.
const Timestamp = "2006-01-02 15:04:05 UTC"

// Machine describes the hardware and the operating system.
func Machine(m results.Machine) []Fact {
	var all facts
	all.add("machine", m.Host)
	all.add("operating system", m.OS+" "+m.Arch+" "+m.Kernel)
	all.add("CPU", m.CPU)
	if m.Cores > 0 {
		all.add("cores", fmt.Sprintf("%d, GOMAXPROCS %d", m.Cores, m.GoMaxProcs))
	}
	if m.Memory > 0 {
		all.add("memory", fmt.Sprintf("%.1f GiB", float64(m.Memory)/(1<<30)))
	}
	all.add("file system of the results", m.Filesystem)
	return all
}

// Version names a build of nines.
func Version(v results.Versions) string {
	s := v.Nines
	if v.Revision != "" {
		s += ", revision " + v.Revision
	}
	if v.Modified {
		s += " with uncommitted changes"
	}
	return s
}

// Environment describes when and where the run was made, or each of several.
func (r *Report) Environment() (all []Fact) {
	if r.Runs == nil {
		return environment(r.Manifest)
	}
	for _, run := range r.Runs {
		own := environment(run.Manifest)
		own.add("command", run.Manifest.CommandLine())
		for _, f := range own {
			all = append(all, Fact{run.Name + ": " + f.Name, f.Value})
		}
	}
	return all
}

func environment(m results.Manifest) facts {
	all := facts{{"seed", fmt.Sprint(m.Seed)}}
	if !m.Started.IsZero() {
		all.add("started", m.Started.UTC().Format(Timestamp))
	}
	if m.Ended != nil {
		all.add("ended", m.Ended.UTC().Format(Timestamp))
	} else if len(m.Trials) > 0 {
		all.add("ended", "not yet, or interrupted")
	}
	if m.Merged == nil {
		all = append(all, Machine(m.Machine)...)
		if l := m.Machine.Load; m.Machine.Cores > 0 {
			all.add("load average before the run", fmt.Sprintf("%.2f, %.2f, %.2f (1, 5 and 15 minutes)", l[0], l[1], l[2]))
		}
	}
	for _, s := range m.Merged {
		all.add("slice "+s.Slice.String(), describeSlice(s))
	}
	all.add("nines", Version(m.Versions))
	all.add("Go", m.Versions.Go)
	for _, e := range m.Trials {
		if e.State != results.Done {
			all.add("trial "+e.Trial, string(e.State)+" "+e.Why)
		}
	}
	return all
}

func describeSlice(s results.MergedSlice) string {
	if s.Machine == nil {
		return "missing; to run it: " + humanize.ShellWords(s.ToComplete...)
	}
	text := s.Machine.Host + ": " + s.Machine.OfTrial().Kind()
	if s.ToComplete != nil {
		text += "; did not finish; to resume it: " + humanize.ShellWords(s.ToComplete...)
	}
	return text
}

// Libraries lists the modules that nines was built with.
func Libraries(v results.Versions) Table {
	t := newTable("Libraries", 1, nameColumn("module"), nameColumn("version"))
	for _, name := range slices.Sorted(maps.Keys(v.Modules)) {
		t.add(text(name), text(v.Modules[name]))
	}
	return t
}

// Differences lists where the scenarios, machines and versions of two runs differ.
func Differences(c *compare.Comparison) Table {
	t := newTable("What differs between the runs", 1, nameColumn("setting"), proseColumn("A"), proseColumn("B"))
	for _, d := range c.Differences {
		t.add(text(d[0]), text(d[1]), text(d[2]))
	}
	if len(t.Rows) == 0 {
		t.add(text("nothing"), Cell{}, Cell{})
	}
	return t
}
