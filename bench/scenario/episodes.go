package scenario

import (
	"fmt"

	"nines/chaos"
	"nines/internal/humanize"
)

// completeEpisodes fills in the defaults of a step with episodes. The measured period defaults to the
// worst-case length of all episodes, and ends early when they are over.
func (d *decoder) completeEpisodes(s *Scenario) {
	for i := range s.Faults {
		d.deriveDefaults(fmt.Sprintf("faults[%d]", i), stepFields(&s.Faults[i]))
	}
	if f := chaos.EpisodesOf(s.Faults); f != nil && !d.given("duration") {
		s.Duration = min(f.Longest(), maxDuration)
		s.derived = append(s.derived, "duration")
	}
}

func (d *decoder) checkEpisodes(s *Scenario) {
	for i := range s.Faults {
		path := fmt.Sprintf("faults[%d].", i)
		if s.Faults[i].Episodes > 0 {
			continue
		}
		for _, name := range []string{"recover", "rest", "hold"} {
			if d.given(path + name) {
				d.failf(path+name, "applies only to a step with episodes: remove it, or add episodes, such as episodes: 30")
			}
		}
	}
	if chaos.EpisodesOf(s.Faults) == nil {
		return
	}
	d.checkRecover(s)
	if text := chaos.AloneProblem(s.Faults); text != "" {
		d.failf("faults", "%s", text)
	}
	if s.Load.Arrivals == Closed && s.Probes.Rate == 0 && d.ok("load.arrivals", "probes.rate") {
		d.failf("load.arrivals", "a closed loop sends nothing while the system stalls, so episodes cannot detect recovery: enable probes, or set arrivals to constant or poisson")
	}
	for _, name := range d.shapesGiven() {
		d.failf("load."+name, "episodes repeat a fault under the same load, so the rate must not change: remove this field or episodes")
	}
}

// checkRecover checks that the recovery timeout is long enough to detect a recovery on every system.
func (d *decoder) checkRecover(s *Scenario) {
	if !d.ok("load.rate", "load.deadline", "probes.rate", "systems") || d.anyBad("load.knee") {
		return
	}
	probe := s.Probes.Period()
	bin := chaos.HealthyBin(probe, s.Load.Rate)
	for _, y := range s.Systems {
		bin = max(bin, chaos.HealthyBin(probe, s.For(y).Load.Rate))
	}
	least := chaos.LeastRecovery(bin, s.Load.Deadline)
	width := humanize.Span(bin)
	if bin == 2*probe { // the rate may come from a system file, so the user may not know of it
		width += fmt.Sprintf(" (two probes at a probes.rate of %g)", s.Probes.Rate)
	}
	for i := range s.Faults {
		path := fmt.Sprintf("faults[%d].recover", i)
		if f := &s.Faults[i]; f.Episodes > 0 && f.Recover < least && d.ok(path) {
			d.failf(path, "%s is too short to detect recovery, which takes %d time buckets of %s whose operations are past their deadline of %s: want %s or more",
				humanize.Span(f.Recover), chaos.HealthyBins, width, humanize.Span(s.Load.Deadline), humanize.Span(least))
		}
		d.checkRecoverOfHolder(s, path, &s.Faults[i], least)
	}
}
