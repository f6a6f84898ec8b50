package humanize

import (
	"fmt"
	"math"
)

// LowTarget says what an availability target may have been meant as, if it allows more failure than
// success. It returns "" for any other fraction.
func LowTarget(fraction float64) string {
	percent := 100 * fraction
	text := fmt.Sprintf("a target of %.10g%% allows %.10g%% to fail: ", percent, 100-percent)
	switch {
	case percent >= 50:
		return ""
	case percent < 1:
		return text + fmt.Sprintf("if you meant the fraction %.10g, write %.10g%%", percent, 100*percent)
	case percent < 10:
		down := math.Pow(10, 2-percent)
		decimals := max(0, int(math.Ceil(percent-1e-9))-2)
		return text + fmt.Sprintf("if you meant %.10g nines, write %.*f%%", percent, decimals, 100-down)
	}
	return text + fmt.Sprintf("if you meant an error budget, write %.10g%%", 100-percent)
}
