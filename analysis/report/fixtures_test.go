package report

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/analysis/calibration"
	"nines/analysis/compare"
	"nines/analysis/internal/downtime"
	"nines/analysis/plot/plottest"
	"nines/analysis/project"
	"nines/analysis/saturation"
	"nines/bench"
	"nines/results"
)

// This file makes the synthetic runs that the tests report on.

var (
	quickstart   = plottest.Once(plottest.Quickstart)
	manyEpisodes = plottest.Once(plottest.Campaign)
)

// lostWritesRun is the quickstart run with probes that write each key once. hashiraft loses some
// acknowledged writes when its leader is killed.
func lostWritesRun() []analysis.Summary {
	all := quickstart()
	for i := range all {
		all[i].Episodes = slices.Clone(all[i].Episodes)
		for j := range all[i].Episodes {
			w := &analysis.Writes{Acknowledged: 612, Reads: 600}
			if all[i].Facts.System == "hashiraft" && j == 0 {
				w.Lost = 34
			}
			all[i].Episodes[j].Writes = w
		}
	}
	return all
}

// checkpointed is two systems at two snapshot intervals, each with a node that is down from 5 s to 9 s.
// In the last trial, the node is not seen to recover.
func checkpointed() (all []analysis.Summary) {
	for _, every := range []string{"500", "5000"} {
		for _, s := range quickstart()[1:3] {
			s.Facts.Variant = []results.Variable{{Name: "snapshot_every", Value: every}}
			s.Facts.System += ",snapshot_every=" + every
			s.Episodes = slices.Clone(s.Episodes[:1])
			e := &s.Episodes[0]
			e.Nodes, e.Start, e.HealFrom = []string{"n1"}, 5000, 9000
			gap := analysis.Outage{Start: 5000, Length: 4250}
			gap.Censored = strings.HasPrefix(s.Facts.System, "hashiraft") && every == "5000"
			e.ByNode = []downtime.EpNode{
				{Node: "n1", Inject: downtime.Window{Gap: gap}},
				{Node: "n2", Inject: downtime.Window{Gap: analysis.Outage{Start: 5000, Length: 9000}}}, // n2 is not the faulty node
			}
			all = append(all, s)
		}
	}
	return all
}

// replicas returns a run of a single-node system, and of a replicated one with 3 and 5 nodes. Each runs
// in a closed loop and at 500 op/s, under three faults that last 3 s. N nodes sustain 9000/N op/s.
// Killing the leader causes 400 ms of downtime, killing a minority causes none, and killing a majority
// causes downtime until 200 ms after healing.
func replicas() (all []analysis.Summary) {
	gaps := map[string]float64{"kill(leader)": 0.4, "kill(minority)": 0, "kill(majority)": 3.2}
	for _, n := range []int{1, 3, 5} {
		for i, arrivals := range []string{"closed", "poisson"} {
			for _, fault := range []string{"kill(leader)", "kill(minority)", "kill(majority)"} {
				system, axis := "paxos", n
				stall := plottest.Stall{Fault: fault, Nodes: []string{"n1"}, From: 5, To: 8, Gap: gaps[fault]}
				if n == 1 {
					system, axis = "single", 3
					stall.Gap = 3.2
					if fault == "kill(minority)" {
						stall = plottest.Stall{Fault: fault, From: 5, To: 8, NA: "the cluster has 1 node: there is no minority"}
					}
				}
				s := plottest.Trial(plottest.Service{
					Name:   fmt.Sprintf("%s,nodes=%d,load#%d,fault=%s", system, axis, i+1, fault),
					Median: 1, Spread: 0.1, Stalls: []plottest.Stall{stall},
				}, plottest.Config{Seconds: 14, Rate: 100, Seed: 1})
				s.Facts.Variant = []results.Variable{{Name: "nodes", Value: fmt.Sprint(axis)}, {Name: "load", Value: "{arrivals: " + arrivals + "}"}, {Name: "fault", Value: fault}}
				s.Facts.Nodes = []string{"n1", "n2", "n3", "n4", "n5"}[:n]
				if s.Facts.Arrivals, s.Facts.Rate = arrivals, 500; arrivals == "closed" {
					s.Facts.Rate = 0
				}
				s.Steady.Rate.Mean, s.Steady.Response.P50, s.Steady.Response.P99 = float64(9000/n), analysis.MS(n), analysis.MS(10*n)
				all = append(all, s)
			}
		}
	}
	return all
}

