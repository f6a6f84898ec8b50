// Package render formats the values of a report and lays its sections out for a terminal, as
// Markdown and as HTML. Colours, marks, links and footnotes follow from the types of the cells.
// Text from users' files is sanitised here, and stays text in every output.
package render

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"nines/analysis/internal/metric"
	"nines/analysis/internal/section"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// A Grid is a table whose values have been formatted.
type Grid struct {
	Headings []string
	Rows     [][]Text
	Legend   []string // explains the marks that occur
}

// A Text is a formatted cell. Numbers are aligned at the end of Main.
type Text struct {
	Main, Tail string // Main is the value; Tail has the marks and parentheses that follow it
	Severity   view.Severity
}

// String is the whole cell.
func (t Text) String() string { return t.Main + t.Tail }

// Format formats every cell of a table.
func Format(t *section.Table) Grid {
	g := Grid{Rows: make([][]Text, len(t.Rows))}
	for i, c := range t.Columns {
		unit, shared := columnUnit(t, i)
		f := formatter{inline: t.Inline || !shared, spread: c.Spread}
		for r, row := range t.Rows {
			g.Rows[r] = append(g.Rows[r], f.cell(row[i]))
		}
		var qualifiers []string
		if !f.inline && symbol(unit) != "" {
			qualifiers = append(qualifiers, symbol(unit))
		}
		if f.intervals {
			qualifiers = append(qualifiers, "95% CI")
		}
		if f.ranges {
			qualifiers = append(qualifiers, "range")
		}
		heading := oneLine(c.Heading)
		if len(qualifiers) > 0 {
			heading += " (" + strings.Join(qualifiers, ", ") + ")"
		}
		g.Headings = append(g.Headings, heading)
	}
	if !t.Explained {
		g.Legend = legend(slices.Concat(t.Rows...))
	}
	return g
}

// columnUnit returns the unit of a column's values, and whether they all have the same one.
func columnUnit(t *section.Table, column int) (unit metric.Unit, shared bool) {
	var units []metric.Unit
	for _, row := range t.Rows {
		if v := row[column].Value; v != nil && v.Present() && !slices.Contains(units, v.Unit) {
			units, unit = append(units, v.Unit), v.Unit
		}
	}
	return unit, len(units) < 2
}

// symbol is how a unit is written after a number or in a heading. A percent sign is part of the number.
func symbol(u metric.Unit) string {
	switch u {
	case metric.Ratio, metric.Count, metric.Probability:
		return ""
	case metric.PerSecond:
		return "ops/s"
	}
	return string(u)
}

// A formatter formats the cells of one column.
type formatter struct {
	inline    bool // write the unit after each number
	spread    section.Spread
	intervals bool // a confidence interval was written
	ranges    bool // the bounds of a value were written
}

func statusOf(c section.Cell) view.Status {
	switch {
	case c.Heat != nil:
		return c.Heat.Status()
	case c.Value == nil:
		return c.Status
	case c.Value.Present():
		return c.Value.Validity.Status
	}
	return view.Valid
}

func (f *formatter) cell(c section.Cell) Text {
	if c.Heat != nil {
		return heatText(c.Heat)
	}
	t := Text{Main: oneLine(c.Text), Tail: statusOf(c).Mark(), Severity: c.Severity}
	if statusOf(c) >= view.Invalid {
		t.Severity = view.Failure
	}
	if c.Best {
		t.Tail, t.Severity = t.Tail+"*", view.Good
	}
	if c.Value == nil {
		return t
	}
	v := *c.Value
	if c.NoUnit {
		v.Unit = metric.Plain
	}
	if t.Main = f.estimate(v, c.Signed); !v.Present() {
		return t
	}
	t.Tail += sharedOutage(v) + coverage(v)
	if c.Complement {
		main, bound := complement(v)
		t.Main = main
		t.Tail += bound
		return t
	}
	if c.OfBase && v.Base > 0 {
		t.Main += " of " + number(metric.Count, v.Base, 1)
	}
	if c.Detail != nil && c.Detail.Present() {
		t.Tail += " (" + Value(*c.Detail) + ")"
	} else if c.Bounds {
		t.Tail += f.bounds(v)
	} else if s := f.uncertainty(v, c.Signed); s != "" {
		t.Tail += " (" + s + ")"
	}
	return t
}

// sharedOutage refers to an outage that counts for a later fault.
func sharedOutage(v view.Value) string {
	switch {
	case v.IsShared():
		return " (shared)"
	case v.Shared() > 0:
		return " (+" + Value(view.Exact(v.Unit, v.Shared())) + " shared)"
	}
	return ""
}

