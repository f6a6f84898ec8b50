package view

import (
	"cmp"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/results"
	"nines/results/measure/faultexpr"
	"nines/results/measure/shard"
)

// A FaultTable has a row for each fault and a column for each system.
type FaultTable struct {
	Columns []FaultColumn
	Rows    []FaultRow
	// Metric is the SLO outage of writes, or of all probes if some system was not probed with writes.
	Metric metric.ID
	// Needed is the number of injections per cell with which any clear difference is significant.
	Needed int
	// Unranked is set if the columns come from runs with different conditions.
	Unranked bool
	// Mismatches are the footnotes of the rows that are known to differ from real servers.
	Mismatches []string
}

// A FaultColumn is one system. Its trials may come from several runs.
type FaultColumn struct {
	Name     string
	Trials   []*analysis.Summary
	Identity // set in a scorecard
}

// A FaultRow is one fault of one length, in one setup.
type FaultRow struct {
	Fault Fault
	Words string // the fault in plain words, or else its expression
	Setup
	Cells []FaultCell // one for each column

	Mismatched bool // some system is known to differ from a real server
}

// A Setup is what distinguishes the trials of one system, apart from their faults.
type Setup struct {
	Nodes   int    // the size of the cluster or of each replicated shard; 0 for the smallest of the table
	Setting string // other matrix values, as a label has them: rate=500,links=lan
}

// A FaultCell is one system under one fault.
type FaultCell struct {
	Outage Value // the median of the table's metric
	Good   Value // the fraction of good requests while the fault was active
	Lost   Value // lost writes

	scheduled Value // like Outage, but the healing of the fault makes it no lower bound

	Injections  int    // those behind Outage
	Recovered   int    // those of them in which the system was up when the fault ended
	Slow        int    // the part of Recovered in which its writes still missed the deadline then
	Unready     int    // those of them that began before the system had recovered from an earlier fault
	NotCaughtUp int    // the injections after which a replica never caught up
	Violated    bool   // some trial had a consistency violation, even if Outage leaves it out
	Unsupported string // why the fault cannot be injected, if so

	// Degraded is set if the system was up for most of the fault, and yet most requests of that time were not good. One
	// good probe ends an outage, such as that of a client on the node which owns the key.
	Degraded bool

	// NoLeader is set if the fault is aimed at a leader, and the system has none. The cell is then not ranked.
	NoLeader bool

	// Best is set if the outage is significantly shorter than some other of its row, and longer than none.
	Best      bool
	WorseThan []int // the columns whose outage is significantly shorter
	// Groups numbers the sets of cells in the row that do not differ, from the best. Two cells differ significantly if
	// they share no group. It is nil if the row has no difference, or if the cell was not compared.
	Groups []int

	// Trial has the violation, or else the median injection. It is nil if the fault was not injected.
	Trial *analysis.Summary
	// Trials are all that had the fault.
	Trials []*analysis.Summary
}

// NewFaultTable builds the table. Rows are ordered by setup, and then as the trials have them.
func NewFaultTable(columns []FaultColumn) *FaultTable {
	var all []*analysis.Summary
	for _, c := range columns {
		all = append(all, c.Trials...)
	}
	t := &FaultTable{Columns: columns, Metric: sloMetric(all)}
	t.Unranked = slices.ContainsFunc(all, func(s *analysis.Summary) bool { return s.Source.Peers != all[0].Source.Peers })
	sizes := variedSizes(columns)
	var setups []Setup
	for _, trial := range all {
		if s := setupOf(&trial.Facts, sizes); !slices.Contains(setups, s) {
			setups = append(setups, s)
		}
	}
	for _, setup := range setups {
		within := func(trials []*analysis.Summary) []*analysis.Summary {
			return slices.DeleteFunc(slices.Clone(trials), func(s *analysis.Summary) bool { return setupOf(&s.Facts, sizes) != setup })
		}
		var systems []*System
		for _, c := range columns {
			systems = append(systems, NewSystem(c.Name, within(c.Trials)))
		}
		for _, f := range tabulatedFaults(within(all)) {
			row := FaultRow{Fault: f, Words: faultWordsIn(within(all), f.Spec), Setup: setup}
			for _, s := range systems {
				cell := newFaultCell(s, f, t.Metric.Metric())
				cell.NoLeader = cell.Outage.Present() && s.lacksLeader(f, systems)
				row.Cells = append(row.Cells, cell)
			}
			t.Rows = append(t.Rows, row)
		}
	}
	t.rank()
	return t
}

// ComparesFaults reports whether the run probed several systems under several faults.
func (r *Run) ComparesFaults() bool {
	probed := slices.ContainsFunc(r.Trials, func(t *analysis.Summary) bool { return t.SLO.Measured })
	return r.Purpose == Measurement && probed && len(Group(r.Trials, BaseName)) > 1 && len(tabulatedFaults(r.Trials)) > 1
}

// FaultTable returns the table of a run that [Run.ComparesFaults], and otherwise nil.
func (r *Run) FaultTable() *FaultTable { return r.faultTable() }

func (r *Run) newFaultTable() *FaultTable {
	if !r.ComparesFaults() {
		return nil
	}
	var columns []FaultColumn
	for _, s := range Group(r.Trials, BaseName) {
		columns = append(columns, FaultColumn{Name: s.Name, Trials: s.Trials})
	}
	return NewFaultTable(columns)
}

