package validity

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/flaws"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// used returns a 10 s trial on two cores, with a 100 ms deadline and the given resource usage.
func used(u results.Usage) record.Input {
	in := recordtest.UncheckedTrial()
	in.Facts.Usage = &u
	return in
}

func TestUsageGates(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		name, gate string
		u          results.Usage
		want       string
	}{
		{"half of the time", "generator CPU", results.Usage{Cores: 2, Generator: 5 * time.Second}, passes},
		{"80 %", "generator CPU", results.Usage{Cores: 2, Generator: 8 * time.Second}, passes},
		{"81 %", "generator CPU", results.Usage{Cores: 2, Generator: 8100 * msec}, fails},
		{"a tenth of the deadline", "GC pauses", results.Usage{Pauses: 4, PauseMax: 10 * msec}, passes},
		{"more", "GC pauses", results.Usage{Pauses: 4, PauseMax: 11 * msec}, fails},
		{"quiet", "machine noise", results.Usage{Machine: &results.Noise{Cores: 2}}, passes},
		{"at the bounds", "machine noise", results.Usage{Machine: &results.Noise{Cores: 2, Stalled: 2500 * msec, Steal: 400 * msec, Others: 2 * time.Second}}, passes},
		{"waiting", "machine noise", results.Usage{Machine: &results.Noise{Cores: 2, Stalled: 2501 * msec}}, warns},
		{"stolen", "machine noise", results.Usage{Machine: &results.Noise{Cores: 2, Steal: 401 * msec}}, warns},
		{"others", "machine noise", results.Usage{Machine: &results.Noise{Cores: 2, Others: 2001 * msec}}, warns},
		{"others on more cores", "machine noise", results.Usage{Machine: &results.Noise{Cores: 4, Others: 2001 * msec}}, passes},
	} {
		s := analyze(used(c.u))
		wants(t, c.name, gateOf(t, s.Gates, c.gate), c.want)
		if s.Valid() != (c.want != fails) {
			t.Errorf("%s: valid %v", c.name, s.Valid())
		}
	}
	// Noise fails the trial only if the load generator was late.
	in := used(results.Usage{Machine: &results.Noise{Cores: 2, Others: 5 * time.Second}})
	for i := range in.Samples {
		if s := &in.Samples[i]; s.Class == bench.Main {
			s.Sent += 11 * msec
			s.Done += 11 * msec
		}
	}
	g := gateOf(t, analyze(in).Gates, "machine noise")
	wants(t, "late", g, fails)
	recordtest.WantNumbers(t, g.Saw, "25.0")
	messages.Check(t, "late", g.Saw)
	if !strings.HasPrefix(g.Do, "Stop other work") {
		t.Errorf("the remedy is %q", g.Do)
	}
	if g := gateOf(t, analyze(recordtest.Sharing(in)).Gates, "machine noise"); !strings.Contains(g.Do, "--jobs") {
		t.Errorf("the remedy for a shared trial is %q", g.Do)
	}
}

// TestUsageUnknown covers older files without resource usage, and virtual time.
func TestUsageUnknown(t *testing.T) {
	in := recordtest.UncheckedTrial()
	in.Facts.Virtual = true
	for name, in := range map[string]record.Input{"not measured": recordtest.UncheckedTrial(), "virtual": in} {
		for _, g := range analyze(in).Gates {
			if g.Name == "generator CPU" || g.Name == "GC pauses" || g.Name == "machine noise" {
				t.Errorf("%s: %+v", name, g)
			}
		}
	}
}

// Saturated CPUs qualify the downtime of local servers, and leave the trial valid.
func TestServerCPU(t *testing.T) {
	for _, c := range []struct {
		host     string
		stalled  time.Duration // in percent
		downtime float64
		want     bool
	}{
		{"sandbox", 90, 3000, true},
		{"sandbox", 90, 0, false},
		{"sandbox", 40, 3000, false},
		{"ssh", 90, 3000, false},
		{"inproc", 90, 3000, false},
	} {
		in := recordtest.FailoverTrial(3 * time.Second)
		in.Facts.Host = c.host
		in.Facts.Usage = &results.Usage{Cores: 2, Machine: &results.Noise{Cores: 2, Stalled: in.Facts.Duration * c.stalled / 100}}
		s := analyze(in)
		checks := Affecting(&in.Facts, s.Gates, s.ByFault[0], flaws.Downtime, c.downtime)
		warned := slices.ContainsFunc(checks, func(g *Gate) bool { return g.Name == gateServerCPU && !Invalidates(g, &in.Facts) })
		if warned != c.want || !s.Valid() {
			t.Errorf("%+v: warned %t, valid %t", c, warned, s.Valid())
		}
	}
}

// Nodes that are slow under a CPU limit are no reason to blame the machine, but a busy machine is still found.
func TestCPULimitIsNoMachineNoise(t *testing.T) {
	in := used(results.Usage{Cores: 2, Machine: &results.Noise{Cores: 2}})
	in.Facts.CPULimit = 0.05
	in.Faults = []bench.Interval{{Fault: "throttle(n1, 0.01)", Start: 9 * time.Second, HealFrom: 9500 * msec, End: 9500 * msec, Evidence: "e"}}
	for i := range in.Samples { // the nodes run for a moment in each second
		s := &in.Samples[i]
		s.Done = s.Done.Truncate(time.Second) + time.Second
		if s.Class == bench.Main && i%10 == 0 {
			s.Outcome = bench.Unknown
		}
	}
	gates := analyze(in).Gates
	wants(t, "quiet", gateOf(t, gates, GateNoise), passes)
	for _, name := range []string{GateThreshold, GateBaseline} {
		if g := gateOf(t, gates, name); !strings.Contains(g.Do, "cpu.limit") || strings.Contains(g.Do, "other work") {
			t.Errorf("%s: %+v", name, g)
		}
	}
	in.Facts.Usage.Machine.Others = in.Facts.Duration
	wants(t, "busy", gateOf(t, analyze(in).Gates, GateNoise), warns)
}

func TestInexactQuotaInvalidatesDowntime(t *testing.T) {
	for inexact, valid := range map[time.Duration]bool{0: true, 100 * msec: true, 3 * time.Second: false} {
		in := recordtest.FailoverTrial(3 * time.Second)
		in.Facts.Usage = &results.Usage{Cores: 2, Servers: &results.Servers{Inexact: inexact}}
		s := analyze(in)
		affected := slices.ContainsFunc(Affecting(&in.Facts, s.Gates, s.ByFault[0], flaws.Downtime, 3000), func(g *Gate) bool { return g.Name == gateQuota })
		if s.Valid() != valid || affected == valid {
			t.Errorf("inexact for %v: valid %t, and the downtime is affected: %t", inexact, s.Valid(), affected)
		}
	}
}
