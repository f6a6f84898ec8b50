// Package number has the numeric types of the analysis. A missing value is NaN, which they write as null in JSON.
package number

import (
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"time"

	"nines/bench"
)

// MS is a time in milliseconds. It is +Inf for an operation that never succeeded, and NaN for a missing
// value.
type MS float64

// Millis converts a duration to milliseconds. [bench.Never] becomes +Inf.
func Millis(d time.Duration) MS {
	if d == bench.Never {
		return Inf()
	}
	return MS(float64(d) / float64(time.Millisecond))
}

// Duration is the inverse of [Millis]. It returns 0 for NaN.
func Duration(m MS) time.Duration {
	if math.IsNaN(float64(m)) {
		return 0
	}
	return time.Duration(float64(m) * float64(time.Millisecond))
}

// Ratio returns part / whole, or NaN if whole is 0.
func Ratio(part, whole float64) float64 {
	if whole == 0 {
		return math.NaN()
	}
	return part / whole
}

// A Range is an estimate with its 95% confidence interval. Missing values are NaN.
type Range struct{ Mean, Lo, Hi float64 }

// NoRange is a missing estimate.
var NoRange = Range{math.NaN(), math.NaN(), math.NaN()}

// rangeJSON is the JSON form of [Range].
type rangeJSON struct {
	Mean MS `json:"mean"`
	Lo   MS `json:"lo"`
	Hi   MS `json:"hi"`
}

// MarshalJSON writes missing values as null.
func (r Range) MarshalJSON() ([]byte, error) {
	return json.Marshal(rangeJSON{MS(r.Mean), MS(r.Lo), MS(r.Hi)})
}

// UnmarshalJSON reads what MarshalJSON writes.
func (r *Range) UnmarshalJSON(b []byte) error {
	var v rangeJSON
	if err := json.Unmarshal(b, &v); err != nil {
		return err
	}
	*r = Range{float64(v.Mean), float64(v.Lo), float64(v.Hi)}
	return nil
}

// MarshalJSON writes +Inf as the string "inf" and NaN as null.
func (m MS) MarshalJSON() ([]byte, error) {
	switch f := float64(m); {
	case math.IsInf(f, 1):
		return []byte(`"inf"`), nil
	case math.IsNaN(f):
		return []byte("null"), nil
	default:
		return strconv.AppendFloat(nil, f, 'f', -1, 64), nil
	}
}

// UnmarshalJSON reads what MarshalJSON writes.
func (m *MS) UnmarshalJSON(b []byte) error {
	switch string(b) {
	case `"inf"`:
		*m = MS(math.Inf(1))
		return nil
	case "null":
		*m = MS(math.NaN())
		return nil
	}
	var f float64
	if err := json.Unmarshal(b, &f); err != nil {
		return fmt.Errorf("a time in milliseconds: %w", err)
	}
	*m = MS(f)
	return nil
}

// NaN returns a missing time.
func NaN() MS { return MS(math.NaN()) }

// Inf returns the time of something that never happened.
func Inf() MS { return MS(math.Inf(1)) }

// Confidence is the level of every confidence interval within a trial.
const Confidence = 0.95
