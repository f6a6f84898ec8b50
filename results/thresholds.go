package results

import (
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
)

// ThresholdsFile holds the [Thresholds] of a run that had any. It is a record rather than a derived file,
// because thresholds may come from flags and may refer to another run.
const ThresholdsFile = "thresholds.json"

// Thresholds are the outcomes of a run's thresholds, as the command that made the run evaluated them.
type Thresholds struct {
	Schema  int         `json:"schema"`
	Results []Threshold `json:"results"`
}

// A Threshold is the outcome of one threshold for one system.
type Threshold struct {
	Threshold string `json:"threshold"` // as it was written
	Subject   string `json:"subject"`   // the system, with its matrix values and perhaps a fault
	Passed    bool   `json:"passed"`
	Failed    bool   `json:"failed"` // a threshold that neither passed nor failed is inconclusive
	Detail    string `json:"detail"` // the measured value, or why there is none; its wording may change
}

// ThresholdFlags are the thresholds that a run was given by flags. Those of its scenario are in the scenario's text.
// They are in the manifest, so that no run has trials without them, however it ends.
type ThresholdFlags struct {
	Thresholds        []string `json:"thresholds,omitempty"`
	FailOn            []string `json:"fail_on,omitempty"`
	Baseline          string   `json:"baseline,omitempty"` // the absolute path of the run that they compare with
	AcceptPartialView bool     `json:"accept_partial_view,omitempty"`
}

// SetThresholdFlags replaces the flags in the manifest.
func (r *Run) SetThresholdFlags(flags *ThresholdFlags) error {
	return r.update(func(m *Manifest) error {
		m.ThresholdFlags = flags
		return nil
	})
}

// ThresholdFlags returns the flags in the manifest. For a run of an earlier release, it returns what its other files
// show of them, which includes the thresholds of its scenario, but not the baseline.
func (r *Run) ThresholdFlags() (flags ThresholdFlags, err error) {
	m := r.Manifest()
	if m.ThresholdFlags != nil {
		return *m.ThresholdFlags, nil
	}
	read := func(path string, into any) {
		if failed := ReadJSON(path, "list of thresholds", into); !errors.Is(failed, fs.ErrNotExist) {
			err = errors.Join(err, failed)
		}
	}
	if !m.Slice.IsZero() {
		const ofSlice = "deferred-thresholds.json"
		dir := r.dir
		if series, err := OpenSeries(filepath.Join(dir, "..")); err == nil && series.Slice == m.Slice {
			dir = filepath.Join(dir, "..")
		}
		read(filepath.Join(dir, ofSlice), &flags)
	}
	var outcomes Thresholds
	read(r.Path(ThresholdsFile), &outcomes)
	for _, outcome := range outcomes.Results {
		if condition, ok := strings.CutPrefix(outcome.Threshold, "--fail-on '"); ok {
			flags.FailOn = append(flags.FailOn, strings.TrimSuffix(condition, "'"))
		} else if outcome.Threshold != "regression test" {
			flags.Thresholds = append(flags.Thresholds, outcome.Threshold)
		}
	}
	flags.Thresholds, flags.FailOn = slices.Compact(flags.Thresholds), slices.Compact(flags.FailOn)
	return flags, err
}
