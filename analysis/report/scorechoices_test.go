package report

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/plot/plottest"
	"nines/analysis/scorecard"
	"nines/results"
	"nines/testbed/support/golden"
)

// steady is a trial without faults, with the given median latency in ms.
func steady(rate, median float64) analysis.Summary {
	return plottest.Trial(plottest.Service{Name: "system", Median: median, Spread: 0.001}, plottest.Config{Seconds: 12, Rate: rate, Seed: 1})
}

func withStep(r scorecard.Row, step string, trials ...analysis.Summary) scorecard.Row {
	if slices.Equal(r.Planned, basicSteps()) {
		r.Planned, r.CostAtHalfLoad = []string{scorecard.FaultStep}, false
	}
	r.Planned = append(r.Planned, step)
	r.Steps.ByName()[step].Trials = trials
	return r
}

func inRegions(name string, median float64) scorecard.Row {
	return withStep(scoredRow(name, 1000, 1), scorecard.RegionStep, steady(100, median))
}

// onNodes is a closed loop on a modeled cluster, whose busiest node has the given utilization.
func onNodes(nodes int, throughput, busiest float64) analysis.Summary {
	s := steady(100, 1)
	s.Throughput = throughput
	s.Facts.Nodes = make([]string, nodes)
	busy := results.NodeCPU{Busy: time.Duration(busiest * 1e9), Work: results.CPUWork{Commands: 100}}
	costs := results.CPUCosts{PerCommand: time.Millisecond, PerMessage: time.Millisecond}
	s.Facts.CPUModel = &results.CPUModel{CPUCosts: costs, Period: time.Second, Nodes: []results.NodeCPU{busy}}
	return s
}

// doing is a system on nine nodes, whose busiest one is saturated by this work.
func doing(name string, throughput float64, work results.CPUWork) scorecard.Row {
	trial := onNodes(9, throughput, 1)
	trial.Facts.CPUModel.Nodes[0].Work = work
	return withStep(scoredRow(name, 1000, 1), scorecard.CapacityStep, trial)
}

// sending is a system on nine nodes, whose capacity its bandwidth limits.
func sending(name string, throughput float64) scorecard.Row {
	trial := onNodes(9, throughput, 0.1)
	trial.Facts.CPUModel.Nodes[0].Sending = time.Second
	return withStep(scoredRow(name, 1000, 1), scorecard.CapacityStep, trial)
}

func committing(name string, offered, commits float64) scorecard.Row {
	s := steady(offered, 1)
	s.Throughput = commits
	return withStep(commitRow(name, 1000, 1500), scorecard.FewAccountsStep, s)
}

// lateIn adds a step in which half of the requests miss the deadline of 100 ms.
func lateIn(r scorecard.Row, step string) scorecard.Row { return withStep(r, step, steady(100, 100)) }

func TestOfferedRateIsALowerBound(t *testing.T) {
	c, _, summary := writeScorecardFor(t, View{}, committing("all", 100, 100), committing("few", 100, 20))
	if all, few := c.Rows[0].FewAccountsCommits, c.Rows[1].FewAccountsCommits; !all.AtLeast || few.AtLeast {
		t.Errorf("all of the offered rate is %+v, and a fifth is %+v", all, few)
	}
	mustSay(t, between(t, summary, "What to choose", "Outages and latency"), "≥ 100", "no valid trial had enough load")
}

func TestScorecardSaysWhyItLeavesASystemOut(t *testing.T) {
	c, _, summary := writeScorecardFor(t, View{}, scoredRow("slow", 1000, 3), lateIn(scoredRow("late", 1000, 1), scorecard.RegionStep))
	mustSay(t, summary, "Not chosen: late cannot carry 100 requests/s without faults", "late/regions")
	mustNotSay(t, summary, "What to choose")
	if c.Rows[0].OverloadedIn != "" || c.Rows[1].OverloadedIn != scorecard.RegionStep {
		t.Errorf("overloaded in %q and %q", c.Rows[0].OverloadedIn, c.Rows[1].OverloadedIn)
	}
}

func TestNoCapacityAboveARateThatOverloads(t *testing.T) {
	row := withStep(scoredRow("system", 1000, 1), scorecard.CapacityStep, onNodes(3, 60, 1), onNodes(9, 2000, 0.7))
	c, _, _ := writeScorecard(t, withStep(row, scorecard.NodeLoadStep, onNodes(3, 50, 1), onNodes(9, 50, 0.1)))
	if sizes := c.Rows[0].Sizes; sizes[0].Capacity.Value == nil || sizes[1].Capacity.Missing != "overloaded" {
		t.Errorf("got %+v", sizes)
	}
}

