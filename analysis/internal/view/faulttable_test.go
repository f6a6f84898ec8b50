package view

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/recordtest"
	"nines/internal/testenv"
	"nines/results"
	"nines/results/measure/shard"
)

// lateWrites is a trial with an injection of 10 s for each given time without good writes. Reads are never affected.
func lateWrites(fault string, nodes int, lengths ...analysis.MS) *analysis.Summary {
	none := analysis.Outages{Measured: true, Resolution: 20, Threshold: 20}
	s := &analysis.Summary{Valid: true, Verdict: analysis.VerdictOK, Gaps: none, SLO: none, Facts: results.Facts{Nodes: make([]string, nodes)}}
	s.ByKind = slices.Grow(s.ByKind, 1)[:1]
	writes := &s.ByKind[0]
	writes.Kind = "write"
	writes.SLO = none
	for i, length := range lengths {
		at := analysis.MS(20000 * i)
		writes.SLO.List = append(writes.SLO.List, analysis.Outage{Start: at, Length: length, Lower: length - 20, Upper: length + 20})
		s.Episodes = append(s.Episodes, analysis.Episode{Fault: fault, Evidence: "seen", For: 10000, Start: at, HealFrom: at + 10000, End: at + 10000, Until: at + 20000,
			ByKind: []downtime.EpKind{{Kind: "write", OutSLO: analysis.Stretches{Total: length}}}})
	}
	return s
}

func columnOf(trials ...*analysis.Summary) FaultColumn { return FaultColumn{Trials: trials} }

func TestFaultCell(t *testing.T) {
	violated := lateWrites("stall(leader)", 3, 100)
	violated.Verdict = analysis.VerdictIllegal
	spared := lateWrites("stall(leader)", 1, 0)
	spared.Episodes[0].NA = "no disk"
	spared.Episodes[0].For = 0
	table := NewFaultTable([]FaultColumn{
		columnOf(lateWrites("stall(leader)", 3, 1000, 10500, 2000)),
		columnOf(lateWrites("stall(leader)", 3, 1000), violated),
		columnOf(spared),
		columnOf(),
	})
	if len(table.Rows) != 1 {
		t.Fatalf("%d rows", len(table.Rows))
	}
	c := table.Rows[0].Cells
	if v := c[0].Outage; v.Estimate != 2000 || v.Upper != 2020 || c[0].Recovered != 3 || c[0].Slow != 1 || c[0].Injections != 3 {
		t.Errorf("%+v, recovered in %d of %d", v.Value, c[0].Recovered, c[0].Injections)
	}
	if c[1].Status() != Violated || c[1].Trial != violated {
		t.Error("a valid trial hides the violation in another")
	}
	if c[2].Outage.Missing != metric.NotApplicable || c[3].Outage.Missing != metric.NotInjected {
		t.Errorf("missing because of %v and %v", c[2].Outage.Missing, c[3].Outage.Missing)
	}
}

func TestShortOutageDoesNotHideFailedRequests(t *testing.T) {
	for _, c := range []struct {
		outage analysis.MS
		good   uint64
		want   bool
	}{{100, 3, true}, {1000, 60, false}, {9900, 0, false}} {
		s := lateWrites("delay(leader, 200ms)", 3, c.outage)
		s.Episodes[0].Requests = &analysis.Counts{Due: 100, Good: c.good}
		if got := NewFaultTable([]FaultColumn{columnOf(s)}).Rows[0].Cells[0].Degraded; got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestFaultCellOfTheWorstShard(t *testing.T) {
	s := analysis.Analyze(recordtest.TwoFailovers(recordtest.Cluster{Shards: 3, Routed: true}), analysis.Options{})
	for i, want := range []float64{2700, 2000} { // on different shards
		x := metric.WriteSLOOutage.Metric().Episode(&metric.Episode{Episode: &s.Episodes[i], Trial: &s})
		if !(math.Abs(x.Estimate-want) < 300 && x.Lower < x.Estimate && x.Lower > want-500) {
			t.Errorf("injection %d: %+v, want about %v", i, x.Value, want)
		}
	}
}

func TestFaultRows(t *testing.T) {
	const fault = "crash(leader)"
	sharded := lateWrites(fault, 9, 900)
	sharded.Facts.Guarantees.Partitioned = true
	sharded.Facts.Shards = shard.Consecutive(sharded.Facts.Nodes, 3)
	brief := lateWrites(fault, 3, 700)
	brief.Episodes[0].For = 700
	loaded := lateWrites(fault, 3, 800)
	loaded.Facts.System = "a,rate=500"
	loaded.Facts.Variant = []results.Variable{{Name: "rate", Value: "500"}}
	table := NewFaultTable([]FaultColumn{
		columnOf(lateWrites(fault, 3, 300), brief, lateWrites(fault, 5, 500), loaded, lateWrites(`mark("deploy")`, 3, 50)),
		columnOf(sharded),
		columnOf(lateWrites(fault, 1, 100)),
	})
	var got []string
	for _, r := range table.Rows {
		got = append(got, fmt.Sprint(r.Setup, r.Cells[0].Outage.Estimate, r.Cells[1].Outage.Estimate, r.Cells[2].Outage.Estimate))
	}
	if want := []string{"{0 } 300 900 100", "{0 } 700 NaN NaN", "{5 } 500 NaN NaN", "{0 rate=500} 800 NaN NaN"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestFaultGroups(t *testing.T) {
	from := func(least, step analysis.MS) FaultColumn {
		var lengths []analysis.MS
		for i := range 8 {
			lengths = append(lengths, least+step*analysis.MS(i))
		}
		return columnOf(lateWrites("crash(leader)", 3, lengths...))
	}
	lossy := from(100, 1)
	lossy.Trials[0].Episodes[0].Writes = &analysis.Writes{Lost: 1}
	// The third is always later than the second, but by less than the resolution.
	table := NewFaultTable([]FaultColumn{from(2000, 1), from(1000, 1), from(1010, 1), from(100, 400), from(9000, 1), lossy})
	var got [][]int
	for _, c := range table.Rows[0].Cells {
		got = append(got, c.Groups)
	}
	if want := "[[1] [0] [0] [0 1] [2] []]"; fmt.Sprint(got) != want {
		t.Errorf("groups %v, want %s", got, want)
	}
}

// With a test of each row alone, the copy would differ in nearly half of the tables.
func TestCopyTiesUnderEveryFault(t *testing.T) {
	tables := testenv.Seeds(10, 20)
	wrong := 0
	for seed := range tables {
		random := rand.New(rand.NewPCG(uint64(seed), 1))
		columns := make([]FaultColumn, 3)
		for i, handicap := range []float64{0, 0, 1500} {
			for fault := range 12 {
				lengths := make([]analysis.MS, 6)
				for k := range lengths {
					lengths[k] = analysis.MS(1000 + handicap + 1000*random.Float64())
				}
				columns[i].Trials = append(columns[i].Trials, lateWrites(fmt.Sprintf("crash(n%d)", fault), 3, lengths...))
			}
		}
		rows := NewFaultTable(columns).Rows
		if slices.ContainsFunc(rows, func(r FaultRow) bool { return anyWorse(r.Cells[:2]) }) {
			wrong++
		}
		if slices.ContainsFunc(rows, func(r FaultRow) bool { return len(r.Cells[2].WorseThan) != 2 }) {
			t.Errorf("seed %d: the handicap is not significant in every row", seed)
		}
	}
	if 10*wrong > int(tables) {
		t.Errorf("the copy differs in %d of %d tables", wrong, tables)
	}
}
