// Package cpunoise says how much CPU time the machine withheld from a trial, for the validity check
// "machine noise" and for saturation searches.
package cpunoise

import (
	"time"

	"nines/results"
)

// MaxOthers is the fraction of the CPU time that other processes may use before it is reported.
const MaxOthers = 0.1

// Share returns used as a fraction of the CPU time that all cores of the machine have in a period.
func Share(m *results.Noise, used, period time.Duration) float64 {
	return used.Seconds() / (period.Seconds() * float64(max(1, m.Cores)))
}