func TestWhatToChoose(t *testing.T) {
	qualified := inRegions("near", 30)
	qualified.Steps.Faults.Trials[0].Facts.Implementation = results.Implementation{Qualifiers: []string{"no leases"}}
	single := inRegions("single", 1)
	single.Steps.Faults.Trials[0].Facts.Nodes = []string{"n1"}
	sized := func(name string, throughput, busiest float64) scorecard.Row {
		return withStep(scoredRow(name, 1000, 1), scorecard.CapacityStep, onNodes(3, 900, 1), onNodes(9, throughput, busiest))
	}
	for _, c := range []struct {
		name, goal string
		rows       []scorecard.Row
		want       string // "" if the goal is left out
	}{
		{"a clear winner", "Latency in 3 regions", []scorecard.Row{inRegions("far", 60), inRegions("near", 30)}, "near"},
		{"a small difference", "Latency in 3 regions", []scorecard.Row{inRegions("far", 32), inRegions("near", 30)}, ""},
		{"a tie", "Latency in 3 regions", []scorecard.Row{inRegions("far", 60), inRegions("twin", 31), inRegions("near", 30)}, "near or twin"},
		{"a chain of ties", "Latency in 3 regions",
			[]scorecard.Row{inRegions("a", 30), inRegions("b", 32), inRegions("c", 34), inRegions("far", 60)}, "any but far"},
		{"a condition", "Latency in 3 regions", []scorecard.Row{inRegions("far", 60), qualified}, "near (no leases)"},
		{"no replication", "Latency in 3 regions", []scorecard.Row{inRegions("far", 60), inRegions("near", 30), single}, "near"},
		{"a violation", "Latency in 3 regions",
			[]scorecard.Row{inRegions("far", 60), inRegions("near", 30), withViolation(inRegions("unsafe", 1), "crash(follower)")}, "near"},
		{"a significant difference", "Failover after a crash", []scorecard.Row{scoredRow("slow", 1000, 3), scoredRow("quick", 1000, 1)}, "quick"},
		{"no significant difference", "Failover after a crash", []scorecard.Row{scoredRow("one", 1000, 1.05), scoredRow("twin", 1000, 1)}, ""},
		{"a lower bound that is low", "Requests/s on 9 nodes", []scorecard.Row{sized("waiting", 200, 0.1), sized("busy", 800, 1)}, ""},
		{"a lower bound behind a third system", "Requests/s on 9 nodes",
			[]scorecard.Row{sized("waiting", 200, 0.1), sized("slow", 400, 1), sized("busy", 800, 1)}, ""},
		{"a lead that cheaper messages would undo", "Requests/s on 9 nodes", []scorecard.Row{
			doing("chatty", 1000, results.CPUWork{Commands: 1, Messages: 9}), doing("quiet", 1700, results.CPUWork{Commands: 10})}, ""},
		{"a lead with any costs", "Requests/s on 9 nodes", []scorecard.Row{
			doing("chatty", 1000, results.CPUWork{Commands: 1, Messages: 9}), doing("quiet", 2100, results.CPUWork{Commands: 10})}, "quiet"},
		{"a lead from free commands", "Requests/s on 9 nodes", []scorecard.Row{
			doing("chatty", 1000, results.CPUWork{Commands: 1, Messages: 9}), doing("unmetered", 9000, results.CPUWork{Messages: 1})}, ""},
		{"saturated links", "Requests/s on 9 nodes", []scorecard.Row{sending("leader", 1000), sending("spread", 1200)}, "spread"},
		{"the offered rate", "Commits/s, few accounts", []scorecard.Row{committing("all", 100, 100), committing("few", 100, 20)}, "all"},
		{"a lower offered rate", "Commits/s, few accounts", []scorecard.Row{committing("all", 100, 100), committing("more", 1000, 500)}, ""},
		{"late without faults", "Failover after a crash",
			[]scorecard.Row{scoredRow("slow", 1000, 3), scoredRow("quick", 1000, 1), lateIn(scoredRow("late", 1000, 0.3), scorecard.ProposerStep)}, "quick"},
		{"late only on a hot key", "Failover after a crash",
			[]scorecard.Row{scoredRow("slow", 1000, 3), lateIn(scoredRow("quick", 1000, 1), scorecard.HotKeyStep)}, "quick"},
		{"the tail under conflicts", "p99 at 10% conflicts", []scorecard.Row{
			withStep(inRegions("leaderless", 30), scorecard.ConflictStep, steady(100, 90)),
			withStep(inRegions("leader", 60), scorecard.ConflictStep, steady(100, 60))}, "leader"},
		{"a lower bound that is high", "Requests/s on 9 nodes", []scorecard.Row{sized("spread", 2000, 0.7), sized("busy", 800, 1)}, "spread"},
	} {
		_, dir, _ := writeScorecard(t, c.rows...)
		tables, err := os.ReadFile(filepath.Join(dir, scorecard.TablesFile))
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		if m := regexp.MustCompile(`(?m)^\| ` + c.goal + ` *\| (.*?) *\|`).FindSubmatch(tables); m != nil {
			got = string(m[1])
		}
		if got != c.want {
			t.Errorf("%s: the choice is %q, want %q", c.name, got, c.want)
		}
	}
}

