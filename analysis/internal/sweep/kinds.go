package sweep

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/internal/quantity"
	"nines/results"
)

// The kinds of sweep.
const (
	Timeouts   ID = "timeouts"
	Retries    ID = "retries"
	Contention ID = "contention"
	Conflicts  ID = "conflicts"
	InDoubt    ID = "in-doubt"
	Snapshots  ID = "snapshots"
	Load       ID = "load"
)

const everywhere = InSummary | InChart

func kinds(run *view.Run) []Kind {
	return []Kind{timeouts(run), retries(run), contention(), conflicts(run), inDoubt(), snapshots(), load(run)}
}

// The measures of [Timeouts] that its rules read.
const (
	crashDowntime = iota
	unnecessaryElections
)

func timeouts(run *view.Run) Kind {
	settings := []string{"timing", "election", "heartbeat"}
	downtime := ofInjections(longestDowntime(run, settings), everywhere)
	elections := ofTrials(metric.UnnecessaryElections.Metric(), everywhere).adjusted(func(_ Point, v view.Value) view.Value {
		v.Floor = 3 / v.Base // the rule of three
		return v
	})
	return Kind{
		ID: Timeouts, Axis: "election timeout", settings: settings,
		Measures: []Measure{crashDowntime: downtime.within("after a leader crash"), unnecessaryElections: elections, downtime.largest(0)},
		Note: "An election is unnecessary if the leader and a quorum were running, and no transfer was requested. " +
			"If none was seen, the rate is a 95% upper bound. Downtime is the median over the faults that stopped a leader.",
		position: func(s *view.System) (Position, bool) {
			f := s.Facts()
			at := Position{float64(number.Millis(f.Election)), float64(number.Millis(f.ElectionMax)), humanize.Range(f.Election, f.ElectionMax)}
			return at, view.Setting(f, "timing", "election") != ""
		},
		injections: leaderCrashes,
		// The run must have stopped nodes, and show a cost of a long or of a short timeout.
		informs: func(w *Sweep) bool {
			showsCost := func(p Point) bool { return p.Values[crashDowntime].Present() || p.unstable() && run.StoppedNodes() }
			return slices.ContainsFunc(w.Series, func(s Series) bool { return slices.ContainsFunc(s.Points, showsCost) })
		},
	}
}

func leaderCrashes(cell *view.System, _ []*view.System) view.Injections {
	return cell.Select(func(e *analysis.Episode) bool { return e.LeaderDown })
}

// longestDowntime returns the metric of full outages, which has the finest resolution, unless writes or reads alone were
// measurably longer down after the leader crashes of some cell.
func longestDowntime(run *view.Run, settings []string) metric.ID {
	for _, id := range []metric.ID{metric.WriteDowntime, metric.ReadDowntime} {
		for _, cell := range run.Cells {
			if view.Setting(cell.Facts(), settings...) == "" {
				continue
			}
			crashes := leaderCrashes(cell, nil)
			v, full := crashes.Value(id.Metric()).Max(), crashes.Value(metric.Downtime.Metric()).Max()
			if v.Estimate > max(full.Estimate, full.Under())+v.Resolution || v.Censored && !full.Censored {
				return id
			}
		}
	}
	return metric.Downtime
}

// retries applies if attempts have a timeout. It follows the length of the only fault, or else the rate.
func retries(run *view.Run) Kind {
	k := Kind{
		ID: Retries, Axis: "length of the fault", settings: []string{lengthSetting}, byPolicy: true,
		Measures:   []Measure{ofInjections(metric.RecoveryAfterHeal, everywhere)},
		Note:       "Goodput has recovered when it is back at 95% of its baseline. Policies are named by the settings in which they differ.",
		Resolution: "one time bucket",
	}
	position := faultLength
	if !run.Varies(lengthSetting) {
		k.Axis, k.settings, position = "offered load", []string{rateSetting}, offeredLoad
	}
	timesOut := run.Any(func(f *results.Facts) bool { return f.AttemptTimeout > 0 })
	k.position = func(s *view.System) (Position, bool) {
		at, ok := position(s)
		return at, ok && timesOut && s.Facts().Rate > 0 && len(s.Faults()) == 1
	}
	return k
}

func contention() Kind {
	return Kind{
		ID: Contention, Axis: "number of accounts", settings: []string{"accounts"},
		Hardest: Lowest, Headline: "With %s accounts%s, the rate of commits",
		Measures: []Measure{ofTrials(metric.Commits.Metric(), everywhere), ofTrials(metric.AbortRate.Metric(), everywhere)},
		Note:     "With fewer accounts, more transactions use the same ones. Aborts count after any retries by the system.",
		position: func(s *view.System) (Position, bool) {
			bank := s.Facts().Bank
			if bank == nil {
				return Position{}, false
			}
			return Position{X: float64(bank.Accounts), Label: fmt.Sprint(bank.Accounts)}, true
		},
	}
}

