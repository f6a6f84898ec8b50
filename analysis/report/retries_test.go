package report

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/speed"
	"nines/analysis/plot"
	"nines/analysis/plot/plottest"
	"nines/results"
)

// throttled returns a trial of 10 s whose fault is healed after 4 s. From then on, clients send some attempts per request.
func throttled(attempts uint32, change func(*analysis.Episode)) analysis.Summary {
	stall := plottest.Stall{Fault: "throttle(leader, 0.1)", Nodes: []string{"n1"}, From: 2, To: 4, Gap: 2}
	s := plottest.Trial(plottest.Service{Name: "raft", Median: 1, Stalls: []plottest.Stall{stall}}, plottest.Config{Seconds: 10, Rate: 100, Seed: 1})
	for i := 40; attempts > 1 && i < len(s.Timeline); i++ {
		s.Timeline[i].Attempts = attempts * s.Timeline[i].Due
	}
	e := &s.Episodes[0]
	e.For = 2000
	e.Outcome = downtime.Outcome{Ending: downtime.UntilHealed}
	change(e)
	return s
}

func neverRecovers(e *analysis.Episode) { e.HealBack, e.Censored = 5600, true }

func TestSummarySaysWhatOutlastedTheFault(t *testing.T) {
	const storm = " In that time, attempts outnumbered requests 4.00 to 1."
	const stillDown = "Stayed down: in raft #1, the service was still down 6 s after throttle(leader, 0.1) was healed, when the load ended."
	for _, c := range []struct {
		name     string
		attempts uint32
		change   func(*analysis.Episode)
		want     string
	}{
		{"down to the end", 4, func(e *analysis.Episode) {
			e.Outcome = downtime.Outcome{Ending: downtime.BeyondHealing, After: 6000, Censored: true}
		}, stillDown + storm},
		{"down to the end, which an election could explain", 4, func(e *analysis.Episode) {
			neverRecovers(e)
			e.Outcome = downtime.Outcome{Ending: downtime.UntilHealed, After: 6000, Censored: true}
		}, stillDown + storm},
		{"recovered, with a short outage at the end", 4, func(e *analysis.Episode) {
			neverRecovers(e)
			e.Outcome.Ending, e.OutWrites.Censored = analysis.Recovered, true
		}, "Stayed overloaded"},
		{"back late, without retries", 1, func(e *analysis.Episode) {
			e.Outcome = downtime.Outcome{Ending: downtime.BeyondHealing, After: 5000}
		}, "the last outage ended 5 s after throttle(leader, 0.1) was healed."},
		{"a few requests succeed", 4, neverRecovers, "Stayed overloaded: in raft #1, goodput had not recovered 5.6 s after"},
		{"only the outage ends", 4, func(e *analysis.Episode) {
			neverRecovers(e)
			e.Outcome = downtime.Outcome{Ending: downtime.BeyondHealing, After: 5000}
		}, "Stayed overloaded"},
		{"back with the fault", 4, func(*analysis.Episode) {}, ""},
	} {
		var out strings.Builder
		if err := Ending(&out, []analysis.Summary{throttled(c.attempts, c.change)}, View{}); err != nil {
			t.Fatal(err)
		}
		got := strings.Join(strings.Fields(out.String()), " ")
		says := strings.Contains(got, "Stayed down") || strings.Contains(got, "Stayed overloaded")
		if says != (c.want != "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: want %q in:\n%s", c.name, c.want, &out)
		}
	}
}

// summaryLine returns the summary of a trial without its line breaks.
func summaryLine(t *testing.T, s analysis.Summary) string {
	t.Helper()
	return flat(summaryOf(t, []analysis.Summary{s}, View{}))
}

func TestStayedOverloadedNeedsEvidence(t *testing.T) {
	for _, c := range []struct {
		name     string
		election time.Duration
		retries  uint32 // per 1000 requests
		want     bool
	}{
		{"a storm", time.Second, 3000, true},
		{"the default budget is used up", time.Second, 100, true},
		{"a few retries", time.Second, 10, false},
		{"an election could explain it", 2 * time.Second, 3000, false},
	} {
		s := throttled(1, neverRecovers)
		s.Facts.Election = c.election
		for i := range s.Timeline {
			s.Timeline[i].Due = 1000
			s.Timeline[i].Attempts = 1000 + c.retries
		}
		if got := summaryLine(t, s); strings.Contains(got, "Stayed overloaded") != c.want {
			t.Errorf("%s: want the finding (%t) in:\n%s", c.name, c.want, got)
		}
	}
}

func TestAttemptsAreDescribedOnlyWithRetries(t *testing.T) {
	s := throttled(1, func(e *analysis.Episode) { e.Outcome = downtime.Outcome{Ending: downtime.BeyondHealing, After: 5000} })
	got := summaryLine(t, s)
	mustSay(t, got, "Stayed down")
	mustNotSay(t, got, "In that time")

	for i := range s.Timeline {
		s.Timeline[i].Attempts = s.Timeline[i].Due
	}
	s.Timeline[50].Attempts++
	mustSay(t, summaryLine(t, s), "In that time, retries added little or no load.")
}

