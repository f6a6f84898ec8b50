package report

import (
	"encoding/json/jsontext"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/internal/flaws"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/bench"
	"nines/internal/table"
	"nines/results"
)

// A trialRow is one trial, or one part of a trial, with its value of every metric.
type trialRow struct {
	*analysis.Summary
	values map[metric.ID]view.Observation
}

func newTrialRow(s *analysis.Summary) *trialRow {
	r := &trialRow{Summary: s, values: map[metric.ID]view.Observation{}}
	for _, m := range metric.All() {
		r.values[m.ID] = view.ObserveTrial(m, s)
	}
	return r
}

// metricsWhere names the metrics that have a value which meets a condition.
func (r *trialRow) metricsWhere(is func(view.Observation) bool) (names []string) {
	for _, m := range metric.All() {
		if o := r.values[m.ID]; o.Present() && is(o) {
			names = append(names, string(m.ID))
		}
	}
	return names
}

func (r *trialRow) invalidMetrics() []string {
	return r.metricsWhere(func(o view.Observation) bool { return !r.Valid && o.Status() >= view.Invalid })
}

// InvalidMetrics names the metrics of a trial that a failed validity check could have changed.
func InvalidMetrics(s *analysis.Summary) []string { return newTrialRow(s).invalidMetrics() }

// A column is a column of summary.csv. It has one of the three functions.
type column struct {
	Column
	text   func(*trialRow) string
	number func(*trialRow) float64 // NaN if there is none
	flag   func(*trialRow) bool
}

func textColumn(name, doc string, read func(*trialRow) string) column {
	return column{Name: name, Doc: doc, text: read}
}

func listColumn(name, doc string, read func(*trialRow) []string) column {
	return textColumn(name, doc+", separated by semicolons", func(r *trialRow) string { return strings.Join(read(r), "; ") })
}

func numberColumn(name, doc string, read func(*trialRow) float64) column {
	return column{Name: name, Doc: doc, number: read}
}

func (c *column) cell(r *trialRow) string {
	switch {
	case c.number != nil:
		return table.Number(c.number(r))
	case c.flag != nil:
		return strconv.FormatBool(c.flag(r))
	}
	return c.text(r)
}

// columns returns the table that summary.csv and the JSON of nines analyze are written from.
func columns() []column { return slices.Concat(trialColumns(), metricColumns(), detailColumns()) }

// trialColumns say what a trial was, and how far it can be relied on.
func trialColumns() []column {
	return []column{
		textColumn("trial", "the trial's directory under trials/", func(r *trialRow) string { return r.Facts.Trial }),
		textColumn("system", "the system's label", func(r *trialRow) string { return r.Facts.System }),
		numberColumn("repeat", "the repeat number, from 1", func(r *trialRow) float64 { return float64(r.Facts.Repeat) }),
		numberColumn("nodes", "number of nodes", func(r *trialRow) float64 { return float64(len(r.Facts.Nodes)) }),
		textColumn("host", "where the nodes ran", func(r *trialRow) string { return r.Facts.Host }),
		{Name: "valid", Doc: "whether every validity check passed; if not, invalid_metrics lists the metrics that cannot be relied on",
			flag: func(r *trialRow) bool { return r.Valid }},
		listColumn("invalid_reasons", "the validity checks that failed",
			func(r *trialRow) []string { return r.DescribeChecks(func(g analysis.Gate) bool { return !g.Pass }) }),
		textColumn("verdict", "ok, illegal (a consistency violation), unknown (inconclusive, not a pass), or n/a (no guarantee to check)",
			func(r *trialRow) string { return string(r.Verdict) }),
		textColumn("why_verdict", "the consistency checks that were not ok", func(r *trialRow) string { return r.WhyVerdict() }),
		listColumn("warnings", "the validity checks that passed with a warning",
			func(r *trialRow) []string { return r.DescribeChecks(func(g analysis.Gate) bool { return g.Warn }) }),
		listColumn("invalid_metrics", "the metrics that a failed validity check could have changed by more than 10%", (*trialRow).invalidMetrics),
		listColumn("weak_percentiles", "the percentiles that rest on too few independent operations for a 95% confidence interval",
			func(r *trialRow) []string { return r.metricsWhere(func(o view.Observation) bool { return o.Weak }) }),
		textColumn("adapter", "the kind of system", func(r *trialRow) string { return r.Facts.Adapter }),
		textColumn("reads", "the declared read guarantee: linearizable, lease, local or none",
			func(r *trialRow) string { return r.Facts.Guarantees.Reads }),
		textColumn("durability", "the declared durability: what an acknowledged write survives",
			func(r *trialRow) string { return r.Facts.Guarantees.Durability }),
		textColumn("changed_settings", "the system's settings that differ from its defaults, separated by semicolons",
			func(r *trialRow) string { return strings.Join(view.ChangedSettings(&r.Facts), ";") }),
		textColumn("time", "real, or virtual: a simulation in which CPU time is free and throughput equals the offered load, "+
			"unless modeled_cpu_utilization has a value",
			func(r *trialRow) string {
				if r.Facts.Virtual {
					return "virtual"
				}
				return "real"
			}),
	}
}

