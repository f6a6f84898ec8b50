package compare

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/stored"
	"nines/results"
)

// A Run is the part of a results directory that a comparison needs.
type Run struct {
	Dir      string
	Manifest results.Manifest
	Trials   []Trial // in the order of the manifest
	Stored   *results.Run
}

// A Trial is one trial of a run, or one part of a trial that ran in several.
type Trial struct {
	Summary analysis.Summary
	// Responses is nil if the trial has no latency log.
	Responses *results.Responses
	// Settings holds the trial's effective scenario fields, including defaults. It is nil if they are
	// unknown.
	Settings []results.Variable
}

// Of returns the intact trials of a run.
func Of(run *stored.Run) (Run, error) {
	r := Run{Dir: run.Dir(), Manifest: run.Manifest(), Stored: run.Run}
	for i := range run.Summaries {
		responses, err := run.Responses(&run.Summaries[i])
		if err != nil {
			return Run{}, err
		}
		r.Trials = append(r.Trials, NewTrial(run.Summaries[i], responses))
	}
	return r, run.NeedTrials("compare")
}

// NewTrial makes a Trial from its summary and its response times, which may be nil.
func NewTrial(s analysis.Summary, responses *results.Responses) Trial {
	return Trial{Summary: s, Responses: responses}
}

// Summaries returns the summary of each trial.
func (r *Run) Summaries() (all []analysis.Summary) {
	for i := range r.Trials {
		all = append(all, r.Trials[i].Summary)
	}
	return all
}

// noteRun records how a run limits the comparison, by what it lacks and by its machines. side names the run.
func (c *Comparison) noteRun(r *Run, side string) {
	if why := r.Manifest.Incomplete(); why != "" {
		c.Incomplete = append(c.Incomplete, fmt.Sprintf("In %s, %s.", side, why))
	}
	var facts []*results.Facts
	for i := range r.Trials {
		facts = append(facts, &r.Trials[i].Summary.Facts)
	}
	for _, line := range results.MachineWarnings(facts) {
		c.Notes = append(c.Notes, fmt.Sprintf("In %s, %s.", side, line))
	}
}

// A group holds the trials of one system in one matrix cell.
type group struct {
	name   string // the system's label
	cell   string // the cell's matrix values
	trials []*Trial
}

// is reports whether the group belongs to the named system. In a matrix, the label is the system's name
// followed by the cell's values.
func (g *group) is(system string) bool {
	return g.name == system || g.cell != "" && strings.HasPrefix(g.name, system+",")
}

func (g *group) unmatchedText(where string) string {
	if g.cell != "" {
		return fmt.Sprintf("%s (%s) is in %s only", g.name, g.cell, where)
	}
	return fmt.Sprintf("%s is in %s only", g.name, where)
}

// groups splits the trials by system label, in order of first appearance.
func (r *Run) groups() []group {
	var out []group
	for i := range r.Trials {
		t := &r.Trials[i]
		f := &t.Summary.Facts
		at := slices.IndexFunc(out, func(g group) bool { return g.name == f.System })
		if at < 0 {
			at = len(out)
			out = append(out, group{name: f.System, cell: cellOf(f.Variant)})
		}
		out[at].trials = append(out[at].trials, t)
	}
	return out
}

func cellOf(variant []results.Variable) string {
	var parts []string
	for _, v := range variant {
		parts = append(parts, v.Name+"="+v.Value)
	}
	return strings.Join(parts, ",")
}
