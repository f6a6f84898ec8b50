package cmd

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/testbed/support/clitest"
)

type stormPolicy struct {
	name, settings string
	staysDown      bool
}

// stormPolicies differ in whether they keep a system down after the same trigger.
func stormPolicies(tries int) []stormPolicy {
	return []stormPolicy{
		{"one attempt", "tries=1", false},
		{"plain retries", fmt.Sprintf("tries=%d, budget=none", tries), true},
		{"a budget", fmt.Sprintf("tries=%d, budget=10%%", tries), false},
	}
}

// oneCellOfRetries returns the arguments that reduce the scenario retries to its longest trigger, with one policy.
func oneCellOfRetries(settings string, more ...string) []string {
	policy := "load.policy=leader + retry(timeout=1s, backoff=0s, to=same, writes=all, " + settings + ")"
	return append([]string{"retries", "--set", "matrix=", "--set", policy}, more...)
}

// wantStorm checks the end of a trial, and what the summary says. It takes 15 s, so that one stall of a real server does not decide.
func wantStorm(t *testing.T, s *analysis.Summary, summary string, want bool) {
	t.Helper()
	var due, good, attempts float64
	for _, b := range s.Timeline[len(s.Timeline)-int(15000/s.BinMS):] {
		due += float64(b.Due)
		good += float64(b.Good)
		attempts += float64(b.Attempts)
	}
	t.Logf("%.0f requests at the end: %.0f good, %.0f attempts; goodput was back %v ms after healing", due, good, attempts, s.Episodes[0].HealBack)
	stormed := good < 0.1*due && attempts > 3*due
	if !s.Facts.Virtual { // in a lasting storm, real etcd serves bursts of up to a quarter of the requests in time
		stormed = good < 0.5*due && attempts > 2*due
	}
	recovered := good > 0.9*due && attempts < 1.2*due
	if want && !stormed || !want && !recovered {
		t.Errorf("want a retry storm at the end: %v", want)
	}
	saysStorm := strings.Contains(summary, "the load ended. In that time, attempts outnumbered requests")
	if saysStorm != want || s.Verdict != analysis.VerdictOK {
		t.Errorf("the verdict is %s, and the summary is:\n%s", s.Verdict, summary)
	}
}

func TestRetryStormInVirtualTime(t *testing.T) {
	for _, p := range stormPolicies(4) {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			scenario := effective(t, flags(t, oneCellOfRetries(p.settings)...))
			s, _ := simulateTrial(t, assembly.List(scenario)[0])
			wantStorm(t, &s, oneLine(summaryText(t, s)), p.staysDown)
			if e := &s.Episodes[0]; e.Censored != p.staysDown || !p.staysDown && e.HealBack > 2000 {
				t.Errorf("goodput was back %v ms after healing, censored: %v", e.HealBack, e.Censored)
			}
		})
	}
}

// From the trigger on, the load is 35% of what etcd can serve with its CPU quota on this machine. One attempt per request
// then leaves room to catch up, and eight are too many even for the larger batches of a backlog. Both margins are wide,
// because that capacity varies by 40% between runs. Before the trigger the load is lower, so that a stall of the machine
// cannot start the storm.
//
// The test does not run in parallel with others. Servers have a lower priority than tests, so a test that keeps the CPUs
// busy would deny etcd even this quota, and so be a second trigger.
func TestRetryStormOnEtcd(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short: runs four trials of etcd")
	}
	needsSystem(t, "etcd")
	run := func(t *testing.T, settings string, more ...string) (*analysis.Summary, string) {
		dir := filepath.Join(t.TempDir(), "run")
		args := append([]string{"run"}, oneCellOfRetries(settings, "--systems", "etcd", "--time", "real", "--set", "cpu={limit: 0.06}", "--out", dir)...)
		out, errs, code := ninesWithEnv(t, nil, append(args, more...)...)
		clitest.WantCompleted(t, dir, code, out+errs, tooShortForP99)
		return &readWatch(t, dir).Summary, oneLine(out)
	}
	peak, _ := run(t, "tries=1", "--duration", "6s", "--set", "faults=[]", "--set", "load={arrivals: closed, sessions: 512, policy: leader}")
	t.Logf("etcd serves %.0f writes per second", peak.Throughput)
	load := fmt.Sprintf("load.schedule=[{at: 0s, rate: %.0f}, {at: 5s, rate: %.0f}]", 0.15*peak.Throughput, 0.35*peak.Throughput)
	for _, p := range stormPolicies(8) {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			s, summary := run(t, p.settings, "--duration", "35s", "--set", load, "--set", "load.rate=")
			wantStorm(t, s, summary, p.staysDown)
		})
	}
}