// coverage says how many samples a value includes, unless it includes all.
func coverage(v view.Value) string {
	if v.Excluded == 0 {
		return ""
	}
	return fmt.Sprintf(" [%d/%d]", v.Included, v.Included+v.Excluded)
}

// shownEstimate is the number that a cell with a value shows.
func shownEstimate(c section.Cell) float64 {
	if c.Complement {
		return 1 - c.Value.Estimate
	}
	return c.Value.Estimate
}

// Value formats a value with its unit, for use in a sentence or beside a bar.
func Value(v view.Value) string { return (&formatter{inline: true}).estimate(v, false) }

// scale chooses the unit in which a number and its interval are written.
func (f *formatter) scale(unit metric.Unit, x float64) (divisor float64, suffix string) {
	switch {
	case !f.inline || symbol(unit) == "":
		return 1, ""
	case unit == metric.Milliseconds && math.Abs(x) >= 999.5:
		return 1000, " s"
	}
	return 1, " " + symbol(unit)
}

var absences = map[metric.Absence]string{
	metric.NotMeasured: "not measured", metric.NotApplicable: "n/a", metric.NotObserved: "not observed",
	metric.TooFewSamples: "too few samples", metric.NotInjected: "not injected", metric.Withheld: "shared machine",
	metric.Overloaded: "overloaded",
}

// failed reports whether a percentile of all requests falls among the failed ones.
func failed(v view.Value, signed bool) bool {
	return math.IsInf(v.Estimate, 1) && v.Unit == metric.Milliseconds && !signed
}

func (f *formatter) estimate(v view.Value, signed bool) string {
	divisor, suffix := f.scale(v.Unit, max(math.Abs(v.Estimate), v.Floor, v.Under()))
	switch {
	case !v.Present():
		return absences[v.Missing]
	case failed(v, signed):
		return "failed"
	case math.IsInf(v.Under(), 1):
		return "≥ 0" + suffix
	case v.Under() > 0:
		return "under " + humanize.Digits(humanize.RoundUp(v.Under()/divisor, 3)) + suffix
	}
	s := sign(v.Estimate, signed) + number(v.Unit, v.Estimate, divisor) + suffix
	switch {
	case v.Censored:
		return "≥ " + s
	case v.Weak:
		return "≈ " + s
	}
	return s
}

// bounds formats the range of a value in parentheses, unless the estimate says it all.
func (f *formatter) bounds(v view.Value) string {
	divisor, _ := f.scale(v.Unit, v.Estimate)
	lower := number(v.Unit, v.Lower, divisor)
	switch {
	case !math.IsInf(v.Upper, 1):
		f.ranges = true
		return " (" + lower + " to " + number(v.Unit, v.Upper, divisor) + ")"
	case v.Lower < v.Estimate:
		f.ranges = true
		return " (" + lower + " or more)"
	}
	return ""
}

// uncertainty formats the confidence interval of a value, or else the range of its samples.
func (f *formatter) uncertainty(v view.Value, signed bool) string {
	if f.spread == section.EstimateOnly || failed(v, signed) {
		return ""
	}
	divisor, _ := f.scale(v.Unit, max(math.Abs(v.Estimate), v.Floor, v.Under()))
	bound := func(x float64) string { return sign(x, signed) + number(v.Unit, x, divisor) }
	longest := v.Max()
	switch {
	case v.Estimate == 0 && longest.Estimate > 0 && !(v.Hi > 0): // a rare outage must not vanish in the median
		return "max " + f.estimate(longest, signed)
	case v.Estimate == 0 && v.Hi == 0 && !signed:
		return ""
	case v.HasInterval() && math.IsInf(v.Hi, 1):
		f.intervals = true
		return bound(v.Lo) + " or more"
	case v.HasInterval():
		f.intervals = true
		return bound(v.Lo) + " to " + bound(v.Hi)
	case f.spread == section.IntervalOrRange && v.N > 1 && v.Samples[0].Estimate < longest.Estimate && !v.Samples[0].Censored:
		if longest.Censored {
			return "range " + bound(v.Samples[0].Estimate) + " to ≥ " + bound(longest.Estimate)
		}
		return "range " + bound(v.Samples[0].Estimate) + " to " + bound(longest.Estimate)
	}
	return ""
}

func sign(x float64, signed bool) string {
	if signed && x > 0 {
		return "+"
	}
	return ""
}

// number formats a number with three significant digits, unless its unit asks for something else.
func number(unit metric.Unit, x, divisor float64) string {
	switch {
	case math.IsInf(x, 1):
		return "∞"
	case math.IsInf(x, -1):
		return "-∞"
	case unit == metric.Ratio:
		return percent(x)
	case x == 0:
		return "0"
	case unit == metric.Count:
		return strconv.FormatFloat(math.Round(100*x)/100, 'f', -1, 64)
	case unit == metric.Probability && x < 0.001:
		return "< 0.001"
	case unit == metric.Probability:
		return strconv.FormatFloat(x, 'f', 3, 64)
	}
	return humanize.Three(x / divisor)
}

