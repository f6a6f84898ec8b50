package report

import (
	"bytes"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/plot/plottest"
	"nines/analysis/project"
	"nines/analysis/saturation"
	"nines/analysis/scorecard"
	"nines/internal/environ"
	"nines/results"
	"nines/testbed/support/golden"
)

// injections is a trial with six injections of a fault of 4 s, each with an outage of about gap seconds.
func injections(system, fault string, gap float64) analysis.Summary {
	var stalls []plottest.Stall
	for i := range 6 {
		at := 2 + 6*float64(i)
		stalls = append(stalls, plottest.Stall{Fault: fault, Nodes: []string{"n1"}, From: at, To: at + 4, Gap: gap * (1 + 0.04*float64(i))})
	}
	s := plottest.Trial(plottest.Service{Name: system, Median: 1, Spread: 0.2, Stalls: stalls}, plottest.Config{Seconds: 40, Rate: 20, Seed: 1})
	s.Facts.Virtual = true
	s.Facts.Election = time.Second
	for i := range s.Episodes {
		if gap >= 4 {
			s.Episodes[i].Outcome.Ending = downtime.UntilHealed
		}
	}
	return s
}

// scoredRow is a system with the given maximum throughput, and about gap seconds of downtime per fault.
func scoredRow(name string, knee, gap float64) scorecard.Row {
	load := plottest.Trial(plottest.Service{Name: name, Median: 2, Spread: 0.4}, plottest.Config{Seconds: 1, Rate: knee / 2, Seed: 1})
	load.PerOp.Messages = 2.5
	load.PerOp.Syncs = 0.25
	load.Facts.RoundTrip = 500 * time.Microsecond
	found := saturation.System{Knee: saturation.Knee{State: saturation.Confirmed, Limit: saturation.BySystem, Rate: knee, Low: 0.9 * knee, High: 1.1 * knee}}
	for i, p99 := range []analysis.MS{12, 30, 80, 900} {
		found.Open = append(found.Open, saturation.Open{Rate: knee * (0.8 + 0.1*float64(i)), P99: p99})
	}
	fields := map[string]string{
		"workload.name": "ycsb-a", "workload.reads": "0", "workload.keys": "1000", "workload.distribution": "uniform",
		"load.policy": "leader",
	}
	faults := []analysis.Summary{injections(name, scorecard.Crash, gap), injections(name, scorecard.Partition, 0.9*gap)}
	expected := project.Estimate{Value: project.Figure(2 * gap), Lo: project.Figure(gap), Hi: project.Figure(3 * gap)}
	return scorecard.Row{System: name, Planned: basicSteps(), CostAtHalfLoad: true, Steps: scorecard.Steps{
		Faults: scorecard.Step{Trials: faults},
		Search: scorecard.Step{Trials: []analysis.Summary{load}, Settings: fields},
		Load:   scorecard.Step{Trials: []analysis.Summary{load}, Settings: fields},
		Found:  found,
		Year: &project.Projection{Expected: project.Expectation{Estimate: expected, Single: expected}, To: 870, LeastNines: 4.56, MostNines: 7.04, Classes: []project.Cost{
			{Class: "crash of a node: leader", Faults: []string{scorecard.Crash}, Rate: project.Rates{Mid: 2}},
			{Class: "crash of a node: follower", Faults: []string{"crash(follower)"}, Rate: project.Rates{Mid: 4}},
		}},
	}}
}

func commitRow(name string, knee float64, inDoubt analysis.MS) scorecard.Row {
	r := scoredRow(name, knee, 4)
	r.Commit = true
	coordinator := injections(name, scorecard.CoordinatorCrash, 4)
	for i := range coordinator.Episodes {
		coordinator.Episodes[i].InDoubt.Max = inDoubt
	}
	r.Steps.Faults.Trials[1] = injections(name, scorecard.Partition, 0)
	r.Steps.Faults.Trials = append(r.Steps.Faults.Trials, coordinator)
	return r
}

func withViolation(r scorecard.Row, fault string) scorecard.Row {
	s := injections(r.System, fault, 0)
	if strings.HasPrefix(fault, "crash") {
		s.Roles = nil // the synthetic trial records cut links for this fault too
	}
	s.Facts.Guarantees.Design.Synchronous = r.System == "3pc"
	s.Verdict = analysis.VerdictIllegal
	s.Checks = append(s.Checks, analysis.Check{Name: "atomic", Verdict: analysis.VerdictIllegal})
	r.Steps.Faults.Trials = append(r.Steps.Faults.Trials, s)
	return r
}

