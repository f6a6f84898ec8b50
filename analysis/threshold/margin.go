package threshold

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"

	"nines/analysis/internal/metric"
)

var (
	largerSyntax = regexp.MustCompile(`^max\s*\(\s*([^,]*?)\s*,\s*([^,]*?)\s*\)$`)
	numberSyntax = regexp.MustCompile(`[0-9.]+`)

	errTwoMargins = errors.New("for a margin that is both relative and absolute, want a percentage and an amount above 0, " +
		"as in 'baseline + max(10%, 1ms)', or 'baseline + max(10%, 0.1pp)' for a ratio")
)

// parseMargin reads what follows the sign in "baseline + 10%".
func (c *Threshold) parseMargin(sign byte, text string) error {
	if parts := largerSyntax.FindStringSubmatch(text); parts != nil {
		var err error
		if text, err = c.parseMinMargin(parts[1], parts[2]); err != nil {
			return err
		}
	}
	if len(numberSyntax.FindAllString(text, 2)) > 1 && strings.Contains(text, "%") {
		return fmt.Errorf("%q: %w", text, errTwoMargins)
	}
	a, err := parseAmount(text)
	if err != nil {
		return err
	}
	m := &c.Left.Metric
	switch {
	case c.MinMargin > 0 && a.value == 0:
		return errTwoMargins
	case c.MinMargin > 0: // beside percentage points, a percentage is not ambiguous
		c.Amount = a.value
	case m.Unit == metric.Ratio && a.unit == points:
		c.Amount, c.Percent = a.value/100, false
	case m.Unit == metric.Ratio && a.value != 0:
		factor := 100 + a.value
		if sign == '-' {
			factor = 100 - a.value
		}
		return fmt.Errorf("%s is itself a percentage, so %c %s is ambiguous: write '%[2]c %[4]spp' for percentage points, or '%s%% of' the other side",
			m.ID.Short(), sign, text, a.number, digits(factor))
	case a.unit == "%":
		c.Amount = a.value
	default:
		c.Percent = false
		c.Amount, err = a.in(m)
	}
	if sign == '-' && c.Amount != 0 {
		c.Amount = -c.Amount
	}
	if c.Percent && rounded(c.Amount) <= -100 {
		return fmt.Errorf("nothing is left after - %s: want less than 100%%", text)
	}
	return err
}

// parseMinMargin reads the absolute one of the two margins in max(...), and returns the relative one.
func (c *Threshold) parseMinMargin(relative, absolute string) (string, error) {
	if strings.HasSuffix(absolute, "%") {
		relative, absolute = absolute, relative
	}
	if !strings.HasSuffix(relative, "%") || strings.HasSuffix(absolute, "%") {
		return "", errTwoMargins
	}
	alone := *c
	if err := alone.parseMargin('+', absolute); err != nil {
		return "", err
	}
	if alone.Amount == 0 {
		return "", errTwoMargins
	}
	c.MinMargin = alone.Amount
	return relative, nil
}

// withMarginFor returns the threshold with the one of its two margins that is larger at a value of the other side.
func (c *Threshold) withMarginFor(other float64) *Threshold {
	if c.MinMargin == 0 || math.Abs(c.Amount)/100*other >= c.MinMargin {
		return c
	}
	absolute := *c
	absolute.Amount = math.Copysign(c.MinMargin, c.Amount)
	absolute.Percent = false
	return &absolute
}

// formatMargin writes an absolute margin.
func formatMargin(size float64, unit metric.Unit) string {
	if unit == metric.Ratio {
		return digits(100*size) + points
	}
	return formatAmount(size, unit)
}
