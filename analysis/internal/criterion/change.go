package criterion

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"nines/analysis/internal/metric"
	"nines/results"
)

var changeSyntax = regexp.MustCompile(`^([a-z]\S*)\s+([+-])\s*([0-9].*)$`)

// changeAsThreshold rewrites "response_p99 +10%" as "response_p99 <= baseline + 10%". It returns "" for
// any other form.
func changeAsThreshold(text string) string {
	parts := changeSyntax.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return ""
	}
	return fmt.Sprintf("%s %s baseline %s %s", parts[1], operatorOf(parts[2]), parts[2], parts[3])
}

func operatorOf(sign string) Operator { return map[string]Operator{"+": AtMost, "-": AtLeast}[sign] }

// ParseChange translates the form of compare --fail-on: a metric, the sign of a regression, and an amount.
// An amount without a unit is in the metric's own unit.
func ParseChange(text string) (c Criterion, err error) {
	parts := changeSyntax.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return c, errors.New("want a metric, + or - for the direction of a regression, and an amount, such as 'response_p99 +10%' or 'throughput -200'")
	}
	name, sign := parts[1], parts[2]
	c = Criterion{Baseline: true, Op: operatorOf(sign)}
	if c.Left.Metric, err = findMetric(name); err != nil {
		return c, err
	}
	m := &c.Left.Metric
	if !c.Left.Numeric() {
		return c, fmt.Errorf("%s is a word, and cannot change by an amount", name)
	}
	c.Left.PerInjection = perInjection(&c.Left, Threshold)
	if worse := map[results.Wish]string{results.Less: "+", results.More: "-"}[m.Better]; worse != "" && worse != sign {
		return c, fmt.Errorf("the sign gives the direction of a regression, which for %s is %s: want '%s %s%s'",
			m.ID.Short(), map[string]string{"+": "an increase", "-": "a decrease"}[worse], name, worse, parts[3])
	}
	a, err := parseAmount(parts[3])
	switch {
	case err != nil:
	case a.unit == "%":
		c.Amount, c.Percent = a.value, true
	case a.unit == points && m.Unit == metric.Ratio:
		c.Amount = a.value / 100
	default:
		c.Amount, err = a.in(m, Limit)
	}
	if sign == "-" {
		c.Amount = 0 - c.Amount // unlike negation, this keeps 0 positive
	}
	return c, err
}
