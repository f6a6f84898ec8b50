package explore

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench/scenario"
	"nines/chaos"
	"nines/results/measure/faultexpr"
)

// A Plan is the part of a trial's scenario that the search chooses. The fields that the user has set
// take precedence over it.
type Plan struct {
	Seed     uint64         `json:"seed"`
	Nodes    int            `json:"nodes"`
	Duration time.Duration  `json:"duration_ns"`
	Rate     int            `json:"rate"`               // requests per second
	Quiet    time.Duration  `json:"quiet_ns,omitempty"` // when the workload stops, or 0 if it does not
	Phases   []Phase        `json:"phases,omitempty"`   // the pauses and bursts before that
	Probes   int            `json:"probes"`             // per node and second
	Required []scenario.Set `json:"required"`           // fields that shrinking keeps
	Optional []scenario.Set `json:"optional,omitempty"` // fields that shrinking tries to remove
	Faults   []Fault        `json:"faults"`
}

// A Phase multiplies the rate of the workload until the next phase.
type Phase struct {
	At     time.Duration `json:"at_ns"`
	Factor int           `json:"factor"` // 0 is a pause
}

// A Fault is one step of a schedule.
type Fault struct {
	At    time.Duration `json:"at_ns"`
	For   time.Duration `json:"for_ns"`
	Every time.Duration `json:"every_ns,omitempty"`
	Parts []string      `json:"parts"` // faults that are injected together, or an operation and its trigger
	// Stages is set if the only part is a sequence; see [sequenceOf].
	Stages []Stage `json:"stages,omitempty"`
}

// A Stage is one fault of a sequence.
type Stage struct {
	Fault string        `json:"fault"`
	For   time.Duration `json:"for_ns"`
	// Election, if not 0, is the time allowed for the election of a new leader, after which For begins.
	Election time.Duration `json:"election_ns,omitempty"`
	// UntilAck makes the stage wait for an acknowledged write instead of the election.
	UntilAck bool `json:"until_ack,omitempty"`
}

// String returns the stage in the fault language.
func (s Stage) String() string {
	event := "new-leader"
	if s.UntilAck {
		event = "ack"
	}
	switch {
	case s.Election == 0:
		return fmt.Sprintf("%s for %v", s.Fault, s.For)
	case s.For == 0:
		return s.Fault + " until " + event
	}
	return fmt.Sprintf("%s until %v after %s", s.Fault, s.For, event)
}

// sequenceOf returns the step that injects the stages in turn.
func sequenceOf(at time.Duration, stages []Stage) Fault {
	if len(stages) == 1 && stages[0].Election == 0 {
		f := Fault{At: at, For: stages[0].For}
		for _, term := range faultexpr.Terms(faultexpr.Parse(stages[0].Fault)) {
			f.Parts = append(f.Parts, term.String())
		}
		return f
	}
	f := Fault{At: at, Stages: stages}
	var texts []string
	for _, s := range stages {
		f.For += s.Election + s.For
		texts = append(texts, s.String())
	}
	f.Parts = []string{strings.Join(texts, ", ")}
	return f
}

// Text returns the fault in the fault language.
func (f Fault) Text() string { return strings.Join(f.Parts, " + ") }

// String returns the step as it is written in a scenario. Each stage of a sequence has its own line.
func (f Fault) String() string {
	every, text := "", f.Text()
	if f.Every > 0 {
		every = fmt.Sprintf(" every: %v,", f.Every)
	}
	if strings.ContainsAny(text, ",{") {
		text = strconv.Quote(text)
	}
	if len(f.Stages) > 1 {
		const newLine = "\n         "
		var lines []string
		for _, s := range f.Stages {
			lines = append(lines, s.String())
		}
		return fmt.Sprintf(`{at: %v,%s for: %v, fault:%s"%s"}`, f.At, every, f.For, newLine, strings.Join(lines, ","+newLine+" "))
	}
	return fmt.Sprintf("{at: %v,%s for: %v, fault: %s}", f.At, every, f.For, text)
}

// end returns the latest time at which the first injection is healed. A fault at a failpoint may first wait
// for as long as it lasts.
func (f Fault) end() time.Duration {
	if _, waits := faultexpr.Parse(f.Parts[0]).(faultexpr.At); waits {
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
	p.Faults, p.Optional, p.Phases = slices.Clone(p.Faults), slices.Clone(p.Optional), slices.Clone(p.Phases)
	return p
}

// FaultCount returns the number of faults, in which each stage of a sequence counts.
func (p Plan) FaultCount() (n int) {
	for _, f := range p.Faults {
		n += max(1, len(f.Stages))
	}
	return n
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
	all := []scenario.Set{{Path: "nodes", Value: strconv.Itoa(p.Nodes)}, {Path: "seed", Value: strconv.FormatUint(p.Seed, 10)}}
	if p.Duration > 0 {
		all = append(all, scenario.Set{Path: "duration", Value: p.Duration.String()})
	}
	all = append(all, scenario.Set{Path: "probes.rate", Value: strconv.Itoa(p.Probes)})
	if p.Rate > 0 {
		all = append(all, p.load())
	}
	return slices.Concat(all, p.Required, p.Optional)
}

// load returns the rate of the workload, or its schedule.
func (p Plan) load() scenario.Set {
	end := p.Duration
	if p.Quiet > 0 {
		end = min(end, p.Quiet)
	}
	steps := []string{fmt.Sprintf("{at: 0s, rate: %d}", p.Rate)}
	for _, phase := range p.Phases {
		if 0 < phase.At && phase.At < end {
			steps = append(steps, fmt.Sprintf("{at: %v, rate: %d}", phase.At, phase.Factor*p.Rate))
		}
	}
	if end < p.Duration {
		steps = append(steps, fmt.Sprintf("{at: %v, rate: 0}", end))
	}
	if len(steps) == 1 {
		return scenario.Set{Path: "load.rate", Value: strconv.Itoa(p.Rate)}
	}
	return scenario.Set{Path: "load.schedule", Value: "[" + strings.Join(steps, ", ") + "]"}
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
