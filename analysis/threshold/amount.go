package threshold

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"nines/analysis/internal/metric"
	"nines/internal/quantity"
)

// points is the unit of a difference between two percentages.
const points = "pp"

var amountSyntax = regexp.MustCompile(`^([0-9]+(?:\.[0-9]+)?)\s*(\S*)$`)

// An amount is a number and a unit as the user wrote them.
type amount struct {
	value        float64
	number, unit string
}

func parseAmount(text string) (amount, error) {
	parts := amountSyntax.FindStringSubmatch(text)
	if parts == nil {
		return amount{}, fmt.Errorf("%q is not an amount: want a number and its unit, such as 5s, 0.1%% or 1000", text)
	}
	x, err := strconv.ParseFloat(parts[1], 64)
	if err != nil || x > 1e300 {
		return amount{}, fmt.Errorf("%s is too large", parts[1])
	}
	return amount{x, parts[1], parts[2]}, nil
}

// durationUnit is the length of a unit of time, and 0 for any other unit.
func durationUnit(u metric.Unit) time.Duration {
	return map[metric.Unit]time.Duration{metric.Milliseconds: time.Millisecond, metric.Microseconds: time.Microsecond}[u]
}

// in converts the amount to the unit of a metric. A time, a size or a ratio needs its unit, unless it is 0.
func (a amount) in(m *metric.Metric) (float64, error) {
	name, bare := m.ID.Short(), a.unit == ""
	switch {
	case bare && a.value == 0:
		return a.value, nil
	case m.Unit == metric.Ratio && a.unit == "%":
		return a.value / 100, nil
	case m.Unit == metric.Ratio && bare && a.value <= 1:
		return 0, fmt.Errorf("%s is a percentage, and %s is ambiguous: write %s%% or %s%%", name, a.number, digits(100*a.value), a.number)
	case m.Unit == metric.Ratio:
		return 0, fmt.Errorf("%s is a percentage: did you mean %s%%?", name, a.number)
	case durationUnit(m.Unit) > 0:
		if a.unit == string(m.Unit) {
			return a.value, nil
		}
		length, err := quantity.Duration(a.number + a.unit)
		if err != nil {
			return 0, fmt.Errorf("%s is a time and needs a unit (us, ms, s, m or h), such as %sms or %[2]ss", name, a.number)
		}
		return float64(length) / float64(durationUnit(m.Unit)), nil
	case m.Unit == metric.Count || m.Unit == metric.Plain:
		if !bare {
			return 0, fmt.Errorf("%s has no unit: want a plain number", name)
		}
		return a.value, nil
	case a.unit == string(m.Unit):
		return a.value, nil
	case m.Unit == metric.PerSecond:
		if rate, err := quantity.Rate(a.number + a.unit); err == nil {
			return rate, nil
		}
	}
	return 0, fmt.Errorf("%s is in %s: write %s%[2]s", name, m.Unit, a.number)
}

// digits writes a number without an exponent.
func digits(x float64) string { return strconv.FormatFloat(rounded(x), 'f', -1, 64) }

// suffix is the unit as it follows a number.
func suffix(u metric.Unit) string {
	if u == metric.Count {
		return ""
	}
	return string(u)
}

// formatAmount writes an exact amount in the syntax of a threshold.
func formatAmount(x float64, u metric.Unit) string {
	switch {
	case u == metric.Ratio:
		return digits(100*x) + "%"
	case u == metric.Milliseconds && x >= 1000 && x < 1e9 && x == math.Trunc(x):
		return digits(x/1000) + "s"
	}
	return digits(x) + suffix(u)
}

// show writes a measured value with at least three significant digits. It adds digits until the
// text is on the same side of the bound as the value, so that 5.004 s never appears as 5 s.
func show(x float64, u metric.Unit, bound float64) string {
	switch {
	case math.IsInf(x, 1):
		return "∞"
	case math.IsInf(x, -1):
		return "-∞"
	case math.IsNaN(x):
		return "undefined"
	}
	scale, unit := 1.0, strings.TrimRight(" "+suffix(u), " ")
	switch {
	case u == metric.Ratio:
		scale, unit = 100, "%"
	case u == metric.Milliseconds && math.Abs(x) >= 1000:
		scale, unit = 0.001, " s"
	}
	x, bound = rounded(x*scale), rounded(bound*scale)
	decimals := 0
	if x != 0 {
		decimals = max(0, 2-int(math.Floor(math.Log10(math.Abs(x)))))
	}
	for ; ; decimals++ {
		y, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'f', decimals, 64), 64)
		perfect := u == metric.Ratio && y == 100 && x != 100
		if y == x || (y < bound) == (x < bound) && y != bound && !perfect {
			return digits(y) + unit
		}
	}
}
