package results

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
	FailOn            []string `json:"fail_on,omitempty"`  // conditions on medians in older results, which are read as thresholds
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
