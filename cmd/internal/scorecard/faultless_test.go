package scorecard

import (
	"math"
	"testing"
	"time"

	"nines/bench/scenario"
	"nines/internal/redact"
)

// A constant load must meet each timer in every tenth of its own period, or of the timer's if that is shorter.
func TestNoLoadIsInPhaseWithATimer(t *testing.T) {
	c := Command{Systems: []string{"paxos", "calvin"}, Secrets: new(redact.Secrets)}
	plans, err := c.Plans()
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, p := range plans {
		for _, step := range p.Runs {
			s := step.Plan.Scenario
			hasPeriod := s.Load.Arrivals == scenario.Constant && s.Load.Rate*s.Duration.Seconds() > 2
			if !hasPeriod {
				continue
			}
			checked++
			for _, timer := range []time.Duration{10 * time.Millisecond, 50 * time.Millisecond, s.Timing.Heartbeat, s.Timing.Election} {
				phases := map[int]bool{}
				for at := timer; at <= s.Duration; at += timer {
					_, phase := math.Modf(at.Seconds()*s.Load.Rate + 0.05)
					phases[int(10*phase)] = true
				}
				if len(phases) < 10 {
					t.Errorf("%s/%s: at %v per second, a timer of %v meets only the phases %v", p.System, step.Name, s.Load.Rate, timer, phases)
				}
			}
		}
	}
	if checked == 0 {
		t.Error("no step has a constant load")
	}
}