// writeScorecard returns all tables and conditions as the summary.
func writeScorecard(t *testing.T, rows ...scorecard.Row) (c *scorecard.Card, dir, summary string) {
	t.Helper()
	return writeScorecardFor(t, View{Verbose: true}, rows...)
}

func writeScorecardFor(t *testing.T, v View, rows ...scorecard.Row) (c *scorecard.Card, dir, summary string) {
	t.Helper()
	c = &scorecard.Card{
		Command: []string{"nines", "scorecard"}, Rows: rows,
		Versions: results.Versions{Nines: "v1.0.0", Revision: "0123abc"}, Machine: results.Machine{CPU: "Example CPU", Cores: 2},
	}
	dir = t.ArtifactDir()
	var out bytes.Buffer
	if err := Scorecard(&out, dir, c, v); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(out.String()) {
		if utf8.RuneCountInString(strings.TrimSuffix(line, "\n")) > 80 {
			t.Errorf("a line is wider than 80 columns: %s", line)
		}
	}
	return c, dir, out.String()
}

func TestScorecardNamesAWeakerIsolationLevel(t *testing.T) {
	weak := commitRow("optimistic", 5000, 1000)
	for i := range weak.Steps.Faults.Trials {
		weak.Steps.Faults.Trials[i].Facts.Guarantees.Txns = "snapshot-isolation"
	}
	_, _, summary := writeScorecard(t, commitRow("2pc", 5200, 4100), weak)
	mustSay(t, summary, "optimistic guarantees only snapshot isolation")
	if strings.Contains(summary, "2pc guarantees only") {
		t.Error(summary)
	}
}

func TestScorecardWithOwnFaultsStatesNoCountOrLength(t *testing.T) {
	for _, crashes := range []int{0, 1} {
		row := scoredRow("raft", 1000, 1)
		for _, trial := range row.Steps.Faults.Trials {
			for i := crashes; i < len(trial.Episodes); i++ {
				trial.Episodes[i].Fault = "isolate(n3)"
			}
		}
		_, _, summary := writeScorecard(t, row)
		mustSay(t, summary, "Faults: election timeout 1 s.")
	}
}

func TestScorecard(t *testing.T) {
	t.Setenv(environ.NoPNG, "")
	c, dir, summary := writeScorecard(t,
		scoredRow("etcdraft", 14000, 1.25), scoredRow("hashiraft", 9000, 2), scoredRow("raft", 14500, 1.2),
		scoredRow("paxos", 15000, 1.22), scoredRow("omnipaxos", 14200, 1.1), scoredRow("paxos-classic", 400, 0),
		commitRow("2pc", 5200, 4100), withViolation(commitRow("3pc", 4800, 1500), "at(voted, partition(coordinator | rest))"),
		commitRow("paxoscommit", 4700, 1000))
	golden.Open(t).Check(t, "summary", summary)

	raft, twoPC, threePC := c.Rows[0], c.Rows[6], c.Rows[7]
	if v := raft.Throughput; *v.Value != 14000 || *v.Low != 12600 || v.High == nil || v.AtLeast {
		t.Errorf("throughput: %+v", v)
	}
	if v := raft.Crash; *v.Value < 1350 || *v.Value > 1400 || v.Low == nil || v.AtLeast || *raft.Partition.Value >= *v.Value {
		t.Errorf("downtime: %+v and %+v", v, raft.Partition)
	}
	if !twoPC.Crash.AtLeast || !twoPC.InDoubt.AtLeast || threePC.InDoubt.AtLeast {
		t.Error("exactly the values that the length of the fault decided must be lower bounds")
	}
	if threePC.Verdict != analysis.VerdictIllegal || !threePC.Expected || twoPC.Verdict != analysis.VerdictOK {
		t.Errorf("verdicts: 3pc %s (expected: %t), 2pc %s", threePC.Verdict, threePC.Expected, twoPC.Verdict)
	}
	if i := slices.IndexFunc(c.Rows, func(r scorecard.Row) bool { return r.Incomplete }); i >= 0 {
		t.Errorf("%s is incomplete", c.Rows[i].System)
	}
	if _, err := os.Stat(filepath.Join(dir, "charts/latency-throughput.png")); err != nil {
		t.Error(err)
	}
	for _, name := range []string{scorecard.TablesFile, scorecard.PageFile, scorecard.File, "charts/latency-throughput.svg", "charts/throughput-downtime.svg"} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		mustSay(t, string(text), "paxos-classic", "paxoscommit")
		if name != scorecard.PageFile { // its style sheet has percent signs
			mustNotSay(t, string(text), "NaN", "%!")
		}
	}
}

