package analysis

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/trialkind"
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
		ReadGapTotal: nan, ReadSLOTotal: nan, WriteGapTotal: nan, WriteSLOTotal: nan,
		Baseline: s.Steady.Rate.Mean, Weak: weak(s), LeaderChanges: -1, ServerCPU: nan, ServerMemory: nan, AppGapTotal: nan, AppGapMax: nan,
		WritesKept: -1, WritesLost: -1, ReadsMissed: -1, StaleReads: -1, StaleP50: nan, StaleMax: nan,
	}
	r.GapTotalUpper, r.GapMaxUpper = s.Gaps.upperBounds()
	r.GapFloor = float64(max(s.Gaps.Threshold, s.Gaps.Floor))
	r.WritesLostUpper = -1
	r.ReadGapTotalUpper = nan
	r.WriteGapTotalUpper = nan
	if a := s.Application; a != nil {
		r.AppGapTotal, r.AppGapMax = float64(a.Total), float64(a.Max)
	}
	for i := range s.ByKind {
		switch k := &s.ByKind[i]; k.Kind {
		case bench.Read.String():
			r.ReadGapTotal, r.ReadSLOTotal = float64(k.Gaps.Total), float64(k.SLO.Total)
			r.ReadGapTotalUpper, _ = k.Gaps.upperBounds()
		case bench.Write.String():
			r.WriteGapTotal, r.WriteSLOTotal = float64(k.Gaps.Total), float64(k.SLO.Total)
			r.WriteGapTotalUpper, _ = k.Gaps.upperBounds()
		}
	}
	if f.Shared != nil {
		r.ResponseP50, r.ResponseP99, r.ResponseP999, r.ResponseMax, r.ServiceP50, r.ServiceP99 = nan, nan, nan, nan, nan, nan
	}
	if f.Virtual {
		r.Time, r.LagP99 = "virtual", nan
	}
	if !trialkind.Of(f).HasScheduledTimes() {
		r.LagP99 = nan
	}
	if f.Guarantees.Partitioned {
		r.InDoubtTxns = s.InDoubt.Txns
	}
	if s.Gaps.Measured {
		r.Gaps = s.Gaps.Count
	}
	if s.Servers != nil {
		r.ServerCPU, r.ServerMemory = s.Servers.CPU, s.Servers.Memory
	}
	if w := s.Writes; w != nil {
		r.WritesKept, r.WritesLost, r.ReadsMissed = w.Acknowledged-w.Lost-w.Unread, w.Lost, w.Missed
		r.WritesLostUpper = w.Lost + w.Unread
	}
	if s.Changes != nil {
		r.LeaderChanges = *s.Changes
	}
	if s.Stale != nil {
		r.StaleReads, r.StaleP50, r.StaleMax = s.Stale.Stale, float64(s.Stale.Median), float64(s.Stale.Max)
	}
	return r
}

// worstOver returns the ratio of the worst window of a length, or NaN if there is none.
func worstOver(list []Worst, length time.Duration) float64 {
	w, ok := WorstAt(list, length)
	if !ok {
		return nan
	}
	return w.Ratio
}

// rowPercentiles lists the percentiles in summary.csv and bench.txt, with their names there.
var rowPercentiles = []struct {
	of           string
	q            float64
	column, unit string // column is empty if it appears only in bench.txt
	value        func(*Summary) MS
}{
	{"response", 0.5, "response_p50_ms", "p50-response-ms", func(s *Summary) MS { return s.Response.P50 }},
	{"response", 0.99, "response_p99_ms", "p99-response-ms", func(s *Summary) MS { return s.Response.P99 }},
	{"response", 0.999, "response_p999_ms", "p999-response-ms", func(s *Summary) MS { return s.Response.P999 }},
	{"service", 0.5, "service_p50_ms", "p50-service-ms", func(s *Summary) MS { return s.Service.P50 }},
	{"service", 0.99, "service_p99_ms", "p99-service-ms", func(s *Summary) MS { return s.Service.P99 }},
	{"service", 0.999, "", "p999-service-ms", func(s *Summary) MS { return s.Service.P999 }},
}

