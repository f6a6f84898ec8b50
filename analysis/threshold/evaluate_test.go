package threshold

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/results"
	"nines/testbed/support/golden"
)

// trial has one injection of kill(leader) for each write outage, whose lengths are in ms.
func trial(system string, repeat int, outages ...analysis.MS) *analysis.Summary {
	measured := analysis.Outages{Measured: true, Resolution: 10, Threshold: 30}
	s := &analysis.Summary{
		Valid: true, Verdict: analysis.VerdictOK, Throughput: 100, Gaps: measured, Counts: analysis.Counts{Due: 1000, OK: 999},
		Facts:  results.Facts{Trial: fmt.Sprintf("%s-%d", system, repeat), System: system, Repeat: repeat},
		ByKind: []analysis.KindOut{{Kind: "write", Gaps: measured}}, Writes: &analysis.Writes{Acknowledged: 100},
	}
	for i, length := range outages {
		start := analysis.MS(10_000 * (i + 1))
		addWriteOutage(s, start, length)
		s.Episodes = append(s.Episodes, analysis.Episode{
			Fault: "kill(leader)", Evidence: "killed", Start: start, Until: start + 10_000,
			OutWrites: analysis.Stretches{Total: length}, Outcome: downtime.Outcome{Ending: analysis.Recovered},
		})
	}
	return s
}

func addWriteOutage(s *analysis.Summary, start, length analysis.MS) {
	writes := &s.ByKind[0].Gaps
	writes.List, writes.Total = append(writes.List, analysis.Outage{Start: start, Length: length}), writes.Total+length
}

// repeated has one trial for each outage.
func repeated(system string, outages ...analysis.MS) (all []*analysis.Summary) {
	for i, length := range outages {
		all = append(all, trial(system, i+1, length))
	}
	return all
}

func with(s *analysis.Summary, change func(*analysis.Summary)) *analysis.Summary {
	change(s)
	return s
}

func invalid(s *analysis.Summary) {
	s.Valid, s.Gates = false, []analysis.Gate{{Name: "a check that affects every metric"}}
}

func unfinished(s *analysis.Summary) {
	s.Episodes[0].OutWrites.Censored, s.ByKind[0].Gaps.List[0].Censored = true, true
}

// expecting returns a function that evaluates a threshold. Each wanted result is the status and the start of
// the subject, optionally followed by a colon and by values that the detail must have, separated by " ... ".
// The details are also compared with the test's golden messages, which are numbered in order.
func expecting(t *testing.T) func(text string, trials, baseline []*analysis.Summary, want ...string) {
	messages, n := golden.Open(t), 0
	return func(text string, trials, baseline []*analysis.Summary, want ...string) {
		t.Helper()
		c, err := Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, r := range c.results(trials, baseline) {
			got = append(got, fmt.Sprintf("%s %s: %s", []string{"inconclusive", "pass", "fail"}[r.Status], r.Subject, r.Detail))
		}
		if !slices.EqualFunc(got, want, matches) {
			t.Errorf("%s:\n got %q\nwant %q", text, got, want)
		}
		n++
		messages.Check(t, fmt.Sprintf("%02d %s", n, text), strings.Join(got, "\n"))
	}
}

func matches(got, want string) bool {
	start, values, _ := strings.Cut(want, ": ")
	for value := range strings.SplitSeq(values, " ... ") {
		if value != "" && !strings.Contains(got, " "+value) && !strings.Contains(got, "("+value) {
			return false
		}
	}
	return strings.HasPrefix(got, start)
}

func of(trials ...*analysis.Summary) []*analysis.Summary { return trials }

func TestEveryInjectionMustMeetTheBound(t *testing.T) {
	expect := expecting(t)
	trials := of(trial("a", 1, 1000, 1000, 1000), trial("a", 2, 1000, 5004), trial("b", 1, 2000, 2000, 2000))
	expect("write_downtime < 5s", trials, nil, "fail a: 5.004 s ... a-2", "pass b: 2 s")
	expect("median(write_downtime(a)) < 5s", trials, nil, "pass a, kill(leader): 1 s")
	expect("write_downtime(b) < 2s", trials, nil, "fail b")
	expect("write_downtime(b) <= 2s", trials, nil, "pass b")
	expect("write_downtime(a) > 1.5s", trials, nil, "fail a: 1 s")
	expect("error_rate(b) <= 0.1%", trials, nil, "pass b: 0.1%")
	expect("error_rate(b) = 0", trials, nil, "fail b: 0.1%")
	trials[1].Episodes[1].Outcome.Ending = downtime.Livelock
	expect("outcome = recovered", trials, nil, "fail a: 4 recovered, 1 livelock", "pass b")
	trials[1].Episodes[1].Fault = "pause(leader)"
	expect("write_downtime(fault=kill(leader)) < 5s", trials, nil, "pass a", "pass b")
}

