package mergerun

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"nines/bench/scenario"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/sliceset"
	"nines/internal/measurement/trialpart"
	"nines/internal/run/assembly"
	"nines/results"
)

// A slicedRun is the slices of one run. They are known to belong together.
type slicedRun struct {
	scenario *scenario.Scenario
	set      *sliceset.Set
	slices   []*slice
	trials   []trial // in the order of the report, with the further parts of each trial after it
}

// A slice is one input, or the run in one of its subdirectories.
type slice struct {
	sliceset.Input
	subdir   string
	run      *results.Run
	manifest results.Manifest
	lacks    bool // some of its trials are not complete
}

// A trial is one entry of the merged manifest.
type trial struct {
	results.Entry
	from *slice // nil unless the trial is complete
}

// read reads the run that each input of the set has in a subdirectory, which is "." for the input itself. It refuses
// different builds, different scenarios and duplicate trials.
func read(set *sliceset.Set, subdir string, outside assembly.Outside) (*slicedRun, error) {
	if !filepath.IsLocal(subdir) {
		return nil, exit.BadInput(fmt.Errorf("%s lists the run %q, which is not a subdirectory", set.Inputs[0].Dir, subdir))
	}
	r := &slicedRun{set: set}
	manifests := map[string]*results.Manifest{}
	for _, in := range set.Inputs {
		run, err := results.Open(filepath.Join(in.Dir, subdir))
		if err != nil {
			return nil, exit.BadInput(err)
		}
		s := &slice{Input: in, subdir: subdir, run: run, manifest: run.Manifest()}
		if s.manifest.Slice != in.Slice {
			return nil, exit.BadInput(fmt.Errorf("%s does not belong to slice %s", run.Dir(), in.Slice))
		}
		r.slices = append(r.slices, s)
		manifests[in.Dir] = &s.manifest
	}
	err := set.Require("builds of nines", func(in sliceset.Input) ([]sliceset.Property, error) {
		return sliceset.Build(manifests[in.Dir].Versions), nil
	})
	if err != nil {
		return nil, err
	}
	parsed := map[string]*scenario.Scenario{} // by text
	err = set.Require("scenarios", func(in sliceset.Input) (fields []sliceset.Property, err error) {
		text := manifests[in.Dir].Scenario
		if parsed[text] == nil {
			parsed[text], err = scenario.Recall(filepath.Join(in.Dir, subdir, results.ManifestFile), []byte(text), assembly.Catalog(outside...))
		}
		if err != nil {
			return nil, err
		}
		r.scenario = parsed[text]
		return sliceset.ScenarioProperties(r.scenario, manifests[in.Dir].Workdir)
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
	owners := map[string]*slice{}
	for _, s := range r.slices {
		for _, e := range s.manifest.Trials {
			if other := owners[e.Trial]; other != nil {
				return fmt.Errorf("%s and %s both have the trial %s, and duplicate trials cannot be merged", other.Dir, s.Dir, e.Trial)
			}
			owners[e.Trial] = s
		}
	}
	for _, p := range assembly.List(r.scenario) {
		owner := owners[p.Name]
		if owner == nil && len(r.slices) == r.set.Count {
			return fmt.Errorf("no slice has the trial %s, so they are not the slices of one command: run them again with the same arguments", p.Name)
		}
		if err := r.addParts(p, owner); err != nil {
			return err
		}
	}
	for _, t := range r.trials {
		delete(owners, t.Trial)
	}
	for _, s := range r.slices {
		unknown := func(e results.Entry) bool { return owners[e.Trial] == s && e.State != results.Planned && !s.lacks }
		if at := slices.IndexFunc(s.manifest.Trials, unknown); at >= 0 {
			return fmt.Errorf("%s lists the trial %q, which its scenario does not have", s.Dir, s.manifest.Trials[at].Trial)
		}
	}
	return nil
}

// addParts adds the complete parts of a trial, and the first that is not. owner is nil if its slice is missing.
func (r *slicedRun) addParts(p assembly.Trial, owner *slice) error {
	for more := true; more; {
		t := trial{Trial: p.Name, System: p.Label, Repeat: p.Repeat, State: results.Planned}
		if owner == nil {
			r.trials = append(r.trials, t)
			return nil
		}
		facts, err := owner.readFacts(p)
		if err != nil {
			return err
		}
		if facts == nil {
			owner.lacks = true
			r.trials = append(r.trials, t)
			return nil
		}
		t.from, t.State, t.Why = owner, results.Done, facts.Failure
		if facts.Failure != "" {
			t.State = results.Failed
		}
		r.trials = append(r.trials, t)
		p, more = p.Rest(facts)
	}
	return nil
}

// readFacts returns nil if the slice has not completed the trial.
func (s *slice) readFacts(p assembly.Trial) (*results.Facts, error) {
	if results.TrialName(p.Name) != p.Name {
		return nil, fmt.Errorf("the scenario of %s has a trial %q, which is not the name of a directory", s.Dir, p.Name)
	}
	dir := resultdir.TrialPath(filepath.Join(s.Dir, s.subdir), p.Name)
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	facts, err := results.ReadFacts(dir)
	if err != nil {
		return nil, err
	}
	// The next part follows from this one's number, so a wrong number could lead back to it.
	if facts.Trial != p.Name || !trialpart.IsLast(&facts) && facts.Episodes.Part != p.Part {
		return nil, fmt.Errorf("%s holds another trial, %q", dir, facts.Trial)
	}
	return &facts, nil
}
