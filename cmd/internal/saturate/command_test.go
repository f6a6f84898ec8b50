package saturate

import (
	"strings"
	"testing"
	"time"
)

// A search shortens the client timeout, unless the user sets it.
func TestSaturateAbandon(t *testing.T) {
	for set, want := range map[string]time.Duration{
		"":                    time.Second,
		"load.deadline=1s":    10 * time.Second,
		"load.deadline=500ms": 5 * time.Second,
		"load.abandon=7s":     7 * time.Second,
	} {
		c := Command{Scenario: "steady"}
		if set != "" {
			c.Set = []string{set}
		}
		s, err := c.Effective()
		if err != nil || s.Load.Abandon != want || s.Duration != 3*time.Second || s.Probes.Rate != 0 {
			t.Errorf("%q: %v, %+v", set, err, s)
		}
	}
}

// Only in-process systems get the higher limits.
func TestSaturateLimits(t *testing.T) {
	for systems, want := range map[string]struct {
		sessions int
		rate     float64
	}{"paxos raft": {4096, 2e6}, "paxos etcd": {512, 2e5}} {
		c := Command{Scenario: "saturate", Systems: strings.Fields(systems)}
		s, err := c.Effective()
		if err != nil {
			t.Fatal(err)
		}
		if p := c.Params(s); p.MaxSessions != want.sessions || p.MaxRate != want.rate {
			t.Errorf("%s: %+v", systems, p)
		}
	}
}

func TestSaturateLimitsSessionsOfTransfers(t *testing.T) {
	c := Command{Scenario: "saturate", Systems: []string{"2pc"}, Set: []string{"workload.name=bank"}}
	s, err := c.Effective()
	if err != nil {
		t.Fatal(err)
	}
	if p := c.Params(s); p.MaxSessions != 512 {
		t.Errorf("%+v", p)
	}
}
