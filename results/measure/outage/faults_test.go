package outage

import (
	"slices"
	"testing"
	"time"
)

// downtimeOfBatches probes a service from a time until 30 s. It responds in batches, at one interval during the fault
// and at another outside it.
func downtimeOfBatches(from time.Duration, fault Outage, usual, faulty time.Duration) (total time.Duration) {
	var probes []Probe
	for at := from; at < length; at += 10 * ms {
		interval := usual
		if fault.From <= at && at < fault.To {
			interval = faulty
		}
		probes = append(probes, Probe{Sent: at, Done: at + interval - (at+length)%interval, Outcome: Succeeded})
	}
	rule := RuleOfRun(every10ms.Cadence)
	rule.Faults = []Outage{fault}
	rule.MinSilence = ShortSilence
	for _, g := range outagesIn(NewMeter(rule, new(BlindSpots)).Replay(slices.Values(probes), length)) {
		total += g.Length()
	}
	return total
}

func TestFaultDoesNotRaiseItsFloor(t *testing.T) {
	for name, c := range map[string]struct {
		start, from, to, usual, faulty, want time.Duration
	}{
		"most of the trial":         {0, 5 * second, 29 * second, ms, 500 * ms, 24 * second},
		"only a warm-up without it": {-second, 0, length, ms, 500 * ms, length},
		"only the end without it":   {0, 0, 25 * second, ms, 500 * ms, 25 * second},
		"no time without it":        {0, 0, 2 * length, ms, 500 * ms, 0},
		"as slow as without it":     {0, 6 * second, 29 * second, 200 * ms, 200 * ms, 0},
		"short silences":            {0, 5 * second, 10 * second, ms, 80 * ms, 0},
	} {
		got := downtimeOfBatches(c.start, Outage{From: c.from, To: c.to}, c.usual, c.faulty)
		if (got - c.want).Abs() > c.want/15 {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
