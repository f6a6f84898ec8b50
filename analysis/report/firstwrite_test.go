package report

import (
	"math"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

const faultAt = 4 * time.Second

// stalledWrites holds writes back from the first of some times until the second, and then until each
// further one. The times are in seconds since the fault.
func stalledWrites(times ...float64) func(*bench.Sample) {
	at := func(i int) time.Duration { return faultAt + time.Duration(times[i]*float64(time.Second)) }
	return func(s *bench.Sample) {
		for i := 1; i < len(times) && s.Kind == bench.Write; i++ {
			if s.Due >= at(i-1) && s.Due < at(i) {
				s.Done = at(i)
			}
		}
	}
}

// silentPrimary accepts no write for 18 s, and then completes writes only every 2 s.
var silentPrimary = stalledWrites(0, 18, 20, 22, 24, 26, 28, 30, 32)

// injected returns a run with a fault that lasts 34 s.
func injected(serve func(*bench.Sample)) analysis.Input {
	in := asRun(watched(42*time.Second, serve, faultAt))
	f := &in.Faults[0]
	f.Fault, f.For, f.HealFrom, f.End = "host-down(leader)", 34*time.Second, 38*time.Second, 38*time.Second
	in.Facts.Host = "sandbox"
	return in
}

func TestFirstWriteAfterAFault(t *testing.T) {
	straggler := func(s *bench.Sample) {
		if silentPrimary(s); s.Due == faultAt-20*msec {
			s.Done = faultAt + time.Second
		}
	}
	for name, c := range map[string]struct {
		in    analysis.Input
		want  float64 // in seconds
		shown string
	}{
		"one outage, then bursts":           {injected(silentPrimary), 18, "18.0 s"},
		"a longer outage follows":           {injected(stalledWrites(0, 5, 25)), 5, "5.00 s"},
		"a write from before the fault":     {injected(straggler), 18, "18.0 s"},
		"writes stop late":                  {injected(stalledWrites(10, 20)), 20, "20.0 s"},
		"one outage":                        {injected(stalledWrites(0, 18)), 18, ""},
		"a negligible second outage":        {injected(stalledWrites(0, 18, 18.5)), 18, ""},
		"an outage only after healing":      {injected(stalledWrites(34, 36)), 0, ""},
		"an annotation":                     {watched(42*time.Second, silentPrimary, faultAt), 18, "18.0 s"},
		"an annotation well before":         {watched(42*time.Second, stalledWrites(10, 20), faultAt), 20, ""},
		"an annotation during the outage":   {watched(42*time.Second, silentPrimary, faultAt+3*time.Second), 15, "15.0 s"},
		"writes that never succeed, so far": {injected(stalledWrites(0, 40)), 38, ""},
	} {
		t.Run(name, func(t *testing.T) {
			all := analyzed(c.in)
			if got := all[0].Episodes[0].Failover.Write; !(math.Abs(float64(got.After)-1000*c.want) <= 40) {
				t.Errorf("first write after %+v, want %v s", got, c.want)
			}
			summary := summaryOf(t, all, View{})
			checkLayout(t, name, summary, 80)
			firstWrite := metric.FirstWrite.Metric().Label
			if c.shown == "" {
				mustNotSay(t, strings.ToLower(summary), firstWrite)
				return
			}
			mustSay(t, text(tablesIn(all, "results")...), "write downtime | "+firstWrite)
			mustSay(t, summary, "s "+c.shown)
		})
	}
}

func TestFirstWriteIsDefined(t *testing.T) {
	golden.Open(t).Check(t, "verbose summary", summaryOf(t, analyzed(injected(silentPrimary)), View{Verbose: true}))
}

func TestTableOfFaultsShowsTheFirstWrite(t *testing.T) {
	var all []analysis.Summary
	for _, system := range []string{"bursts", "plain"} {
		for _, fault := range []string{"crash(leader)", "host-down(leader)"} {
			serve := stalledWrites(0, 30)
			if system == "bursts" && fault != "crash(leader)" {
				serve = silentPrimary
			}
			in := injected(serve)
			in.Faults[0].Fault = fault
			in.Facts.System, in.Facts.Variant = system+",fault="+fault, []results.Variable{{Name: "fault", Value: fault}}
			s := analyzed(in)[0]
			for s.Facts.Repeat = 1; s.Facts.Repeat <= 6; s.Facts.Repeat++ {
				all = append(all, s)
			}
		}
	}
	got := text(tablesIn(all, "results")...)
	golden.Open(t).Check(t, "table", got)
	if n := strings.Count(got, "| 18.0 s |"); n != 1 {
		t.Errorf("%d times to the first write, want only that of bursts under host-down:\n%s", n, got)
	}
}