// largeRun has the given numbers of systems, faults, load levels and repeats.
func largeRun(systems, faults, cells, repeats int, label string) (all []analysis.Summary) {
	kinds := []string{"kill(leader)", "isolate(leader)", "one-way(leader -> rest)", "loss(all, 10%)", "duplicate(all, 10%) + reorder(all, 20%, 10ms)"}
	for i := range systems {
		for cell := range cells {
			for repeat := range repeats {
				s := plottest.Service{Name: fmt.Sprintf(label, i+1), Median: 1 + float64(i)/10, Spread: 0.3}
				for f := range faults {
					from := float64(2 + 4*f)
					s.Stalls = append(s.Stalls, plottest.Stall{Fault: kinds[f%len(kinds)], Nodes: []string{"n1"}, From: from, To: from + 1 + float64(f/len(kinds))/4, Gap: 0.3 + float64(i+f+repeat)/20})
				}
				one := plottest.Trial(s, plottest.Config{Seconds: float64(4 + 4*faults), Rate: 100, Repeat: repeat + 1, Seed: uint64(repeat + 1)})
				if cells > 1 {
					rate := fmt.Sprint(100 * (cell + 1))
					one.Facts.Variant = []results.Variable{{Name: "rate", Value: rate}}
					one.Facts.System += ",rate=" + rate
				}
				one.Facts.Trial = fmt.Sprintf("%d-%d-%d", i, cell, repeat)
				all = append(all, one)
			}
		}
	}
	return all
}

// electionTimeoutRun is one system at three election timeouts, for an hour each. At the shortest timeout
// the leader changes 7 times, of which 2 follow a leader failure.
func electionTimeoutRun() (all []analysis.Summary) {
	for i, election := range []time.Duration{2 * time.Second, 100 * time.Millisecond, time.Second} {
		s := quickstart()[1]
		s.Facts.System, s.Facts.Variant = "etcdraft,timing#"+string(rune('1'+i)), []results.Variable{{Name: "timing", Value: "{}"}}
		s.Facts.Election, s.Facts.Heartbeat, s.Facts.Duration = election, election/10, time.Hour
		if i == 0 {
			s.Facts.ElectionMax = 3 * time.Second
		}
		changes, one, none := []int{2, 7, 2}[i], 1, 0
		s.Changes = &changes
		s.UnnecessaryElections = changes - 2
		s.Episodes = nil
		for _, fault := range []string{"kill(leader)", "isolate(leader)", "kill(leader)"} {
			e := analysis.Episode{Fault: fault, Evidence: "injected", Outcome: downtime.Outcome{Changes: &none}}
			if strings.HasPrefix(fault, "kill") {
				e.Outcome.Changes = &one
				e.LeaderDown = true
				e.Out.Total = analysis.MS(election / time.Millisecond)
			}
			s.Episodes = append(s.Episodes, e)
		}
		all = append(all, s)
	}
	return all
}

// failoverRun is a run of one system whose leader is replaced in each episode.
func failoverRun() []analysis.Summary {
	all := quickstart()[1:2]
	for i := range all[0].Episodes {
		e := &all[0].Episodes[i]
		e.Failover = &downtime.Failover{Noticed: 1012, Write: downtime.Phase{After: 1060}, All: downtime.Phase{After: 350}, Asked: 21.4}
		e.Detect = 1032
		e.OutWrites, e.OutReads = analysis.Stretches{Count: 1, Total: 1060, Longest: 1060}, analysis.Stretches{}
	}
	return all
}

// syntheticRun has trials of a simulated service that is slower than the baseline by the given factor.
func syntheticRun(dir string, trials int, slower float64) compare.Run {
	r := compare.Run{Dir: dir}
	for i := range trials {
		s := plottest.Trial(plottest.Service{Name: "toy", Median: 2 * slower, Spread: 0.3}, plottest.Config{Seconds: 4, Rate: 200, Repeat: i + 1, Seed: uint64(i+1) + uint64(100*slower)})
		s.Facts.Trial = fmt.Sprintf("toy-%d", i+1)
		r.Trials = append(r.Trials, compare.NewTrial(s, nil))
	}
	return r
}

var fine = saturation.Standing{Verdict: analysis.VerdictOK}