// metricColumns has each metric, and after it the worst value that may be true, if that can be worse than the estimate.
func metricColumns() (all []column) {
	for _, m := range metric.All() {
		name := string(m.ID)
		all = append(all, column{Name: name, Doc: m.Definition, Kind: MetricColumn, number: func(r *trialRow) float64 { return r.values[m.ID].Estimate }})
		if !slices.Contains(flaws.OutageGroups(), m.Group) && !m.HasBoundColumn {
			continue
		}
		side, bound := "upper", func(r *trialRow) float64 { return r.values[m.ID].Upper }
		if m.Better == results.More {
			side, bound = "lower", func(r *trialRow) float64 { return r.values[m.ID].Lower }
		}
		unit := strings.TrimPrefix(name, m.ID.Short())
		all = append(all, column{Name: m.ID.Short() + "_" + side + unit, Doc: side + " bound of " + name, Kind: BoundColumn, number: bound})
	}
	return all
}

// detailColumns qualify a metric, and are as valid as that one.
func detailColumns() []column {
	all := []column{
		numberColumn("resolution_ms", "resolution of outage lengths: one probe period, or without probes what the spacing of the requests allows",
			func(r *trialRow) float64 { return float64(r.Gaps.Resolution) }),
		numberColumn("gap_floor_ms", "shorter pauses are not outages: the minimum length or, if that is longer, three times the service's ordinary pause",
			func(r *trialRow) float64 { return float64(max(r.Gaps.Threshold, r.Gaps.Floor)) }),
		numberColumn("success_lo", "lower end of the success ratio's 95% confidence interval within the trial; it excludes variation between trials",
			func(r *trialRow) float64 { return r.SuccessRange.Lo }),
		numberColumn("success_hi", "upper end of the success ratio's 95% confidence interval within the trial",
			func(r *trialRow) float64 { return r.SuccessRange.Hi }),
		numberColumn("read_slo_outage_total_ms", "total time in which reads were down, or no read probe succeeded within the deadline",
			func(r *trialRow) float64 {
				return metric.OutageTime(metric.SLOOutagesOfKind(r.Summary, bench.Read)).Estimate
			}),
		numberColumn("writes_kept", "acknowledged writes of the probes, or of an imported history, that were not lost; empty if lost_writes is",
			func(r *trialRow) float64 {
				if w := r.Writes; w != nil {
					return float64(w.Acknowledged - w.Lost - w.Unread)
				}
				return math.NaN()
			}),
	}
	for _, seconds := range []int{1, 10, 60} {
		n := strconv.Itoa(seconds)
		all = append(all, numberColumn("worst_"+n+"s_user_uptime", "the lowest user-uptime of any "+n+" s window",
			func(r *trialRow) float64 {
				return metric.WorstOver(r.Windows.Users, time.Duration(seconds)*time.Second)
			}))
	}
	return all
}

// A Column documents one column of summary.csv.
type Column struct {
	Name, Doc string
	Kind      ColumnKind
}

// A ColumnKind says how a column relates to the metrics.
type ColumnKind int

// The kinds of columns.
const (
	OtherColumn  ColumnKind = iota
	MetricColumn            // the estimate of a metric
	BoundColumn             // the worst value of a metric that may be true
)

// SummaryColumns documents summary.csv.
func SummaryColumns() (all []Column) {
	for _, c := range columns() {
		all = append(all, c.Column)
	}
	return all
}

// SummaryCSV writes summary.csv, which has one row for each trial.
func SummaryCSV(w io.Writer, summaries []analysis.Summary) error {
	all := columns()
	lines := make([][]string, 1+len(summaries))
	for _, c := range all {
		lines[0] = append(lines[0], c.Name)
	}
	for i := range summaries {
		row := newTrialRow(&summaries[i])
		for _, c := range all {
			lines[1+i] = append(lines[1+i], c.cell(row))
		}
	}
	return table.Write(w, lines)
}

// SummaryRow is a trial's row of summary.csv as a JSON object. A missing number is null, and an infinite one is "inf".
type SummaryRow struct{ *analysis.Summary }

// MarshalJSONTo writes the columns in their order.
func (s SummaryRow) MarshalJSONTo(out *jsontext.Encoder) error {
	row := newTrialRow(s.Summary)
	tokens := []jsontext.Token{jsontext.BeginObject}
	for _, c := range columns() {
		cell := c.cell(row)
		value := jsontext.String(cell)
		switch x, _ := strconv.ParseFloat(cell, 64); {
		case c.flag != nil:
			value = jsontext.Bool(c.flag(row))
		case c.number != nil && cell == "":
			value = jsontext.Null
		case c.number != nil && !math.IsInf(x, 0):
			value = jsontext.Float(x)
		}
		tokens = append(tokens, jsontext.String(c.Name), value)
	}
	for _, token := range append(tokens, jsontext.EndObject) {
		if err := out.WriteToken(token); err != nil {
			return err
		}
	}
	return nil
}