// An earlier fault that is still active explains an outage, until it is healed too.
func TestStayedDownCountsFromTheLastHealing(t *testing.T) {
	for _, c := range []struct {
		name     string
		healed   analysis.MS // the earlier fault
		after    analysis.MS
		censored bool
		want     string
	}{
		{"never healed", 0, 6000, true, ""},
		{"healed at the end", 10_000, 6000, true, ""},
		{"back soon after it", 8000, 4200, false, ""},
		{"down to the end", 8000, 6000, true, "still down 2 s after isolate(n2) was healed"},
		{"back long after it", 4500, 5500, false, "ended 5 s after isolate(n2) was healed"},
		{"healed first", 3000, 6000, true, "still down 6 s after throttle(leader, 0.1) was healed"},
	} {
		s := throttled(4, func(e *analysis.Episode) {
			e.Outcome = downtime.Outcome{Ending: downtime.BeyondHealing, After: c.after, Censored: c.censored}
			if c.censored {
				neverRecovers(e)
			}
		})
		earlier := s.Episodes[0]
		earlier.Fault, earlier.Start, earlier.HealFrom, earlier.Until = "isolate(n2)", 1000, c.healed, 2000
		earlier.Outcome = downtime.Outcome{Ending: analysis.Unharmed}
		s.Episodes = []analysis.Episode{earlier, s.Episodes[0]}
		var out strings.Builder
		if err := Ending(&out, []analysis.Summary{s}, View{}); err != nil {
			t.Fatal(err)
		}
		got := strings.Join(strings.Fields(out.String()), " ")
		if strings.Contains(got, "Stayed ") != (c.want != "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: want %q in:\n%s", c.name, c.want, &out)
		}
	}
}

// With few probes before the fault, a retry storm raises the floor. That says nothing about the healthy service, and
// hides nothing unless some pause was below that floor.
func TestFloorOfARetryStorm(t *testing.T) {
	for excused, want := range map[analysis.MS]bool{0: false, 2800: true} {
		s := throttled(4, neverRecovers)
		s.Gaps.Floor, s.Gaps.NoiseFloor = 3340, excused
		var out strings.Builder
		if err := Ending(&out, []analysis.Summary{s}, View{}); err != nil {
			t.Fatal(err)
		}
		got := strings.Join(strings.Fields(out.String()), " ")
		if strings.Contains(got, "up to 3.34 s may have gone uncounted") != want || strings.Contains(got, "is healthy") {
			t.Errorf("after an uncounted pause of %v ms: want a note (%t) that does not call the service healthy:\n%s", excused, want, &out)
		}
	}
}

func TestRetrySweepHasATableAndAChart(t *testing.T) {
	var all []analysis.Summary
	for i, tries := range []uint32{1, 4} {
		for _, rate := range []float64{200, 100} {
			s := throttled(tries, func(e *analysis.Episode) { e.HealBack = 300 })
			if tries == 4 && rate == 200 {
				neverRecovers(&s.Episodes[0])
			}
			f := &s.Facts
			f.Policy = fmt.Sprintf("leader + retry(tries=%d, timeout=1s)", tries)
			f.System = fmt.Sprintf("raft,policy#%d,rate=%v", i+1, rate)
			f.Variant = []results.Variable{{Name: "policy", Value: f.Policy}, {Name: "rate", Value: fmt.Sprint(rate)}}
			f.Rate, f.AttemptTimeout = rate, 1e9
			all = append(all, s)
		}
	}
	mustSay(t, text(tablesIn(all, "sweeps")...), "tries=1 | 200/s | 300 ms", "tries=4 | 100/s | 300 ms", "tries=4 | 200/s | ≥ 5.60 s")
	mustSay(t, text(tablesIn(all, "after-healing")...), "≥ 5.60 s | 4.00", "300 ms | 1.00")
	charts := plot.Sweeps(all)
	if len(charts) == 0 || charts[0].Name != "retries" {
		t.Fatalf("got the charts %q, want that of retries first", chartNames(all))
	}
	mustSay(t, charts[0].Alt, "300 ms at 100/s, ≥ 5.6 s at 200/s")
	if _, err := charts[0].SVG(plot.Narrow); err != nil {
		t.Error(err)
	}
}

// Retry policies at one load are told apart by their recovery times, however many there are.
func TestRetryPoliciesHaveRecoveryTimesWithoutASweep(t *testing.T) {
	for _, policies := range []uint32{2, 8} {
		var all []analysis.Summary
		for tries := uint32(1); tries <= policies; tries++ {
			s := throttled(tries, func(e *analysis.Episode) { e.HealBack = 300 })
			if tries == 2 {
				neverRecovers(&s.Episodes[0])
			}
			f := &s.Facts
			f.Policy, f.System = fmt.Sprintf("retry(tries=%d, timeout=1s)", tries), fmt.Sprintf("raft,policy#%d", tries)
			f.Variant, f.AttemptTimeout = []results.Variable{{Name: "policy", Value: f.Policy}}, time.Second
			s.Under = []speed.Under{{Number: 1, Fault: s.Episodes[0].Fault, Seconds: 1}}
			all = append(all, s)
		}
		mustSay(t, text(summarize(all).Brief().Tables[0]), "goodput recovery after healing", "300 ms", "≥ 5.60 s")
	}
}
