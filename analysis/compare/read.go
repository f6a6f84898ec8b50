package compare

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/allparts"
	"nines/internal/base/shellword"
	"nines/internal/measurement/machinekind"
	"nines/results"
)

// A Run is the part of a results directory that a comparison needs.
type Run struct {
	Dir      string
	Manifest results.Manifest
	Trials   []Trial // in the order of the manifest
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

// Read loads the complete trials in the results directory dir from the output of their analysis:
// summary.json and, if present, latency.hlog.
func Read(dir string) (Run, error) {
	run, err := results.Open(dir)
	if err != nil {
		return Run{}, err
	}
	r := Run{Dir: dir, Manifest: run.Manifest()}
	for _, d := range run.TrialDirs() {
		t, err := readTrial(d)
		if errors.Is(err, fs.ErrNotExist) {
			return Run{}, fmt.Errorf("%s has not been analyzed (nines report %s does it): %w", filepath.Base(d), shellword.Quote(dir), err)
		}
		if err != nil {
			return Run{}, err
		}
		t.Summary.Facts.Machine = cmp.Or(t.Summary.Facts.Machine, r.Manifest.TrialMachine())
		r.Trials = append(r.Trials, t)
	}
	if len(r.Trials) == 0 {
		return Run{}, fmt.Errorf("%s has no complete trial: there is nothing to compare", dir)
	}
	return r, nil
}

func readTrial(dir string) (Trial, error) {
	var s analysis.Summary
	if err := results.ReadTrialSummary(dir, &s); err != nil {
		return Trial{}, err
	}
	if s.AllParts == nil { // an earlier release did not record it
		var err error
		if s.AllParts, err = allparts.EndingIn(dir, &s.Facts); err != nil {
			return Trial{}, err
		}
	}
	responses, err := results.ReadResponses(dir, s.Counts.Due)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Trial{}, err
	}
	return NewTrial(s, responses), nil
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

// limitations returns a note for each way in which the slices of a run limit a comparison. side names the run.
func (r *Run) limitations(side string) (notes []string) {
	var facts []*results.Facts
	for i := range r.Trials {
		facts = append(facts, &r.Trials[i].Summary.Facts)
	}
	for _, line := range append([]string{r.Manifest.Incomplete()}, machinekind.Warnings(facts)...) {
		if line != "" {
			notes = append(notes, fmt.Sprintf("In %s, %s.", side, line))
		}
	}
	return notes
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