func TestScorecardWithGaps(t *testing.T) {
	server := scoredRow("etcd", 3000, 1.4)
	for i := range server.Steps.Faults.Trials {
		f := &server.Steps.Faults.Trials[i].Facts
		f.Host = "sandbox"
		f.Guarantees.Design.ScenarioTiming = true
		f.Virtual = false
	}
	server.Steps.Found.Knee.High = 0
	server.Steps.Found.Knee.Limit = saturation.ByMaximum
	load := &server.Steps.Load.Trials[0]
	load.Facts.Uncounted = true
	load.PerOp.Messages, load.PerOp.Syncs = math.NaN(), math.NaN()
	noisy := scoredRow("paxos", 3000, 1.2)
	noisy.Steps.Load.Trials[0].Valid = false
	noisy.Steps.Load.Trials[0].Gates = []analysis.Gate{{Name: analysis.GateAccounting}}

	c, _, summary := writeScorecard(t, noisy, server, scorecard.Row{System: "raft", Planned: basicSteps(), CostAtHalfLoad: true})
	golden.Open(t).Check(t, "summary", summary)
	if r := c.Rows[0]; r.P99.Mark != "invalid" || !r.Incomplete {
		t.Errorf("an invalid trial: %+v", r.P99)
	}
	if r := c.Rows[1]; r.Syncs.Value != nil || r.Syncs.Missing != "n/a" || !r.Throughput.AtLeast || r.Incomplete {
		t.Errorf("a real server: fsyncs %+v, throughput %+v", r.Syncs, r.Throughput)
	}
	if r := c.Rows[2]; r.Crash.Value != nil || r.Verdict != analysis.VerdictNA || !r.Incomplete {
		t.Errorf("a system that was not reached: %+v, verdict %s", r.Crash, r.Verdict)
	}
}

func TestScorecardExpectsOnlyTheKnownViolation(t *testing.T) {
	c, _, _ := writeScorecard(t,
		withViolation(commitRow("3pc", 1000, 1500), "crash(follower)"),
		withViolation(commitRow("2pc", 1000, 1500), "isolate(follower)"))
	for _, r := range c.Rows {
		if r.Verdict != analysis.VerdictIllegal || r.Expected {
			t.Errorf("%s: verdict %s, expected: %t", r.System, r.Verdict, r.Expected)
		}
	}
}

func TestScorecardAtFixedRates(t *testing.T) {
	step := func(rate, median, messages float64) scorecard.Step {
		s := plottest.Trial(plottest.Service{Name: "paxos", Median: median, Spread: 0.01}, plottest.Config{Seconds: 12, Rate: rate, Seed: 1})
		s.PerOp.Messages = messages
		s.PerOp.Syncs = 3
		return scorecard.Step{Trials: []analysis.Summary{s}}
	}
	r := scoredRow("paxos", 3000, 1.2)
	r.Planned, r.CostAtHalfLoad = []string{scorecard.FaultStep, scorecard.CostStep, scorecard.RegionStep, scorecard.ProposerStep, scorecard.SearchStep, scorecard.LoadStep}, false
	r.Steps.Cost = step(100, 1, 4.4)
	r.Steps.Regions = step(100, 30, 6)
	r.Steps.Proposers = step(500, 400, 7)
	c, _, summary := writeScorecard(t, r)
	mustSay(t, summary, "At 100 writes/s", "All nodes: 500 writes/s")
	got := c.Rows[0]
	for name, v := range map[string]struct{ got, want float64 }{
		"messages":                   {*got.Messages.Value, 4.4},
		"p50 at the low rate":        {*got.LowRateP50.Value, 1},
		"p50 in three regions":       {*got.RegionP50.Value, 30},
		"p99 at all nodes":           {*got.AllNodesP99.Value, 400},
		"good requests at all nodes": {*got.AllNodesGood.Value, 0},
		"downtime per year":          {*got.Downtime.Value, 2.4},
	} {
		if math.Abs(v.got-v.want) > 0.2*v.want {
			t.Errorf("%s: %v, want about %v", name, v.got, v.want)
		}
	}
	if got.Incomplete {
		t.Error("the row is incomplete, although every step ran")
	}

	r.Steps.Regions.Trials[0].Verdict = analysis.VerdictIllegal
	r.Planned = append(r.Planned, scorecard.MoreFaultsStep)
	c, _, _ = writeScorecard(t, r)
	if got := c.Rows[0]; got.Verdict != analysis.VerdictIllegal || !got.Incomplete {
		t.Errorf("with a violation in one step and another missing: verdict %s, incomplete: %t", got.Verdict, got.Incomplete)
	}
}

