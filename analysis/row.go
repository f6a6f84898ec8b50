package analysis

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis/internal/availability"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/record"
	"nines/analysis/internal/verdict"
	"nines/bench"
	"nines/internal/measurement/shard"
	"nines/internal/measurement/trialkind"
	"nines/results"
)

// Row returns the summary's row in summary.csv.
func Row(s *Summary) results.Row {
	f := &s.Facts
	r := results.Row{
		Trial: f.Trial, System: f.System, Repeat: f.Repeat, Nodes: len(f.Nodes), Host: f.Host,
		Valid: s.Valid, InvalidReasons: reasons(s), InvalidMetrics: s.InvalidMetrics, Verdict: string(s.Verdict),
		Due: s.Counts.Due, OK: s.Counts.OK, Rejected: s.Counts.Rejected, Unknown: s.Counts.Unknown, Dropped: s.Counts.Dropped,
		Throughput: s.Throughput, Goodput: s.Goodput,
		ResponseP50: float64(s.Response.P50), ResponseP99: float64(s.Response.P99),
		ResponseP999: float64(s.Response.P999), ResponseMax: float64(s.Response.Max),
		ServiceP50: float64(s.Service.P50), ServiceP99: float64(s.Service.P99), LagP99: float64(s.Lag.P99),
		SuccessRatio: s.SuccessRatio, IntervalAvailability: s.IntervalAvailability, UserUptime: s.UserUptime,
		Gaps: -1, GapTotal: float64(s.Gaps.Total), GapMax: float64(s.Gaps.Max),
		SLOTotal: float64(s.SLO.Total), SLOMax: float64(s.SLO.Max),
		CPU: s.PerOp.CPU, Messages: s.PerOp.Messages, Bytes: s.PerOp.Bytes, Syncs: s.PerOp.Syncs,
		Resolution: float64(s.Gaps.Resolution), Adapter: f.Adapter,
		Reads: f.Guarantees.Reads, Durability: f.Guarantees.Durability, WhyVerdict: whyVerdict(s),
		InDoubtMax: float64(s.InDoubt.Max), InDoubtTxns: -1, Time: "real",
		SuccessLo: s.SuccessRange.Lo, SuccessHi: s.SuccessRange.Hi, Warnings: warnings(s),
		Worst100ms: worstOver(s.Windows.Ops, 100*time.Millisecond), Worst1s: worstOver(s.Windows.Ops, time.Second),
		Worst10s: worstOver(s.Windows.Ops, 10*time.Second), Worst60s: worstOver(s.Windows.Ops, time.Minute),
		WorstUser1s: worstOver(s.Windows.Users, time.Second), WorstUser10s: worstOver(s.Windows.Users, 10*time.Second),
		WorstUser60s: worstOver(s.Windows.Users, time.Minute),
		ReadGapTotal: math.NaN(), ReadSLOTotal: math.NaN(), WriteGapTotal: math.NaN(), WriteSLOTotal: math.NaN(),
		Baseline: s.Steady.Rate.Mean, Weak: weak(s), LeaderChanges: -1, ServerCPU: math.NaN(), ServerMemory: math.NaN(), AppGapTotal: math.NaN(), AppGapMax: math.NaN(),
		WritesKept: -1, WritesLost: -1, ReadsMissed: -1, StaleReads: -1, StaleP50: math.NaN(), StaleMax: math.NaN(),
	}
	r.GapTotalUpper, r.GapMaxUpper = downtime.UpperBounds(&s.Gaps)
	r.GapFloor = float64(max(s.Gaps.Threshold, s.Gaps.Floor))
	r.WritesLostUpper = -1
	r.ReadGapTotalUpper = math.NaN()
	r.WriteGapTotalUpper = math.NaN()
	if a := s.Application; a != nil {
		r.AppGapTotal, r.AppGapMax = float64(a.Total), float64(a.Max)
	}
	for i := range s.ByKind {
		switch k := &s.ByKind[i]; k.Kind {
		case bench.Read.String():
			r.ReadGapTotal, r.ReadSLOTotal = float64(k.Gaps.Total), float64(k.SLO.Total)
			r.ReadGapTotalUpper, _ = downtime.UpperBounds(&k.Gaps)
		case bench.Write.String():
			r.WriteGapTotal, r.WriteSLOTotal = float64(k.Gaps.Total), float64(k.SLO.Total)
			r.WriteGapTotalUpper, _ = downtime.UpperBounds(&k.Gaps)
		}
	}
	raiseUpperBounds(&r, s)
	if f.Shared != nil {
		r.ResponseP50, r.ResponseP99, r.ResponseP999, r.ResponseMax, r.ServiceP50, r.ServiceP99 = math.NaN(), math.NaN(), math.NaN(), math.NaN(), math.NaN(), math.NaN()
	}
	if f.Virtual {
		r.Time, r.LagP99 = "virtual", math.NaN()
	}
	if !trialkind.Of(f).HasScheduledTimes() {
		r.LagP99 = math.NaN()
	}
	if record.ReportsDoubt(f) {
		r.InDoubtTxns = s.InDoubt.Txns
	}
	if s.Gaps.Measured {
		r.Gaps = s.Gaps.Count
	}
	if s.Servers != nil {
		r.ServerCPU, r.ServerMemory = s.Servers.CPU, s.Servers.Memory
	}
	if w := s.Writes; w != nil {
		r.WritesKept, r.WritesLost = w.Acknowledged-w.Lost-w.Unread, w.Lost
		r.WritesLostUpper = w.Lost + w.Unread
		if !trialkind.Of(&s.Facts).IsImported() { // only probes count these
			r.ReadsMissed = w.Missed
		}
	}
	if s.Changes != nil {
		r.LeaderChanges = *s.Changes
	}
	if s.Stale != nil {
		r.StaleReads, r.StaleP50, r.StaleMax = s.Stale.Stale, float64(s.Stale.Median), float64(s.Stale.Max)
	}
	return r
}