func openPoint(rate float64, repeat int, p99 float64, o saturation.Outcome, s saturation.Standing) saturation.Open {
	return saturation.Open{
		Rate: rate, Repeat: repeat, Throughput: rate, P50: 2, P99: analysis.MS(p99),
		Outcome: o, Standing: s,
	}
}

// singleSystemSearch is a search whose knee of 1000 op/s was sustained in three trials of four. The
// fourth failed a validity check, as did one closed-loop trial.
func singleSystemSearch() saturation.Report {
	unsent := saturation.Standing{Gates: []string{analysis.GateSent}, Verdict: analysis.VerdictOK}
	unsettled := saturation.Standing{Gates: []string{analysis.GateSteady}, Verdict: analysis.VerdictOK}
	return saturation.Report{
		Search: results.Search{SLO: 100 * time.Millisecond, Step: 0.05, Confirm: 4, Hold: 3},
		Systems: []saturation.System{{
			Name: "a", P50: 2, P99: 40, Peak: 1900, PeakAt: 8, USL: saturation.USL{Lambda: 300, Sigma: 0.1},
			Knee: saturation.Knee{State: saturation.Confirmed, Limit: saturation.BySystem, Rate: 1000, Above: 1050, Held: 3, Tried: 4},
			Closed: []saturation.Closed{
				{Sessions: 1, Throughput: 300, P50: 3, P99: 5, Standing: unsettled},
				{Sessions: 8, Throughput: 1900, P50: 4, P99: 9, Standing: fine},
			},
			Open: []saturation.Open{
				openPoint(1050, 1, 40, saturation.Unfit, unsettled),
				openPoint(1000, 1, 40, saturation.Held, fine), openPoint(1000, 2, math.Inf(1), saturation.Failed, unsent),
				openPoint(1000, 3, 40, saturation.Held, fine), openPoint(1000, 4, 40, saturation.Held, fine),
			},
		}},
	}
}

func calibrationOf(checks ...calibration.Check) *calibration.Report {
	return &calibration.Report{
		Schema: calibration.Schema, Seed: 7, Started: time.Unix(0, 0), Took: 3 * time.Second,
		Versions: results.Versions{Nines: "v1"},
		Parts:    []calibration.Part{{Name: "queues", Title: "Queues", Bound: "Four | errors.", Checks: checks}},
	}
}

// projections covers every case in the tables: a well-measured system, one with few measurements, one
// that was never down, and one with hostile names.
func projections(t *testing.T) []*project.Projection {
	t.Helper()
	rate := func(low, mid, high float64) project.Range { return project.Range{Low: low, Mid: mid, High: high} }
	table := project.Table{Name: "rates.yaml", Entries: []project.Entry{
		{Name: "crash", Rate: rate(1, 2, 4), PerNode: true, Leader: []string{"kill(leader)"}, Follower: []string{"kill(follower)"}, NodeDown: true,
			Repair: project.Exponential(600), Source: "a paper, section 2", Assumption: "per node"},
		{Name: "slow disk", Rate: rate(0.1, 0.1, 0.1), Faults: []string{"slow-sync(*)"}, Repair: project.Constant(3600)},
		{Name: "isolated", Rate: rate(0.5, 1, 2), Faults: []string{"isolate(leader)"}, Repair: project.Constant(1800), Source: "a guess"},
	}}
	e := func(fault string, lasted, outage float64, censored bool) project.Episode {
		return project.Episode{Fault: fault, Duration: lasted, Outage: outage, Censored: censored}
	}
	systems := []project.System{
		{Name: "etcdraft (3 nodes)", Nodes: 3, Quorum: true, NA: []string{"isolate(leader)"}, LeftOut: []string{"r1: etcdraft-3: not valid (finished)"}, Episodes: []project.Episode{
			e("kill(leader)", 2, 1.1, false), e("kill(leader)", 2, 1.3, false), e("kill(leader)", 4, 1.2, false), e("kill(leader)", 4, 1.25, false), e("kill(leader)", 8, 1.2, false),
			e("kill(follower)", 2, 0, false), e("kill(follower)", 4, 0, false),
			e("slow-sync(leader, 20ms)", 2, 2, false), e("slow-sync(leader, 20ms)", 3, 3.1, false), e("slow-sync(leader, 20ms)", 5, 5, false),
			e("loss(all, 5%)", 2, 0.5, false)}},
		{Name: "other (3 nodes), modelled", Nodes: 3, Modelled: true, Episodes: []project.Episode{
			e("kill(leader)", 2, 2, true), e("kill(leader)", 2, 1, false), e("kill(follower)", 3, 0.4, false)}},
		{Name: "calm (5 nodes)", Nodes: 5, Episodes: []project.Episode{e("kill(leader)", 2, 0, false), e("kill(follower)", 2, 0, false)}},
		{Name: "<b>|`_*\x00 (3 nodes)", Nodes: 3, Episodes: []project.Episode{e("slow-sync(<script>alert(1)</script>)", 1, 0.5, false), e("<i>x</i>", 1, 1, false)},
			LeftOut: []string{"<script>alert(2)</script>"}},
	}
	var out []*project.Projection
	for _, s := range systems {
		p, err := project.Project(s, table, project.Options{SLO: 0.9999, Years: 5000, Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, p)
	}
	return out
}

// yearsOf projects the yearly downtime of a run's systems, with one fault class that was not measured.
func yearsOf(t *testing.T, name string) []*project.Projection {
	t.Helper()
	rate := func(x float64) project.Range { return project.Range{Low: x, Mid: x, High: x} }
	table := project.Table{Name: "rates.yaml", Entries: []project.Entry{
		{Name: "crash", Rate: rate(4), Faults: []string{"kill(leader)"}, Repair: project.Constant(600)},
		{Name: "meteor", Rate: rate(0.1), Faults: []string{"kill(all)"}, Repair: project.Constant(86400)},
	}}
	var out []*project.Projection
	for _, s := range project.Collect([]project.Run{{Dir: "run", Summaries: runs[name]()}}, project.SLOOutage) {
		p, err := project.Project(s, table, project.Options{SLO: 0.9999, Years: 1, Seed: 1})
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, p)
	}
	return out
}

