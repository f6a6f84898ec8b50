package recordtest

import (
	"math/rand/v2"
	"time"

	"nines/analysis/internal/record"
)

// Seconds converts seconds to a duration.
func Seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// Sec returns the period between two times in seconds.
func Sec(from, to float64) record.Period {
	return record.Period{From: Seconds(from), To: Seconds(to)}
}

// Every returns evenly spaced times in [from, to).
func Every(gap, from, to time.Duration) []time.Duration {
	var out []time.Duration
	for at := from; at < to; at += gap {
		out = append(out, at)
	}
	return out
}

// Poisson returns random arrival times in [0, to), at a mean rate per second.
func Poisson(rate float64, seed uint64, to time.Duration) []time.Duration {
	r := rand.New(rand.NewPCG(seed, 0))
	var out []time.Duration
	for at := 0.0; at < to.Seconds(); at += r.ExpFloat64() / rate {
		out = append(out, time.Duration(at*float64(time.Second)))
	}
	return out
}

// DoneAt returns the completion time of an operation. That is the service time after it was sent or, if
// it was sent during a stall, after the end of the stall.
func DoneAt(sent, service time.Duration, stalls ...record.Period) time.Duration {
	for _, s := range stalls {
		if sent+service > s.From && sent < s.To {
			return s.To + service
		}
	}
	return sent + service
}
