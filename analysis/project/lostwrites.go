package project

import (
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/results/measure/shard"
)

// Gone is the acknowledged writes that a fault lost, in seconds' worth of writes, which is independent
// of the load.
type Gone struct {
	Seconds float64
	AtLeast bool // some writes could not be read back
}

// goneOf converts a count of lost probe writes to seconds. period is the time between two probes of one sender to
// a shard, and every second probe is a write. It returns nil if the writes were not counted.
func goneOf(lost float64, more bool, period analysis.MS, senders int) *Gone {
	if !(lost >= 0) || !(period > 0) || senders == 0 {
		return nil
	}
	const turns = 2 // probes alternate between reads and writes
	return &Gone{lost * turns * float64(period) / 1000 / float64(senders), more}
}

func goneIn(t *analysis.Summary, e *analysis.Episode) *Gone {
	if e.Writes == nil {
		return nil
	}
	senders, _ := shard.Schedule(&t.Facts).Senders()
	more := e.Writes.Unread > 0 || failedChecks(t, e, metric.LostWrites, float64(e.Writes.Lost)) != nil
	return goneOf(float64(e.Writes.Lost-e.Writes.Workload), more, t.Gaps.Resolution, senders)
}

// Loss is the acknowledged writes lost per year, in seconds' worth of writes, assuming that faults last
// as long as the injected ones.
type Loss struct {
	Low      Figure `json:"low_s"` // at low rates
	Expected Figure `json:"expected_s"`
	High     Figure `json:"high_s"`
	// AtLeast marks a lower bound: some writes could not be read back, or were not counted.
	AtLeast  bool `json:"at_least,omitempty"`
	Episodes int  `json:"episodes"` // episodes in which lost writes were counted
}

// loss returns the acknowledged writes that the system is expected to lose per year, or nil if no
// episode counted lost writes.
func (s *System) loss(terms []term) *Loss {
	var l Loss
	for j := range terms {
		t := &terms[j]
		var sum float64
		n := 0
		for i, e := range slices.Concat(s.Episodes, s.excluded) {
			if e.Gone == nil || !slices.Contains(t.faults, e.Fault) {
				continue
			}
			if i >= len(s.Episodes) && e.Gone.Seconds == 0 { // an excluded episode counts only against the system
				continue
			}
			n++
			sum += e.Gone.Seconds
			l.AtLeast = l.AtLeast || e.Gone.AtLeast
		}
		if n == 0 {
			l.AtLeast = l.AtLeast || t.fit != nil
			continue
		}
		l.Episodes += n
		for sc, out := range map[Scenario]*Figure{Low: &l.Low, Mid: &l.Expected, High: &l.High} {
			*out += Figure(t.byScenario[sc].rate * sum / float64(n))
		}
	}
	if l.Episodes == 0 {
		return nil
	}
	return &l
}
