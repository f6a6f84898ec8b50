package compare

import (
	"fmt"
	"math"
	"strconv"

	"nines/analysis/internal/criterion"
)

// A Condition bounds how much worse a metric may get. For example, "response_p99 +10%" is breached by an
// increase of more than 10%. Metrics for which lower is worse take a minus sign: "throughput -5%",
// "success_ratio -0.001".
type Condition struct {
	Metric  Metric
	Rise    bool    // an increase, not a decrease, is a regression
	Amount  float64 // in the metric's unit, or in percent
	Percent bool
}

// ParseCondition parses a metric, a sign that gives the direction of a regression, and an amount. The
// metric may omit its unit suffix. The amount is a percentage, or a number with a unit; the metric's own
// unit may be omitted.
func ParseCondition(text string) (Condition, error) {
	c, err := criterion.ParseChange(text)
	if err != nil {
		return Condition{}, fmt.Errorf("condition %q: %w", text, err)
	}
	m := metricOf(c.Left.Metric)
	return Condition{Metric: m, Rise: c.Op == criterion.AtMost, Amount: math.Abs(c.Amount), Percent: c.Percent}, nil
}

// String returns the condition in the syntax of [ParseCondition].
func (c Condition) String() string {
	sign, unit := "-", c.Metric.Unit
	if c.Rise {
		sign = "+"
	}
	if c.Percent {
		unit = "%"
	}
	return c.Metric.Name + " " + sign + strconv.FormatFloat(c.Amount, 'f', -1, 64) + unit
}

// A Judgement is the result of evaluating a [Condition] or a [Limit] for one system or pair.
type Judgement struct {
	Pair      string  `json:"pair"`
	Condition string  `json:"condition"`
	Outcome   Outcome `json:"outcome"`
	Sure      bool    `json:"sure,omitempty"`   // for a Limit: the whole confidence interval supports the outcome
	Figure    string  `json:"figure,omitempty"` // for a Limit on a numeric metric: the metric's ID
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

// Judge evaluates the condition for each pair of a comparison, exactly like the threshold
// "METRIC <= baseline + AMOUNT". A system that only one run has is in no pair, and gets no result.
func (c Condition) Judge(of *Comparison) (out []Judgement) {
	add := func(r criterion.Result) {
		out = append(out, Judgement{Pair: r.Subject, Condition: c.String(), Outcome: outcomeOf(r.Status), Why: r.Detail})
	}
	change, err := criterion.ParseChange(c.String())
	for i := range of.Pairs {
		p := &of.Pairs[i]
		if err != nil {
			add(criterion.Result{Subject: p.Name, Detail: err.Error()})
			continue
		}
		for _, r := range change.Compare(p.Name, p.B.all, p.A.all) {
			add(r)
		}
	}
	return out
}

func outcomeOf(s criterion.Status) Outcome {
	return map[criterion.Status]Outcome{criterion.Pass: Kept, criterion.Fail: Broken, criterion.Inconclusive: Unjudged}[s]
}
