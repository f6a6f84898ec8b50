package explore

import "math"

// rarest is the lowest fraction of runs in which a bug must show for a search to confirm and shrink it reliably.
const rarest = 0.25

// The probabilities with which a search accepts to miss a symptom that a trial can show.
const (
	// missedRarely applies where a miss loses the finding, or where another attempt costs only milliseconds.
	missedRarely = 0.01
	// missedFault applies to the removal of a fault in real time, and to the second showing of a symptom. Later rounds make up
	// for a miss, and more attempts would favor trials that rarely show the symptom.
	missedFault = 0.15
	// missedSetting applies to the other simplifications, which are many and matter less.
	missedSetting = 0.5
)

// runsFor returns how many runs all miss something with at most the probability missed, if each shows it with the probability chance.
func runsFor(chance, missed float64) int {
	return int(math.Ceil(math.Log(missed) / math.Log(1-chance)))
}

// repetitions returns how often the scenario of a finding is repeated to estimate how often it shows the symptom.
func (f *Finding) repetitions() int {
	switch {
	case f.Deterministic:
		return 3
	case f.Reproduced == 0:
		return runsFor(rarest, missedRarely)
	}
	return 10
}

// lowChance estimates the probability that a run shows the symptom. The estimate is low, because there were few runs.
func (f *Finding) lowChance() float64 { return max(0.5, float64(f.Reproduced-1)) / float64(f.Runs+1) }

// An effort is how often shrinking runs a candidate.
type effort struct {
	fewerFaults int // attempts at a candidate that has fewer faults
	others      int // attempts at any other
	again       int // runs in which the symptom of an attempt must show once more
}

// effortFor derives the effort from how often a finding has reproduced. Any change gives another history, so a smaller trial
// that can show the symptom may not do so at once.
func (s *Space) effortFor(f *Finding) effort {
	chance := float64(f.Runs+1) / float64(f.Runs+2) // Laplace's rule of succession
	if f.Reproduced < f.Runs {
		chance = max(rarest, f.lowChance())
	}
	accepted := chance * (1 - missedFault) // an attempt shows the symptom, and then shows it again
	e := effort{fewerFaults: runsFor(accepted, missedFault), others: runsFor(accepted, missedSetting), again: runsFor(chance, missedFault)}
	if s.Virtual { // however well the finding's own seed reproduces, the attempts have other histories
		e.fewerFaults = max(10, runsFor(accepted, missedRarely))
		e.others = max(2, e.others)
	}
	return e
}
