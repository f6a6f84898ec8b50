package thresholdreport

import (
	"errors"
	"path/filepath"
	"reflect"

	"nines/analysis/threshold"
	"nines/bench/scenario"
	"nines/internal/run/assembly"
	"nines/results"
)

// Requirements returns what the thresholds and the baseline require of a built-in scenario, for [scenario.Use].
// inSeries says whether the command runs other scenarios too.
func (c *Checks) Requirements(inSeries bool) []func(*scenario.Scenario) error {
	if c == nil {
		return nil
	}
	r := requirements{c, inSeries}
	return []func(*scenario.Scenario) error{r.thresholdsApply, r.matchesBaseline}
}

type requirements struct {
	*Checks
	inSeries bool
}

func (r requirements) thresholdsApply(s *scenario.Scenario) error {
	if len(r.flags) == 0 {
		return nil
	}
	trials := Planned(s)
	for _, f := range r.flags {
		err := f.Check(trials)
		isForAnotherScenario := r.inSeries && (f.failOn || errors.Is(err, threshold.ErrNoMatch)) // as in [Checks.assign]
		if err != nil && !isForAnotherScenario {
			return err
		}
	}
	return nil
}

// matchesBaseline returns an error if another build of nines has recorded the baseline with other systems or
// another schedule. With the same build, any difference is the user's choice.
func (r requirements) matchesBaseline(s *scenario.Scenario) error {
	if r.Baseline == "" {
		return nil
	}
	dir := r.Baseline
	if r.inSeries {
		dir = filepath.Join(dir, s.Name)
	}
	run, err := results.Open(dir)
	if err != nil { // Prepare reports it
		return nil
	}
	m := run.Manifest()
	if m.Name != s.Name || reflect.DeepEqual(m.Versions, results.BuildVersions()) {
		return nil
	}
	was, err := scenario.Recall(results.ManifestFile, []byte(m.Scenario), assembly.Catalog())
	if err != nil { // its trials can still be compared
		return nil
	}
	return differsFromBaseline(s, was)
}

func differsFromBaseline(s, baseline *scenario.Scenario) error {
	sameFaults := reflect.DeepEqual(s.Faults, baseline.Faults) && reflect.DeepEqual(s.Matrix, baseline.Matrix)
	if !sameFaults || s.Duration != baseline.Duration {
		return errors.New("the baseline has another fault schedule")
	}
	recorded := map[string]bool{}
	for _, y := range baseline.Systems {
		recorded[y.Label] = true
	}
	for _, y := range s.Systems {
		if !recorded[y.Label] {
			return errors.New("the baseline has no system " + y.Label)
		}
	}
	return nil
}