// percent never rounds a fraction to 0% or 100%: 0.012%, 19.5%, 99.953%.
func percent(r float64) string {
	switch {
	case r == 0:
		return "0%"
	case r > 0.99 && r < 1:
		return strconv.FormatFloat(100*r, 'f', min(-1-int(math.Floor(math.Log10(1-r))), 9), 64) + "%"
	case math.Abs(r) < 0.1:
		rounded, _ := strconv.ParseFloat(strconv.FormatFloat(100*r, 'e', 1, 64), 64)
		return humanize.Digits(rounded) + "%"
	}
	return humanize.Digits(100*r) + "%"
}

// legend explains the marks among some cells.
func legend(cells []section.Cell) (notes []string) {
	has := func(is func(section.Cell, view.Value) bool) bool {
		return slices.ContainsFunc(cells, func(c section.Cell) bool { return c.Value != nil && c.Value.Present() && is(c, *c.Value) })
	}
	if note := accuracy(cells); note != "" {
		notes = append(notes, note)
	}
	if has(func(_ section.Cell, v view.Value) bool { return v.Unprobed() }) {
		notes = append(notes, "≥ and ≤ mark bounds: a shard that was not probed may have been worse.")
	}
	if has(func(c section.Cell, v view.Value) bool { return cutShort(v) && v.Unit == metric.PerSecond }) {
		notes = append(notes, "≥ A lower bound on a rate: no valid trial had enough load to find the limit.")
	}
	if has(func(c section.Cell, v view.Value) bool {
		return cutShort(v) && v.Unit != metric.PerSecond && (v.Unit != metric.Ratio || c.Signed)
	}) {
		notes = append(notes, "≥ A lower bound: the fault or measurement ended before the value was reached.")
	}
	if has(func(c section.Cell, v view.Value) bool {
		return v.Censored && v.Unit == metric.Ratio && !c.Signed && !c.Complement
	}) {
		notes = append(notes, "≥ The error rate is a lower bound: the log omits the requests that got no response.")
	}
	if has(func(c section.Cell, v view.Value) bool { return cutShort(v) && c.Complement && v.Estimate < 1 }) {
		notes = append(notes, "≤ An upper bound: an outage lasted until its fault or the measurement ended.")
	}
	if has(func(_ section.Cell, v view.Value) bool { return v.Shared() > 0 }) {
		notes = append(notes, "A shared outage is the downtime while this fault and a later one were active. The later fault has the whole outage, and totals count it once.")
	}
	if has(func(_ section.Cell, v view.Value) bool { return v.Weak }) {
		notes = append(notes, "≈ This percentile rests on few requests, or on a few bursts of slow ones.")
	}
	if has(func(_ section.Cell, v view.Value) bool { return v.Excluded > 0 }) {
		notes = append(notes, "[k/n] The value covers only k of n trials or injections. The others were invalid, inconclusive or incorrect, or had too few successful requests.")
	}
	if has(func(c section.Cell, v view.Value) bool { return failed(v, c.Signed) }) {
		notes = append(notes, `A response time of "failed" means that this percentile of all requests falls among the failed ones.`)
	}
	for _, status := range []view.Status{view.Violated, view.Invalid, view.Unverified} {
		if slices.ContainsFunc(cells, func(c section.Cell) bool { return statusOf(c) == status }) {
			notes = append(notes, status.Mark()+" "+status.Note()+".")
		}
	}
	return notes
}

// cutShort reports whether a value is a bound because its measurement ended.
func cutShort(v view.Value) bool { return v.Censored && !v.Unprobed() }

// oneLine removes control characters and line breaks from text that may come from outside.
func oneLine(s string) string {
	return strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) || r == unicode.ReplacementChar || r == 0xFFFE || r == 0xFFFF {
			return ' '
		}
		return r
	}, strings.ToValidUTF8(s, " "))), " ")
}

// message formats a message and its label as one line of plain text.
func message(m section.Message) string {
	if m.Label == "" {
		return oneLine(m.Full())
	}
	return oneLine(m.Label + ": " + m.Full())
}

// quoteLines returns the lines that a message quotes, as plain text.
func quoteLines(m section.Message) (lines []string) {
	for line := range strings.Lines(m.Quote) {
		lines = append(lines, oneLine(line))
	}
	return lines
}

// marked formats a value with the marks of its validity.
func marked(v view.Value) string {
	return (&formatter{inline: true}).cell(section.Cell{Value: &v}).String()
}
