package scorecard

import (
	"fmt"
	"slices"

	"nines/bench/run/assembly"
	"nines/cmd/internal/run"
)

const (
	probesPerTimeout = 10  // as the scenarios have at the default election timeout
	maxProbeRate     = 200 // more would make the probes a load of their own
)

// followElectionTimeout raises the probe rate of a step, so that a short failover does not fall between two probes.
func followElectionTimeout(step *run.Command) error {
	s, err := step.Effective()
	if err != nil {
		return err
	}
	x, err := assembly.Specify(assembly.List(s)[0])
	if err != nil {
		return err
	}
	timeout := x.Facts().Election // a setting of the system may override the scenario's
	if timeout <= 0 {
		return nil
	}
	if rate := min(probesPerTimeout/timeout.Seconds(), maxProbeRate); rate > s.Probes.Rate {
		// It goes first, so that a rate which the user has set overrides it.
		step.Set = slices.Concat([]string{fmt.Sprintf("probes.rate=%.0f", rate)}, step.Set)
	}
	return nil
}
