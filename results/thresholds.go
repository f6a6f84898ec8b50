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