func TestScorecardGivesAnOverloadNoLatency(t *testing.T) {
	s := plottest.Trial(plottest.Service{Name: "paxos", Median: 400, Spread: 0.01}, plottest.Config{Seconds: 12, Rate: 100, Seed: 1})
	s.Throughput /= 2
	for i := range s.Timeline {
		s.Timeline[i].Done /= 2
	}
	r := scoredRow("paxos", 3000, 1.2)
	r.Planned, r.CostAtHalfLoad = []string{scorecard.FaultStep, scorecard.RegionStep}, false
	r.Steps.Regions.Trials = []analysis.Summary{s}
	c, _, summary := writeScorecard(t, r)
	mustSay(t, summary, "p50 in 3 regions", "overloaded")
	if got := c.Rows[0]; got.RegionP50.Value != nil || got.RegionP50.Missing != "overloaded" || got.Incomplete {
		t.Errorf("%+v, incomplete: %t", got.RegionP50, got.Incomplete)
	}
}

func TestScorecardSaysWhatANameMeans(t *testing.T) {
	row := func(name string, origin results.Origin, settings map[string]string, changed ...string) scorecard.Row {
		r := scoredRow(name, 1000, 1.2)
		f := &r.Steps.Faults.Trials[0].Facts
		f.Adapter = name
		f.Implementation.Origin = origin
		f.Settings = settings
		f.NonDefault = changed
		return r
	}
	c, dir, summary := writeScorecard(t,
		row("ours", results.Reference, map[string]string{"prevote": "false", "parallel": "false"}),
		row("lib", results.Library, map[string]string{"prevote": "true", "async": "false"}, "async"),
		row("yours", "", nil))
	mustSay(t, summary, "lib (no-async)", "ours (no-prevote)", "Libraries: lib.", "written for nines: ours.", "async=false")
	for _, name := range []string{scorecard.TablesFile, scorecard.PageFile, scorecard.File, "charts/faults-consensus-protocols.svg", "charts/throughput-downtime.svg"} {
		if text, err := os.ReadFile(filepath.Join(dir, name)); !bytes.Contains(text, []byte("async")) {
			t.Errorf("%s lacks the setting (%v)", name, err)
		}
	}
	var csv bytes.Buffer
	if err := SummaryCSV(&csv, c.Rows[1].Steps.Faults.Trials); err != nil {
		t.Fatal(err)
	}
	mustSay(t, csv.String(), ",async=false")
}

func TestScorecardStatesItsDifferences(t *testing.T) {
	for want, rows := range map[string][]scorecard.Row{
		`under 2 of 2 faults\. Under "[^"]+", it is 3\.\d+ s for slow, against 1\.\d+ s for one and twin\.`: {
			scoredRow("one", 1000, 1), scoredRow("slow", 1000, 3), scoredRow("twin", 1000, 1),
		},
		`No difference in downtime is significant .* --set\.`: {scoredRow("one", 1000, 1), scoredRow("twin", 1000, 1)},
	} {
		_, _, summary := writeScorecard(t, rows...)
		if !regexp.MustCompile(want).MatchString(strings.Join(strings.Fields(summary), " ")) {
			t.Errorf("want %s in:\n%s", want, summary)
		}
	}
}

func basicSteps() []string {
	return []string{scorecard.FaultStep, scorecard.SearchStep, scorecard.LoadStep}
}