func TestScorecardBeginsWithWhatToChoose(t *testing.T) {
	const partition = "at(voted, partition(coordinator | rest))"
	var rows []scorecard.Row
	for i := range 7 {
		rows = append(rows, scoredRow(fmt.Sprint("consensus-", i), 1000, 0.5*float64(1+i)), commitRow(fmt.Sprint("commit-", i), 1000, 1500))
	}
	rows[1] = withViolation(commitRow("3pc", 1000, 1500), partition)
	_, dir, summary := writeScorecardFor(t, View{}, rows...)
	golden.Open(t).Check(t, "summary", summary)
	if lines := strings.Count(summary, "\n"); lines > scorecardLines || !strings.HasPrefix(summary, "What to choose") {
		t.Errorf("the summary has %d lines", lines)
	}
	mustNotSay(t, summary, "Letters")
	page, err := os.ReadFile(filepath.Join(dir, scorecard.PageFile))
	if err != nil {
		t.Fatal(err)
	}
	mustNotSay(t, between(t, string(page), "<main>", "What to choose"), "violat")

	rows[1] = withViolation(commitRow("2pc", 1000, 1500), partition)
	if _, _, summary := writeScorecardFor(t, View{}, rows...); !strings.HasPrefix(summary, "Violation: 2pc") {
		t.Errorf("an unexpected violation does not come first:\n%s", summary)
	}
}

func TestShortScorecardHasItsFaultsWithoutLetters(t *testing.T) {
	_, _, summary := writeScorecardFor(t, View{}, scoredRow("slow", 1000, 3), scoredRow("quick", 1000, 1))
	if !regexp.MustCompile(`(?m)^Leader crashes +3\.\d+ +1\.\d+$`).MatchString(summary) {
		t.Error(summary)
	}
	mustNotSay(t, summary, "Letters")
}

func TestCostIsDividedIntoIdleAndFurther(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 10 {
		idle, write, read := float64(r.IntN(6000)), float64(r.IntN(400))/10, float64(r.IntN(400))/10
		at := func(rate, further float64) analysis.Summary {
			s := steady(100, 1)
			s.Throughput = rate
			s.PerOp.Messages = further + idle/rate
			return s
		}
		row := withStep(scoredRow("system", 1000, 1), scorecard.IdleStep, at(0.1, write))
		row = withStep(row, scorecard.CostStep, at(10+1000*r.Float64(), write))
		row = withStep(row, scorecard.ReadStep, at(10+1000*r.Float64(), read))
		c, _, _ := writeScorecard(t, row)
		got := c.Rows[0]
		off := math.Abs(*got.IdleMessages.Value-idle) + math.Abs(*got.WriteMessages.Value-write) + math.Abs(*got.ReadMessages.Value-read)
		if off > 1e-9 {
			t.Errorf("got %v idle, %v per write and %v per read, want %v, %v and %v",
				*got.IdleMessages.Value, *got.WriteMessages.Value, *got.ReadMessages.Value, idle, write, read)
		}
	}
}

func TestScorecardBySize(t *testing.T) {
	row := withStep(scoredRow("system", 1000, 1), scorecard.CapacityStep, onNodes(9, 2000, 0.7), onNodes(3, 900, 1))
	row = withStep(row, scorecard.NodeLoadStep, onNodes(3, 100, 0.25), onNodes(9, 50, 0.1))
	row.Steps.NodeLoad.Trials[1].Facts.Rate = 5000
	c, dir, _ := writeScorecard(t, row)
	small, large := c.Rows[0].Sizes[0], c.Rows[0].Sizes[1]
	if small.Nodes != 3 || *small.Capacity.Value != 900 || small.Capacity.AtLeast || *small.Busiest.Value != 0.25 {
		t.Errorf("a saturated node that sustains the fixed rate: %+v", small)
	}
	if !large.Capacity.AtLeast || large.Busiest.Missing != "overloaded" || c.Rows[0].Incomplete {
		t.Errorf("no saturated node, and a part of the fixed rate: %+v", large)
	}
	text, err := os.ReadFile(filepath.Join(dir, scorecard.SizesCSV))
	if err != nil {
		t.Fatal(err)
	}
	mustSay(t, string(text), "system,9,2000,,,at least,,,,overloaded")
}