// weak returns the columns whose percentiles rest on too few independent requests.
func weak(s *Summary) []string {
	var out []string
	for _, p := range rowPercentiles {
		if p.column != "" && s.Weak(p.of, p.q) {
			out = append(out, p.column)
		}
	}
	return out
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
	if first, others := FirstIllegal(s.Checks); first != nil && trialkind.Of(&s.Facts).IsImported() {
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

// FirstIllegal returns the failed consistency check whose violation was complete first, and the names of
// the other failed checks, which may have found the same violation. first is nil if none failed.
func FirstIllegal(checks []Check) (first *Check, others []string) {
	for i := range checks {
		if c := &checks[i]; c.Verdict == VerdictIllegal && (first == nil || c.completedAt() < first.completedAt()) {
			first = c
		}
	}
	for i := range checks {
		if c := &checks[i]; c.Verdict == VerdictIllegal && c != first {
			others = append(others, c.Name)
		}
	}
	return first, others
}

// completedAt returns the time of the last response in the check's witness.
func (c *Check) completedAt() (at MS) {
	at = MS(math.Inf(-1))
	for i := range c.Witness {
		if w := &c.Witness[i]; !math.IsInf(float64(w.Done), 0) {
			at = max(at, w.Done)
		}
	}
	return at
}

// BenchLines returns the trials in the Go benchmark format. It includes only trials that count as
// evidence, because the format cannot mark a value as invalid. Repeats of a cell have the same name.
//
// A value that is infinite, only a lower bound or a weak percentile in one repeat is omitted from all of
// them. So is an unfinished outage of a trial that is not included. Otherwise just the worst trials would
// lack it, and the cell would look better than it is.
func BenchLines(summaries []Summary) []results.BenchLine {
	var out []results.BenchLine
	type figure struct{ cell, unit string }
	omitted := map[figure]bool{}
	for i := range summaries {
		s := &summaries[i]
		line := benchLine(s)
		for _, unit := range unboundedUnits(s) {
			omitted[figure{fmt.Sprint(line.Name), unit}] = true
		}
		if s.NoEvidence() == "" {
			out = append(out, line)
		}
	}
	for i := range out {
		l := &out[i]
		cell := fmt.Sprint(l.Name)
		l.Values = slices.DeleteFunc(l.Values, func(m results.Measured) bool { return omitted[figure{cell, m.Unit}] })
	}
	return out
}

// unboundedUnits returns the units of bench.txt whose true value may be far above the trial's.
func unboundedUnits(s *Summary) (units []string) {
	for _, p := range rowPercentiles {
		if s.NoEvidence() == "" && (s.Weak(p.of, p.q) || math.IsInf(float64(p.value(s)), 1)) {
			units = append(units, p.unit)
		}
	}
	if s.Gaps.unfinished() > 0 {
		units = append(units, "gap-total-ms", "gap-max-ms")
	}
	if s.SLO.unfinished() > 0 {
		units = append(units, "slo-outage-total-ms", "slo-outage-max-ms")
	}
	return units
}

func benchLine(s *Summary) results.BenchLine {
	f := &s.Facts
	var values []results.Measured
	add := func(v float64, unit string) { values = append(values, results.Measured{Value: v, Unit: unit}) }
	if !f.Virtual { // throughput in virtual time says nothing about capacity
		add(s.Throughput, "ops/s")
		add(s.Goodput, "good-ops/s")
	}
	for _, p := range rowPercentiles {
		if f.Shared == nil {
			add(float64(p.value(s)), p.unit)
		}
	}
	add(s.SuccessRatio, "success-ratio")
	add(s.UserUptime, "user-uptime")
	add(float64(s.Gaps.Total), "gap-total-ms")
	add(float64(s.Gaps.Max), "gap-max-ms")
	if s.Gaps.Measured {
		add(float64(s.Gaps.unobservedIn(0, MS(inf))), "unobserved-ms")
		add(float64(s.Gaps.unfinished()), "unfinished-outages")
	}
	add(float64(s.SLO.Total), "slo-outage-total-ms")
	add(float64(s.SLO.Max), "slo-outage-max-ms")
	if s.Facts.Guarantees.Partitioned {
		add(float64(s.InDoubt.Max), "in-doubt-max-ms")
		add(float64(s.InDoubt.Total), "in-doubt-total-ms")
	}
	add(s.PerOp.CPU, "cpu-us/op")
	add(s.PerOp.Messages, "messages/op")
	add(s.PerOp.Bytes, "wire-B/op")
	add(s.PerOp.Syncs, "syncs/op")
	return results.BenchLine{Name: benchName(s), Values: values}
}

// benchName has a key for everything that can differ between trials, including matrix axes, so that
// benchstat can use any of them for rows or columns. Axes over nodes or faults map to the keys that are
// always present.
func benchName(s *Summary) []results.Setting {
	f := &s.Facts
	var axes []string
	name := []results.Setting{{}, {Key: "nodes", Value: strconv.Itoa(len(f.Nodes))}, {Key: "workload", Value: f.Workload}}
	faults := results.Setting{Key: "fault", Value: faultNames(s.Episodes)}
	for _, v := range f.Variant {
		axes = append(axes, v.Name)
		if v.Name != "nodes" && v.Name != faults.Key {
			name = append(name, results.Setting{Key: v.Name, Value: v.Value})
		}
	}
	name[0] = results.Setting{Key: "system", Value: LabelWithout(f, axes...)}
	return append(name, faults)
}

// faultNames lists the distinct faults that were injected, in order.
func faultNames(episodes []Episode) string {
	var names []string
	for _, e := range episodes {
		if e.NA == "" && !slices.Contains(names, e.Fault) {
			names = append(names, e.Fault)
		}
	}
	return cmp.Or(strings.Join(names, "+"), "none")
}