// raiseUpperBounds makes the upper bounds of downtime hold for every shard, including those that were not probed.
func raiseUpperBounds(r *results.Row, s *Summary) {
	raise := func(bound *float64, to float64) {
		if to > *bound { // a bound that was not measured stays NaN
			*bound = to
		}
	}
	for i := range s.ByShard {
		shard := &s.ByShard[i]
		total, longest := downtime.UpperBounds(&shard.Gaps)
		reads, _ := downtime.UpperBounds(&shard.Reads)
		writes, _ := downtime.UpperBounds(&shard.Writes)
		raise(&r.GapTotalUpper, total)
		raise(&r.GapMaxUpper, longest)
		raise(&r.ReadGapTotalUpper, reads)
		raise(&r.WriteGapTotalUpper, writes)
	}
	if shard.DowntimeInDoubt(&s.Facts) {
		for _, bound := range []*float64{&r.GapTotalUpper, &r.GapMaxUpper, &r.ReadGapTotalUpper, &r.WriteGapTotalUpper} {
			raise(bound, math.Inf(1))
		}
	}
}

// worstOver returns the ratio of the worst window of a length, or NaN if there is none.
func worstOver(list []availability.Worst, length time.Duration) float64 {
	w, ok := availability.WorstAt(list, length)
	if !ok {
		return math.NaN()
	}
	return w.Ratio
}

// weak returns the columns whose percentiles rest on too few independent requests.
func weak(s *Summary) []string {
	var out []string
	for _, m := range flaws.Metrics() {
		if isWeak(s, m) && slices.ContainsFunc(results.Figures(), func(f results.Figure) bool { return f.Name == m.ID }) {
			out = append(out, m.ID)
		}
	}
	return out
}

func isWeak(s *Summary, m flaws.Metric) bool {
	of, _, _ := strings.Cut(m.ID, "_")
	return m.Quantile > 0 && s.Weak(of, m.Quantile)
}

// warnings lists the validity checks that passed with a warning.
func warnings(s *Summary) []string {
	var out []string
	for _, g := range s.Gates {
		if g.Warn {
			out = append(out, g.Name+" ("+g.Saw+")")
		}
	}
	return out
}

// reasons lists the validity checks that failed.
func reasons(s *Summary) []string {
	var out []string
	for _, g := range s.Gates {
		if !g.Pass {
			out = append(out, g.Name+" ("+g.Saw+")")
		}
	}
	return out
}

func whyVerdict(s *Summary) string {
	if first, others := verdict.FirstIllegal(s.Checks); first != nil && trialkind.Of(&s.Facts).IsImported() {
		why := fmt.Sprintf("%s %s: %s", first.Name, first.Verdict, first.Why)
		if len(others) > 0 {
			why += "; also violated: " + strings.Join(others, ", ")
		}
		return why
	}
	var out []string
	for _, c := range s.Checks {
		if c.Verdict != VerdictOK {
			out = append(out, fmt.Sprintf("%s %s: %s", c.Name, c.Verdict, c.Why))
		}
	}
	return strings.Join(out, "; ")
}
