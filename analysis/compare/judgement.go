package compare

import "nines/analysis/threshold"

// A Judgement is the result of a threshold for one system or pair, as the JSON of a comparison or of claims has it.
type Judgement struct {
	Pair      string  `json:"pair"`
	Condition string  `json:"condition"`
	Outcome   Outcome `json:"outcome"`
	Sure      bool    `json:"sure,omitempty"`   // the whole confidence interval supports the outcome
	Figure    string  `json:"figure,omitempty"` // for a claim on a numeric metric: the metric's ID
	Why       string  `json:"why"`
}

// Outcome says whether a condition was met.
type Outcome string

// The possible outcomes. Unjudged is not a pass.
const (
	Kept     Outcome = "kept"
	Broken   Outcome = "broken"
	Unjudged Outcome = "unjudged" // the data is missing or insufficient
)

// JudgementOf converts the result of a threshold.
func JudgementOf(r threshold.Result) Judgement {
	outcome := map[threshold.Status]Outcome{threshold.Pass: Kept, threshold.Fail: Broken, threshold.Inconclusive: Unjudged}[r.Status]
	return Judgement{Pair: r.Subject, Condition: r.Threshold, Outcome: outcome, Sure: r.Certain, Why: r.Detail}
}