func sloMetric(trials []*analysis.Summary) metric.ID {
	writes := metric.WriteSLOOutage.Metric()
	for _, t := range trials {
		for i := range t.Episodes {
			e := &metric.Episode{Episode: &t.Episodes[i], Trial: t}
			if t.SLO.Measured && metric.Of(e.OutSLO.Total).Present() && !writes.Episode(e).Present() {
				return metric.SLOOutage
			}
		}
	}
	return writes.ID
}

// tabulatedFaults omits annotations. A fault that a system does not support may be recorded with another length than
// its injections into the others, and is then no fault of its own.
func tabulatedFaults(trials []*analysis.Summary) []Fault {
	injected := map[Fault]bool{}
	anyLength := map[string]bool{}
	for _, t := range trials {
		for i := range t.Episodes {
			if e := &t.Episodes[i]; e.NA == "" {
				injected[Fault{e.Fault, e.For}] = true
				anyLength[e.Fault] = true
			}
		}
	}
	return slices.DeleteFunc(faultsOf(trials), func(f Fault) bool {
		return anyLength[f.Spec] && !injected[f] || faultexpr.IsAnnotation(f.Spec)
	})
}

// sizeOf is the number of nodes, or of nodes per shard if shards are replicated. It is 0 if a matrix sets it.
func sizeOf(f *results.Facts) int {
	if slices.ContainsFunc(f.Variant, func(v results.Variable) bool { return v.Name == "nodes" }) {
		return 0
	}
	if sets := shard.ReplicaSets(f); len(sets) > 0 {
		return len(sets[0])
	}
	return len(f.Nodes)
}

// variedSizes returns the sizes in which some system ran besides its smallest. Any other size is a property of its
// system, such as the one node of a baseline, and makes no row.
func variedSizes(columns []FaultColumn) (sizes []int) {
	for _, c := range columns {
		var own []int
		for _, t := range c.Trials {
			if n := sizeOf(&t.Facts); n > 0 && !slices.Contains(own, n) {
				own = append(own, n)
			}
		}
		if len(own) > 1 {
			slices.Sort(own)
			sizes = append(sizes, own[1:]...)
		}
	}
	return sizes
}

func setupOf(f *results.Facts, varied []int) (s Setup) {
	if n := sizeOf(f); slices.Contains(varied, n) {
		s.Nodes = n
	}
	label := analysis.LabelWithout(f, analysis.ScheduleAxes(f)...)
	s.Setting = strings.TrimPrefix(strings.TrimPrefix(label, BaseName(f)), ",")
	return s
}

func newFaultCell(s *System, f Fault, outage metric.Metric) FaultCell {
	in := s.Select(func(e *analysis.Episode) bool { return f.Is(e) || e.NA != "" && e.Fault == f.Spec })
	c := FaultCell{
		Outage:      in.Value(outage),
		scheduled:   in.Value(outage.AsScheduled()),
		Good:        in.Value(metric.FaultSuccessRatio.Metric()),
		Lost:        in.Value(metric.LostWrites.Metric()),
		Unsupported: in.Unsupported,
		NotCaughtUp: in.NeverCaughtUp(),
	}
	used := in.ascending(outage)
	c.Injections = len(used)
	for _, e := range used {
		if e.Unsettled {
			c.Unready++
		}
		condition := e.ConditionAtHealing()
		if condition != metric.Down {
			c.Recovered++
		}
		if condition == metric.Slow {
			c.Slow++
		}
	}
	if len(used) > 0 {
		median := used[len(used)/2]
		c.Trial = median.Trial
		up := 1 - c.Outage.Estimate/float64(min(median.HealFrom, median.Until)-median.Start)
		c.Degraded = up > 0.5 && c.Good.Estimate < up/2
	}
	for _, e := range in.Episodes {
		if !slices.Contains(c.Trials, e.Trial) {
			c.Trials = append(c.Trials, e.Trial)
		}
		if StatusOf(e.Trial) == Violated && !c.Violated {
			c.Violated = true
			c.Trial = e.Trial
		}
	}
	return c
}

// neverGood reports whether the system was down or slow at the end of every injection.
func (c FaultCell) neverGood() bool { return c.Recovered == c.Slow }

// Status is the status of the outage, unless some trial had a violation.
func (c FaultCell) Status() Status {
	if c.Violated {
		return Violated
	}
	return c.Outage.Validity.Status
}

// ascending returns the injections behind the value of a metric, ordered by that metric.
func (in Injections) ascending(m metric.Metric) []metric.Episode {
	used, _ := in.Behind(m)
	values := map[*analysis.Episode]metric.Sample{}
	for _, e := range used {
		values[e.Episode] = m.Episode(&e)
	}
	used = slices.DeleteFunc(used, func(e metric.Episode) bool { return !values[e.Episode].Present() })
	slices.SortStableFunc(used, func(a, b metric.Episode) int {
		return cmp.Compare(values[a.Episode].Estimate, values[b.Episode].Estimate)
	})
	return used
}

// TypicalInjections returns one injection of each fault of a trial: that with the median SLO outage, or the first if
// none was measured.
func TypicalInjections(trial *analysis.Summary) (all []*analysis.Episode) {
	s := NewSystem("", []*analysis.Summary{trial})
	outage := sloMetric(s.Trials).Metric()
	for _, f := range tabulatedFaults(s.Trials) {
		in := s.Under(f)
		if used := in.ascending(outage); len(used) > 0 {
			all = append(all, used[len(used)/2].Episode)
		} else if len(in.Episodes) > 0 {
			all = append(all, in.Episodes[0].Episode)
		}
	}
	return all
}