func TestDowntimeOutsideInjectionsCounts(t *testing.T) {
	expect := expecting(t)
	early := func(s *analysis.Summary) { addWriteOutage(s, 0, 6000) }
	expect("write_downtime < 5s", of(with(trial("a", 1, 1000), early)), nil, "fail a: 6 s ... a-1")
	expect("write_downtime < 5s", of(with(trial("a", 1), early)), nil, "fail a: 6 s")
	split := with(trial("a", 1, 3000), func(s *analysis.Summary) { s.Episodes[0].OutWrites = analysis.Stretches{Total: 1000, Censored: true} })
	expect("write_downtime < 2s", of(split), nil, "fail a: 3 s")
	expect("write_downtime < 5s", of(split), nil, "pass a: 3 s")
	expect("write_downtime = 0", of(trial("a", 1)), nil, "pass a: 0 ms")
}

func TestWhatIsUnknownDoesNotPass(t *testing.T) {
	expect := expecting(t)
	for _, x := range []struct {
		text   string
		change func(*analysis.Summary)
		want   string
	}{
		{"write_downtime < 5s", unfinished, "inconclusive a: 1 s"},
		{"write_downtime < 1s", unfinished, "fail a: 1 s"},
		{"write_downtime < 5s", func(s *analysis.Summary) { s.Episodes[0].NA = "no leader" }, "inconclusive a: kill(leader)"},
		{"write_downtime < 5s", func(s *analysis.Summary) { s.Episodes[0].Evidence = "" }, "inconclusive a"},
		{"write_downtime < 5s", func(s *analysis.Summary) { s.ByKind = nil }, "inconclusive a: write_downtime"},
		{"write_downtime < 5s", func(s *analysis.Summary) { s.Facts.Failure = "it hung" }, "inconclusive a"},
		{"write_downtime < 5s", invalid, "inconclusive a"},
		{"write_downtime(b) < 5s", func(*analysis.Summary) {}, `inconclusive write_downtime(b): "b"`},
		{"gap_max < 10ms", func(*analysis.Summary) {}, "inconclusive a: 30 ms"},
		{"lost_writes = 0", func(s *analysis.Summary) { s.Writes = nil }, "inconclusive a: lost_writes"},
		{"lost_writes = 0", func(s *analysis.Summary) { s.Writes.Unread = 1 }, "inconclusive a: 0"},
	} {
		expect(x.text, of(with(trial("a", 1, 1000), x.change)), nil, x.want)
	}
	expect("full_downtime < 5s", of(trial("a", 1, 1000), trial("b", 1)), nil, "pass a", "inconclusive b")
	expect("lost_writes = 0", of(trial("a", 1), with(trial("a", 2), func(s *analysis.Summary) { s.Writes = nil })), nil, "inconclusive a: a-2")
}

func TestInvalidTrials(t *testing.T) {
	expect := expecting(t)
	trials := of(trial("a", 1, 1000), with(trial("a", 2, 3000), invalid))
	expect("write_downtime < 5s", trials, nil, "pass a: 1 s ... a-1")
	expect("write_downtime < 2s", trials, nil, "inconclusive a: 3 s ... a-2")
	trials[1].Writes.Lost = 7
	expect("lost_writes = 0", trials, nil, "fail a: 7")
	trials[1].Verdict = analysis.VerdictIllegal
	expect("lost_writes = 0", trials, nil, "fail a: 7")
}

func TestBaseline(t *testing.T) {
	expect := expecting(t)
	base := repeated("a", 1000, 1010, 1020, 1030)
	const bound = "write_downtime < baseline + 10%"
	expect(bound, repeated("a", 1500, 1510, 1520, 1530), base, "fail a, kill(leader): 1.51 s ... 1.01 s ... +49.3% ... +45.6% ... +53%")
	expect(bound, repeated("a", 900, 1000, 1100, 1300), base, "pass a")
	expect(bound, repeated("a", 900, 2000, 2000, 2000), base, "inconclusive a: 7")
	expect(bound, repeated("a", 1000, 1000), base, "inconclusive a")
	expect(bound, repeated("b", 1000), base, "inconclusive b, kill(leader)", "inconclusive a, kill(leader)")
	expect("write_downtime < baseline + 600ms", repeated("a", 1500, 1510, 1520, 1530), base, "pass a")
	// A required improvement passes only if it is statistically significant.
	expect("write_downtime < baseline", repeated("a", 900, 910, 920, 1100), base, "inconclusive a")

	censored := repeated("a", 1000, 1010, 1020, 1030)
	for _, s := range censored {
		unfinished(s)
	}
	expect(bound, censored, base, "inconclusive a")

	// The interval of failovers that vary this much is wide, but the same seeds show that nothing got worse.
	varied := repeated("a", 1000, 1400, 1800, 2200)
	expect(bound, repeated("a", 1050, 1400, 1700, 2300), varied, "pass a")
	reseeded := repeated("a", 1050, 1400, 1700, 2300)
	reseeded[0].Facts.Seed = 7
	expect(bound, reseeded, varied, "pass a")
	// Only the same seeds can show a small improvement.
	improved := repeated("a", 950, 1350, 1750, 2150)
	expect("write_downtime < baseline", improved, varied, "pass a")
	improved[0].Facts.Seed = 7
	expect("write_downtime < baseline", improved, varied, "inconclusive a")

	lossy := repeated("a", 1, 1, 1, 1)
	lossy[3].Writes.Lost = 500
	expect("lost_writes <= baseline", lossy, base, "inconclusive a")
}

