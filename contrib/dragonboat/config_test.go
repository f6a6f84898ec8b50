package dragonboat

import (
	"testing"
	"time"

	"nines/adapters/replica"
)

// The library panics on a configuration that it finds invalid.
func TestAcceptedTimingIsValid(t *testing.T) {
	silenceLoggers()
	for heartbeat := 300 * time.Microsecond; heartbeat < time.Second; heartbeat += heartbeat / 7 {
		for election := heartbeat; election < 12*heartbeat; election += election / 9 {
			timing := replica.Timing{Heartbeat: heartbeat, Election: election}
			refusal := checkTiming(timing)
			cfg := defaultSettings().replicaConfig(1, timing, replica.Batch{})
			if err := cfg.Validate(); refusal == nil && err != nil {
				t.Errorf("%+v is accepted: %v", timing, err)
			}
			if refusal != nil && heartbeat >= time.Millisecond && election >= 3*heartbeat {
				t.Errorf("%+v is refused: %v", timing, refusal)
			}
		}
	}
}
