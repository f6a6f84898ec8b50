package project

import (
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/testbed/support/golden"
)

// sixKills are six faults a year, whose repair takes 3 minutes.
func sixKills() Entry {
	e := yearly("kill(leader)", 6)
	e.Repair = Constant(180)
	return e
}

// Six incidents of 20 to 40 minutes are 10,600 s a year, whatever the repair time.
func TestIncidentsCountInFull(t *testing.T) {
	p := year(t, System{Name: "x", Episodes: outages("kill(leader)", 1200, 1800, 2400, 1500, 2000, 1700)}, sixKills())
	near(t, "E", p.Mid.Expected, 10_600, 1e-3)
	if p.SLOResult != SLOMissed || p.To < 10_600 || p.High.Years.AtWorst > 0.1 {
		t.Errorf("%v to %v s: the SLO is %s, and met in %v of the years at worst", p.From, p.To, p.SLOResult, p.High.Years.AtWorst)
	}
	golden.Open(t).Check(t, "warnings", strings.Join(p.Warnings, "\n"))
}

// Each system has 100 failovers of 1 s, which meet the SLO, and something that the estimate does not cover.
func TestSLOIsNotMetByAssumption(t *testing.T) {
	messages := golden.Open(t)
	quick := slices.Repeat([]injection{{fault: "kill(leader)", length: 60, writes: 1}}, 100)
	with := func(n int, j injection) System {
		return collected(slices.Concat(quick, slices.Repeat([]injection{j}, n)))
	}
	good := year(t, collected(quick), sixKills())
	if good.SLOResult != SLOMet || good.Warnings != nil {
		t.Fatalf("the SLO is %s: %q", good.SLOResult, good.Warnings)
	}
	for name, s := range map[string]System{
		"failovers slower than the repair": with(100, injection{fault: "kill(leader)", length: 7200, writes: 3000}),
		"faults longer than the repair":    with(100, injection{fault: "kill(leader)", length: 3000, writes: 3000}),
		"slow recovery from short faults":  with(100, injection{fault: "kill(leader)", length: 0.5, writes: 3000}),
		"an unfinished outage":             with(1, injection{fault: "kill(leader)", length: 60, writes: 70, unfinished: true}),
		"a service that never came back":   with(1, injection{fault: "kill(leader)", length: 60, writes: 70, stuck: true}),
		"the same in an invalid trial":     with(1, injection{fault: "kill(leader)", length: 60, writes: 70, stuck: true, invalid: true}),
		"long outages in invalid trials":   with(50, injection{fault: "kill(leader)", length: 60, writes: 3000, invalid: true}),
		"unobserved time":                  with(50, injection{fault: "kill(leader)", length: 60, writes: 1, unobserved: 3000}),
		"a fault without a rate":           with(1, injection{fault: "kil(leader)", length: 60, writes: 30}),
	} {
		p := year(t, s, sixKills())
		if p.SLOResult == SLOMet {
			t.Errorf("%s: the SLO is met, with up to %v s", name, p.To)
		}
		messages.Check(t, name, strings.Join(p.Warnings, "\n"))
	}
	p := year(t, with(1, injection{fault: "pause", length: 60, writes: 30}), sixKills(), yearly("pause", 0))
	if p.SLOResult != SLOMet {
		t.Errorf("with a rate of 0, the SLO is %s", p.SLOResult)
	}
	messages.Check(t, "a rate of 0", strings.Join(p.Warnings, "\n"))
}

// An outage before the first fault has no rate. It matters if it exceeds the SLO by itself.
func TestOutagesWithoutAFault(t *testing.T) {
	for length, want := range map[analysis.MS]SLOResult{100: SLOMet, 4000: SLOInconclusive} {
		s := injection{fault: "kill(leader)", length: 60, writes: 1}.summary()
		s.Facts.Duration = time.Hour
		s.Episodes[0].Start = 5000
		s.SLO.List = []analysis.Outage{{Start: 0, Length: length}, {Start: 4990, Length: 1000}}
		p := year(t, Collect([]Run{{Summaries: []analysis.Summary{s}}}, SLOOutage)[0], sixKills())
		if p.SLOResult != want || (p.Warnings == nil) != (want == SLOMet) {
			t.Errorf("%v ms: the SLO is %s: %q", length, p.SLOResult, p.Warnings)
		}
	}
}

// A system is not ranked first because the trial in which it never recovered has no verdict.
func TestUnrecoveredSystemIsNotBetter(t *testing.T) {
	quick := slices.Repeat([]injection{{fault: "kill(leader)", length: 600, writes: 1}}, 100)
	slow := year(t, collected(slices.Repeat([]injection{{fault: "kill(leader)", length: 600, writes: 100}}, 100)), sixKills())
	if !Compare(year(t, collected(quick), sixKills()), slow).Less {
		t.Fatal("quick and slow failovers are not ranked")
	}
	quick[0].stuck = true
	if d := Compare(year(t, collected(quick), sixKills()), slow); d.Less {
		t.Errorf("ranked: %+v", d)
	}
}

// The lost writes that made a trial a violation are not left out with it.
func TestLossesOfExcludedTrialsCount(t *testing.T) {
	s := System{Name: "x", Episodes: outages("kill(leader)", 1, 1)}
	s.Episodes[0].Gone = &Gone{}
	s.excluded = []Episode{{Fault: "kill(leader)", Gone: &Gone{Seconds: 4}}, {Fault: "kill(leader)", Gone: &Gone{}}}
	near(t, "lost", year(t, s, sixKills()).Lost.Expected, 6*4/2, 1e-9)
}
