package analysis

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"nines/analysis/internal/downtime"
	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/results"
)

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
	full := downtime.Unfinished(&s.Gaps)
	slo := downtime.Unfinished(&s.SLO)
	for i := range s.ByShard {
		full += downtime.Unfinished(&s.ByShard[i].Gaps)
		slo += downtime.Unfinished(&s.ByShard[i].SLO)
	}
	partial := s.Facts.PartialView != ""
	if full > 0 || partial {
		units = append(units, "gap-total-ms", "gap-max-ms")
	}
	if slo > 0 || partial {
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
		add(float64(downtime.UnobservedIn(&s.Gaps, 0, number.Inf())), "unobserved-ms")
		add(float64(downtime.Unfinished(&s.Gaps)), "unfinished-outages")
	}
	add(float64(s.SLO.Total), "slo-outage-total-ms")
	add(float64(s.SLO.Max), "slo-outage-max-ms")
	if record.ReportsDoubt(f) {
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
