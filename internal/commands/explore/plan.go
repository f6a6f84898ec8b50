// Package explore searches for fault schedules that break a system, and shrinks those that do.
//
// A [Space] generates random trials, each of which is an ordinary scenario. A [Runner] runs them, and
// [Judge] finds the symptoms in their histories. A [Search] ties these together. docs/guides/find-faults.md
// describes the method.
package explore

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench/scenario"
	"nines/chaos"
)

// A Plan is the part of a trial's scenario that the search chooses. The fields that the user has set
// take precedence over it.
type Plan struct {
	Seed     uint64         `json:"seed"`
	Nodes    int            `json:"nodes"`
	Duration time.Duration  `json:"duration_ns"`
	Rate     int            `json:"rate"`               // requests per second
	Quiet    time.Duration  `json:"quiet_ns,omitempty"` // when the workload stops, or 0 if it does not
	Probes   int            `json:"probes"`             // per node and second
	Required []scenario.Set `json:"required"`           // fields that shrinking keeps
	Optional []scenario.Set `json:"optional,omitempty"` // fields that shrinking tries to remove
	Faults   []Fault        `json:"faults"`
}

// A Fault is one step of a schedule.
type Fault struct {
	At    time.Duration `json:"at_ns"`
	For   time.Duration `json:"for_ns"`
	Every time.Duration `json:"every_ns,omitempty"`
	Parts []string      `json:"parts"` // faults that are injected together, or an operation and its trigger
}

// Text returns the fault in the fault language.
func (f Fault) Text() string { return strings.Join(f.Parts, " + ") }

// String returns the step as it is written in a scenario.
func (f Fault) String() string {
	every, text := "", f.Text()
	if f.Every > 0 {
		every = fmt.Sprintf(" every: %v,", f.Every)
	}
	if strings.ContainsAny(text, ",{") {
		text = strconv.Quote(text)
	}
	return fmt.Sprintf("{at: %v,%s for: %v, fault: %s}", f.At, every, f.For, text)
}

// end returns the latest time at which the first injection is healed. A fault at a failpoint may first wait
// for as long as it lasts.
func (f Fault) end() time.Duration {
	if strings.HasPrefix(f.Parts[0], "at(") {
		return f.At + 2*f.For
	}
	return f.At + f.For
}

// isOperation reports whether the step is planned maintenance.
func (f Fault) isOperation() bool {
	parsed, err := chaos.Parse(f.Text())
	return err == nil && chaos.IsMaintenance(parsed)
}

func (p Plan) clone() Plan {
	p.Faults, p.Optional = slices.Clone(p.Faults), slices.Clone(p.Optional)
	return p
}

// lastEnd returns the shortest duration in which every fault is injected at least once.
func (p Plan) lastEnd() (end time.Duration) {
	for _, f := range p.Faults {
		end = max(end, f.end())
	}
	return end
}

// sets returns the fields of the plan, except its faults.
func (p Plan) sets() []scenario.Set {
	load := scenario.Set{Path: "load.rate", Value: strconv.Itoa(p.Rate)}
	if p.Quiet > 0 && p.Quiet < p.Duration {
		load = scenario.Set{Path: "load.schedule", Value: fmt.Sprintf("[{at: 0s, rate: %d}, {at: %v, rate: 0}]", p.Rate, p.Quiet)}
	}
	all := []scenario.Set{
		{Path: "nodes", Value: strconv.Itoa(p.Nodes)}, {Path: "seed", Value: strconv.FormatUint(p.Seed, 10)},
		{Path: "duration", Value: p.Duration.String()}, {Path: "probes.rate", Value: strconv.Itoa(p.Probes)},
	}
	if p.Rate > 0 {
		all = append(all, load)
	}
	return slices.Concat(all, p.Required, p.Optional)
}

// writeFields writes fields as YAML. Those of one section share a line.
func writeFields(b *strings.Builder, sets []scenario.Set) {
	var order []string
	sections := make(map[string][]scenario.Set)
	for _, s := range sets {
		section, _, _ := strings.Cut(s.Path, ".")
		section, _, _ = strings.Cut(section, "[")
		if sections[section] == nil {
			order = append(order, section)
		}
		sections[section] = append(sections[section], s)
	}
	for _, section := range order {
		fmt.Fprintf(b, "%s: %s\n", section, flow(section, sections[section]))
	}
}

// flow returns the value at a path in YAML's flow style, given the fields at and below that path.
func flow(path string, sets []scenario.Set) string {
	var items []string
	switch rest := sets[0].Path[len(path):]; {
	case rest == "":
		return scalar(sets[0].Value)
	case rest[0] == '[':
		for _, s := range sets {
			items = append(items, s.Value)
		}
		return "[" + strings.Join(items, ", ") + "]"
	}
	for len(sets) > 0 {
		name := sets[0].Path[len(path)+1:]
		if i := strings.IndexAny(name, ".["); i >= 0 {
			name = name[:i]
		}
		var own, others []scenario.Set
		for _, s := range sets {
			if within(s.Path, path+"."+name) {
				own = append(own, s)
			} else {
				others = append(others, s)
			}
		}
		items, sets = append(items, name+": "+flow(path+"."+name, own)), others
	}
	return "{" + strings.Join(items, ", ") + "}"
}

func scalar(value string) string {
	if value == "" || !strings.ContainsAny(value[:1], "[{") && strings.ContainsAny(value, ",:#{}[]\"'\n") {
		return strconv.Quote(value)
	}
	return value
}

// within reports whether path is a field at or below another.
func within(path, parent string) bool {
	rest, ok := strings.CutPrefix(path, parent)
	return ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
}