// manyClassProjection has eight unmeasured fault classes and two measured ones. Of those two, more
// episodes of "often" would narrow the range the most.
func manyClassProjection(t *testing.T) *project.Projection {
	t.Helper()
	rate := func(x float64) project.Range { return project.Range{Low: x, Mid: x, High: x} }
	table := project.Table{Name: "rates.yaml", Entries: []project.Entry{
		{Name: "rare", Rate: rate(1), Faults: []string{"rare"}}, {Name: "often", Rate: rate(10), Faults: []string{"often"}},
	}}
	for i := range 8 {
		name := fmt.Sprintf("x%d", i)
		table.Entries = append(table.Entries, project.Entry{Name: name, Rate: rate(1), Faults: []string{name}, Repair: project.Constant(600 + float64(i))})
	}
	s := project.System{Name: "raft (3 nodes)", Nodes: 3}
	for _, fault := range []string{"rare", "often"} {
		for _, outage := range []float64{1, 3} {
			s.Episodes = append(s.Episodes, project.Episode{Fault: fault, Duration: 4, Outage: outage})
		}
	}
	p, err := project.Project(s, table, project.Options{SLO: 0.9999, Years: 1000, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// series is one run with published results, in which one system is correct and one is not.
func series() []Part {
	right := quickstart()[1]
	right.Facts.System, right.Facts.Election, right.Episodes = "raft", 500*time.Millisecond, nil
	right.Facts.Reported = []bench.Reported{{Source: "a paper", Fault: "kill(leader)", Outcome: "quick", NewLeader: bench.Figure{Median: 105 * time.Millisecond, Max: 100 * time.Millisecond}}}
	none := downtime.InDoubt{Max: analysis.MS(math.NaN())}
	for i := range 10 {
		right.Episodes = append(right.Episodes,
			analysis.Episode{Fault: "kill(leader)", Evidence: "killed", Detect: analysis.MS(100 + i), InDoubt: none, Outcome: downtime.Outcome{Ending: analysis.Recovered, After: 1000, Timeouts: 2}},
			analysis.Episode{Fault: "isolate(leader)", Evidence: "cut", Detect: 9999, InDoubt: downtime.InDoubt{Max: analysis.MS(1000 + i)}, Outcome: downtime.Outcome{Ending: analysis.Unharmed}})
	}
	broken := right
	broken.Facts.System, broken.Facts.Reported, broken.Facts.ElectionMax = "broken", nil, 750*time.Millisecond
	broken.Verdict, broken.Checks = analysis.VerdictIllegal, []analysis.Check{{Name: "atomic", Verdict: analysis.VerdictIllegal}}
	return []Part{{Run: "one", Summaries: []analysis.Summary{right, broken}}}
}