func conflicts(run *view.Run) Kind {
	baseline := run.HasBaseline()
	all := view.RegionLatencyOf(view.AllClients, baseline)
	k := Kind{
		ID: Conflicts, Axis: "share of conflicting commands", settings: []string{"conflicts"},
		Hardest: Highest, Headline: "With %s conflicts%s, the median latency",
		Measures: []Measure{ofTrials(all.P50, everywhere), ofTrials(all.P99, everywhere)},
		Note:     latencyNote(run) + " Conflicting commands all use the same key. A client is in the region of the node that it sends its request to.",
		position: func(s *view.System) (Position, bool) {
			share := s.Facts().Conflicts
			return Position{X: share, Label: humanize.Digits(100*share) + "%"}, true
		},
	}
	for _, region := range view.ClientRegions(run.Cells...) {
		k.Measures = append(k.Measures, ofTrials(view.RegionLatencyOf(region, baseline).P50, InChart).within("in "+region))
	}
	return k
}

func inDoubt() Kind {
	orphaned := ofInjections(metric.OrphanedInDoubt, InChart)
	return Kind{
		ID: InDoubt, Axis: "length of the fault", settings: []string{lengthSetting},
		Measures: []Measure{orphaned, orphaned.largest(InSummary), ofInjections(metric.InDoubtMax, 0), ofInjections(metric.LockedKeys, 0)},
		Note: "A transaction is orphaned if the fault hit its coordinator. " +
			"Other transactions that need a faulty node wait for its vote until a timeout, with every protocol.",
		Resolution: "one heartbeat interval",
		position: func(s *view.System) (Position, bool) {
			at, ok := faultLength(s)
			if !s.Facts().Guarantees.Partitioned {
				return at, false
			}
			namesCoordinator := func(e metric.Episode) bool { return e.Orphaned.Txns > 0 }
			return at, ok && (!record.HasShardGroups(s.Facts()) || slices.ContainsFunc(allInjections(s).Episodes, namesCoordinator))
		},
		injections: ofVariedLength,
	}
}

// ofVariedLength selects the injections of the steps whose length the matrix varies.
func ofVariedLength(cell *view.System, series []*view.System) view.Injections {
	lengths := map[int]map[analysis.MS]bool{} // by step
	for _, s := range series {
		for _, t := range s.Trials {
			for i := range t.Episodes {
				e := &t.Episodes[i]
				if lengths[e.Step] == nil {
					lengths[e.Step] = map[analysis.MS]bool{}
				}
				lengths[e.Step][e.For] = true
			}
		}
	}
	at, _ := faultLength(cell)
	return cell.Select(func(e *analysis.Episode) bool {
		// A fault that is healed on recovery has no scheduled length, and a single cell has nothing to differ from.
		return len(lengths[e.Step]) > 1 || e.For == 0 || len(series) == 1 && float64(e.For) == at.X
	})
}

func snapshots() Kind {
	const setting = "snapshot_every"
	restart := Measure{Metric: view.RestartMetric(), Shown: everywhere, read: func(p Point) view.Value { return p.Cell.RestartTime() }}
	return Kind{
		ID: Snapshots, Axis: "log entries between snapshots", settings: []string{setting},
		Measures: []Measure{ofTrials(metric.Throughput.Metric(), everywhere), ofTrials(metric.LatencyP99.Metric(), 0),
			ofTrials(metric.SyncsPerOp.Metric(), 0), restart, restart.largest(0)},
		Note: "Throughput and latency cover whole trials. A node that has restarted has read its snapshot and log, but may not have caught up.",
		position: func(s *view.System) (Position, bool) {
			entries := view.Setting(s.Facts(), setting)
			x, _ := strconv.ParseFloat(entries, 64) // a word, such as off, comes first
			return Position{X: x, Label: entries}, true
		},
	}
}

// load needs every trial to have had the machine to itself.
func load(run *view.Run) Kind {
	percentile := func(m metric.Metric) Measure {
		latency := ofTrials(m, InChart)
		latency.Logarithmic = true
		return latency.adjusted(func(p Point, v view.Value) view.Value {
			if failed := p.Cell.Value(m.Omits.Metric()); failed.Estimate > m.Tail {
				v = view.Exact(m.Unit, math.Inf(1))
				v.N, v.Validity = failed.N, failed.Validity
			}
			return v
		})
	}
	latency := view.RegionLatencyOf(view.AllClients, run.HasBaseline())
	return Kind{
		ID: Load, Axis: "offered load", settings: []string{rateSetting}, position: offeredLoad,
		Measures: []Measure{percentile(latency.P50), percentile(latency.P99)},
		Note:     latencyNote(run) + " The p50 and p99 are shown as failed if over 50% or 1% of the requests failed.",
		informs:  func(*Sweep) bool { return !run.Any(func(f *results.Facts) bool { return f.Shared != nil }) },
	}
}

func latencyNote(run *view.Run) string {
	if run.HasBaseline() {
		return "Latency is that of the successful requests before the first fault."
	}
	return "Latency is that of the successful requests."
}

// The matrix axes that several kinds follow.
const (
	lengthSetting = "for"
	rateSetting   = "rate"
)

func faultLength(s *view.System) (Position, bool) {
	d, err := quantity.Duration(view.Setting(s.Facts(), lengthSetting))
	ms := number.Millis(d)
	return Position{X: float64(ms), Label: humanize.Trim(number.Text(ms))}, err == nil
}

func offeredLoad(s *view.System) (Position, bool) {
	rate := s.Facts().Rate
	return Position{X: rate, Label: humanize.Digits(rate) + "/s"}, rate > 0
}
