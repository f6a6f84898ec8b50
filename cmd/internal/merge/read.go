package merge

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"nines/analysis"
	"nines/analysis/stored"
	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/attempt"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/sliceset"
	"nines/cmd/internal/thresholdreport"
	"nines/results"
)

// A slicedRun is the slices of one run. They are known to belong together.
type slicedRun struct {
	scenario *scenario.Scenario
	set      *sliceset.Set
	subdir   string
	inputs   []*input                 // in the order of the set
	owners   map[string]results.Slice // by the name of a trial
	trials   []trial                  // in the order of the report, with the further parts of each trial after it
}

// An input is one attempt at a slice, or the run in one of its subdirectories.
type input struct {
	sliceset.Input
	run      *results.Run
	opened   *stored.Run // nil unless the slice has several attempts
	manifest results.Manifest
	parts    map[string][]trial // of each trial: the complete ones, and the first that is not
}

// A trial is one entry of the merged manifest. Its state is planned unless it is complete.
type trial struct {
	results.Entry
	from *input // nil if its slice is missing
}

func (t trial) isComplete() bool { return t.State != results.Planned }

// inputOf returns the run in one of the set's inputs.
func (r *slicedRun) inputOf(in sliceset.Input) *input {
	return r.inputs[slices.IndexFunc(r.inputs, func(s *input) bool { return s.Dir == in.Dir })]
}

// read reads the run that each input of the set has in a subdirectory, which is "." for the input itself. It refuses
// different builds, different scenarios, and a trial that is in two slices.
func read(set *sliceset.Set, subdir string, outside assembly.Outside) (*slicedRun, error) {
	if !filepath.IsLocal(subdir) {
		return nil, exit.BadInput(fmt.Errorf("%s lists the run %q, which is not a subdirectory", set.Inputs[0].Dir, subdir))
	}
	r := &slicedRun{set: set, subdir: subdir, owners: map[string]results.Slice{}}
	for _, in := range set.Inputs {
		run, err := results.Open(filepath.Join(in.Dir, subdir))
		if err != nil {
			return nil, exit.BadInput(err)
		}
		s := &input{Input: in, run: run, manifest: run.Manifest(), parts: map[string][]trial{}}
		if s.manifest.Slice != in.Slice {
			return nil, exit.BadInput(fmt.Errorf("%s does not belong to slice %s", run.Dir(), in.Slice))
		}
		r.inputs = append(r.inputs, s)
	}
	err := set.Require("builds of nines", func(in sliceset.Input) ([]sliceset.Property, error) {
		return sliceset.Build(r.inputOf(in).manifest.Versions), nil
	})
	if err != nil {
		return nil, err
	}
	parsed := map[string]*scenario.Scenario{} // by text
	err = set.Require("scenarios", func(in sliceset.Input) (fields []sliceset.Property, err error) {
		text := r.inputOf(in).manifest.Scenario
		if parsed[text] == nil {
			parsed[text], err = scenario.Recall(filepath.Join(in.Dir, subdir, results.ManifestFile), []byte(text), assembly.Catalog(outside...))
		}
		if err != nil {
			return nil, err
		}
		r.scenario = parsed[text]
		return sliceset.ScenarioProperties(r.scenario, r.inputOf(in).manifest.Workdir)
	})
	if err != nil {
		return nil, err
	}
	if err := r.findTrials(); err != nil {
		return nil, exit.BadInput(err)
	}
	return r, nil
}