func TestOneSystemAgainstAnother(t *testing.T) {
	expect := expecting(t)
	trials := slices.Concat(repeated("a", 1000, 1010, 1020, 1030), repeated("b", 2000, 2010, 2020, 2030), repeated("c", 990, 1005, 1015, 1040))
	expect("write_downtime(a) < write_downtime(b)", trials, nil, "pass a, kill(leader)")
	expect("write_downtime < write_downtime(a)", trials, nil, "fail b, kill(leader)", "inconclusive c, kill(leader)")
	expect("write_downtime(a) < write_downtime(d)", trials, nil, "inconclusive a, kill(leader): write_downtime(d)")
}

// Writes are down for 900 ms, and new connections from 500 ms later for 700 ms. Later, writes are down for 100 ms.
func TestOutagesOfAnyKind(t *testing.T) {
	watch := func() *analysis.Summary {
		s := trial("a", 1, 900, 100)
		s.Facts.Incidents = []results.Incident{{Kind: results.NewConnectionsDown, From: 10500 * time.Millisecond, To: 11200 * time.Millisecond}}
		return s
	}
	wantStatuses(t, of(watch()), map[string]Status{
		"any_outage_max <= 1.2s": Pass, "any_outage_max <= 1199ms": Fail,
		"any_outage_total <= 1.3s": Pass, "any_outage_total <= 1299ms": Fail,
		"any_outages <= 2": Pass, "any_outages <= 1": Fail,
	})
	for _, change := range []func(*analysis.Summary){unfinished, invalid, func(s *analysis.Summary) { s.Facts.Incidents[0].Ongoing = true }} {
		wantStatuses(t, of(with(watch(), change)), map[string]Status{"any_outage_max < 5s": Inconclusive, "any_outage_total < 5s": Inconclusive})
	}
}

func TestMissingTrialsLeaveOnlyCertainBreaches(t *testing.T) {
	for text, want := range map[string]Status{
		"write_downtime < 5s": Inconclusive, "write_downtime < 500ms": Fail, "median(write_downtime) < 500ms": Inconclusive,
	} {
		r := evaluate(t, text, repeated("a", 1000), nil)
		if r.Doubt("a trial is missing"); r.Status != want {
			t.Errorf("%s: got %+v, want status %d", text, r, want)
		}
	}
}

func unrecovered(s *analysis.Summary) {
	s.Verdict, s.Checks = analysis.VerdictUnknown, []analysis.Check{{Anomaly: analysis.AnomalyNeverCameBack}}
}

func TestUnrecoveredTrialCountsAgainstItsSystem(t *testing.T) {
	expect := expecting(t)
	trials := repeated("a", 500, 500, 500, 500, 500, 500, 500, 500)
	unrecovered(trials[7])
	base := repeated("a", 1000, 1010, 1020, 1030, 1040, 1050, 1060, 1070)
	expect("write_downtime < 5s", trials, nil, "inconclusive a: a-8")
	expect("median(write_downtime) < 5s", trials, nil, "inconclusive a: a-8")
	expect("throughput > 50", trials, nil, "inconclusive a: a-8")
	expect("write_downtime < baseline", trials, base, "inconclusive a: a-8")
	expect("write_downtime < baseline + 10%", base, trials, "fail a")
}

func TestLatencyDoesNotImproveByFailing(t *testing.T) {
	side := func(p99 analysis.MS, ok uint64) []*analysis.Summary {
		trials := repeated("a", 1, 1, 1, 1)
		for _, s := range trials {
			s.Counts.OK = ok
			s.Response.Successful = &analysis.Quantiles{N: ok, P99: p99}
		}
		return trials
	}
	expect := expecting(t)
	expect("latency_p99 < baseline + 10%", side(10, 700), side(20, 990), "inconclusive a: 1% ... 30%")
	expect("latency_p99 < baseline + 10%", side(10, 700), side(20, 700), "pass a")
	expect("latency_p99 < 15ms", side(10, 700), nil, "pass a: 30%")
}

func TestLossesThatOnlyACheckFound(t *testing.T) {
	lossy := with(trial("a", 1), func(s *analysis.Summary) {
		s.Writes, s.Checks = nil, []analysis.Check{{Name: "durable", Verdict: analysis.VerdictNA, Observed: analysis.VerdictIllegal, Lost: 4}}
	})
	expect := expecting(t)
	expect("lost_writes = 0", of(lossy), nil, "fail a: 4")
	expect("lost_writes < 10", of(lossy), nil, "inconclusive a")
}
