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
		"load.policy=leader + retry(tries=2, timeout=2s, backoff=0s)": 4100 * time.Millisecond,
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

// With epochs of 10 ms, 512 sessions would limit Calvin to 51,200 transfers per second on any machine.
func TestSaturateLimitsSessionsOfTransfers(t *testing.T) {
	for workload, want := range map[string]int{
		"{name: bank}": 512,
		"{name: transfer-skewed, accounts: 8191}":  512,
		"{name: transfer-skewed, accounts: 8192}":  4096,
		"{name: transfer-skewed, accounts: 20000}": 4096,
	} {
		c := Command{Scenario: "saturate", Systems: []string{"calvin"}, Set: []string{"workload=" + workload}}
		s, err := c.Effective()
		if err != nil {
			t.Fatal(err)
		}
		if got := c.Params(s).MaxSessions; got != want {
			t.Errorf("%s: at most %d sessions, want %d", workload, got, want)
		}
	}
}