// findTrials looks up each trial of the scenario. Their names come from the scenario, and not from the manifests.
func (r *slicedRun) findTrials() error {
	for _, s := range r.inputs {
		for _, e := range s.manifest.Trials {
			if other, taken := r.owners[e.Trial]; taken && other != s.Slice {
				return fmt.Errorf("%s and %s both have the trial %s, and duplicate trials cannot be merged", r.set.Attempts(other)[0].Dir, s.Dir, e.Trial)
			}
			r.owners[e.Trial] = s.Slice
		}
	}
	all := assembly.List(r.scenario)
	for _, p := range all {
		if r.owners[p.Name].IsZero() && len(r.set.Present()) == r.set.Count {
			return fmt.Errorf("no slice has the trial %s, so they are not the slices of one command: run them again with the same arguments", p.Name)
		}
	}
	for _, s := range r.inputs {
		known, lacks := map[string]bool{}, false
		for _, p := range all {
			if r.owners[p.Name] != s.Slice {
				continue
			}
			if err := s.readParts(p); err != nil {
				return err
			}
			for _, t := range s.parts[p.Name] {
				known[t.Trial], lacks = true, lacks || !t.isComplete()
			}
		}
		unknown := func(e results.Entry) bool { return !known[e.Trial] && e.State != results.Planned && !lacks }
		if at := slices.IndexFunc(s.manifest.Trials, unknown); at >= 0 {
			return fmt.Errorf("%s lists the trial %q, which its scenario does not have", s.Dir, s.manifest.Trials[at].Trial)
		}
	}
	return nil
}

// chooseTrials takes each trial, with all its parts, from one attempt at its slice.
func (r *slicedRun) chooseTrials(ctx context.Context, checks *thresholdreport.Checks) error {
	for _, p := range assembly.List(r.scenario) {
		owner, present := r.owners[p.Name]
		if !present {
			r.trials = append(r.trials, planned(p, nil))
			continue
		}
		in, err := r.set.Choose(owner, path.Join(r.subdir, p.Name), func(in sliceset.Input) (attempt.Outcome, error) {
			return r.inputOf(in).outcomeOf(ctx, p.Name, checks)
		})
		if err != nil {
			return err
		}
		r.trials = append(r.trials, r.inputOf(in).parts[p.Name]...)
	}
	return nil
}

// outcomeOf returns what an attempt has shown in all parts of a trial.
func (s *input) outcomeOf(ctx context.Context, name string, checks *thresholdreport.Checks) (_ attempt.Outcome, err error) {
	if s.opened == nil {
		if s.opened, err = resultdir.Open(ctx, s.run.Dir()); err != nil {
			return attempt.Outcome{}, err
		}
	}
	var all []analysis.Summary
	for i := range s.opened.Summaries {
		if summary := &s.opened.Summaries[i]; results.TrialOfPart(&summary.Facts) == name {
			all = append(all, *summary)
		}
	}
	m := s.opened.Manifest()
	return attempt.Of(all, len(all) == len(s.parts[name]), exit.OfTrials(all, checks.Asked(s.run.Dir())...), checks.Breaches(s.run.Dir(), all)), m.Damage()
}

func planned(p assembly.Trial, from *input) trial {
	return trial{Trial: p.Name, System: p.Label, Repeat: p.Repeat, State: results.Planned, from: from}
}

// readParts notes the complete parts of a trial, and the first that is not.
func (s *input) readParts(p assembly.Trial) error {
	name := p.Name
	for more := true; more; {
		t := planned(p, s)
		facts, err := s.readFacts(p)
		if err != nil {
			return err
		}
		if more = facts != nil; more {
			t.State, t.Why = results.Done, facts.Failure
			if facts.Failure != "" {
				t.State = results.Failed
			}
			p, more = p.Rest(facts)
		}
		s.parts[name] = append(s.parts[name], t)
	}
	return nil
}

// readFacts returns nil if the slice has not completed the trial.
func (s *input) readFacts(p assembly.Trial) (*results.Facts, error) {
	if results.TrialName(p.Name) != p.Name {
		return nil, fmt.Errorf("the scenario of %s has a trial %q, which is not the name of a directory", s.Dir, p.Name)
	}
	dir := resultdir.TrialPath(s.run.Dir(), p.Name)
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	facts, err := results.ReadFacts(dir)
	if err != nil {
		return nil, err
	}
	// The next part follows from this one's number, so a wrong number could lead back to it.
	if facts.Trial != p.Name || !results.IsLastPart(&facts) && facts.Episodes.Part != p.Part {
		return nil, fmt.Errorf("%s holds another trial, %q", dir, facts.Trial)
	}
	return &facts, nil
}
