package redundancy

import (
	"slices"
	"time"

	"nines/analysis/internal/number"
)

// Lag has each replica's lag over the measured period.
type Lag struct {
	Step  number.MS `json:"step_ms"`
	Nodes []NodeLag `json:"nodes"`
}

// A NodeLag has the highest lag of a replica in each step.
type NodeLag struct {
	Node string `json:"node"`
	MS   []int  `json:"lag_ms"`
}

// lag returns nil if no replica had a lapse.
func (t *trial) lag() *Lag {
	if t.End <= 0 || !slices.ContainsFunc(t.replicas, func(r *replica) bool { return len(r.lapses) > 0 }) {
		return nil
	}
	const mostSteps, shortestStep = 300, 200 * time.Millisecond // every step has a reading
	step := (t.End/mostSteps + shortestStep).Truncate(shortestStep)
	steps := int((t.End + step - 1) / step)
	all := &Lag{Step: number.Millis(step)}
	for _, r := range t.replicas {
		node := NodeLag{Node: r.name, MS: make([]int, steps)}
		lapses := r.lapses
		for i, row := range t.Positions {
			if row.At < 0 || row.At >= t.End {
				continue
			}
			for len(lapses) > 0 && lapses[0].To <= row.At {
				lapses = lapses[1:]
			}
			lag := min(r.readings[i].lag, r.tolerance)
			if len(lapses) > 0 && lapses[0].From <= row.At {
				lag = t.lagInLapse(r, lapses[0], i)
			}
			highest := &node.MS[row.At/step]
			*highest = max(*highest, int(lag.Milliseconds()))
		}
		all.Nodes = append(all.Nodes, node)
	}
	return all
}

// lagInLapse returns the age of the oldest data that a replica lacked at a reading. That is never more than the time
// since it was in sync, even while it replays its own log after a restart.
func (t *trial) lagInLapse(r *replica, l lapse, reading int) time.Duration {
	from := l.From
	for _, earlier := range slices.Backward(r.lapses) {
		if earlier.interrupted && earlier.To == from {
			from = earlier.From
		}
	}
	x := r.readings[reading]
	since := max(0, x.at-from)
	if x.aheadAt > 0 {
		return since
	}
	return min(x.lag, since)
}
