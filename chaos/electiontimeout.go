package chaos

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	"nines/internal/quantity"
)

// A Timeout is a trial's minimum election timeout. It defines the unit T, so that 20T is twenty election
// timeouts. If it is 0, the unit is not accepted.
type Timeout time.Duration

// timeoutUnitsPattern matches 20t, 0.5t, t or t/2.
var timeoutUnitsPattern = regexp.MustCompile(`^([+-]?[0-9.]*)t(?:/([0-9.]+))?$`)

// Time parses a duration with a unit, such as 250ms or 1m30s, or in election timeouts, such as 20T, 0.5T
// or T/2. It ignores spaces and case.
func (t Timeout) Time(text string) (time.Duration, error) {
	text = strings.ToLower(strings.Join(strings.Fields(text), ""))
	parts := timeoutUnitsPattern.FindStringSubmatch(text)
	if parts == nil || t == 0 {
		return quantity.Duration(text)
	}
	times, err1 := strconv.ParseFloat(cmp.Or(parts[1], "1"), 64)
	divisor, err2 := strconv.ParseFloat(cmp.Or(parts[2], "1"), 64)
	if err := errors.Join(err1, err2); err != nil {
		return 0, fmt.Errorf("read %s: %w", text, err)
	}
	d := math.Round(times * float64(t) / divisor)
	if !(math.Abs(d) < math.MaxInt64) { // also catches NaN
		return 0, fmt.Errorf("%s is out of range", text)
	}
	return time.Duration(d), nil
}
