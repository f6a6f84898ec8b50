package section

import (
	"fmt"
	"math"

	"nines/analysis/calibration"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// CalibrationTables has a table for each part of a calibration.
func CalibrationTables(r *calibration.Report) (tables []Table) {
	for _, p := range r.Parts {
		t := newTable(p.Title, 2, nameColumn("case"), nameColumn("metric"), numberColumn("expected"), numberColumn("measured"), numberColumn("error"), numberColumn("allowed"), nameColumn("result"))
		t.Grouped, t.Inline = true, true
		for i := range p.Checks {
			c := &p.Checks[i]
			deviation := calibrated(c.Error(), c.Unit)
			if c.Expected != 0 {
				deviation = calibrated(math.Round(1000*c.Error()/float64(c.Expected))/1000, string(metric.Ratio))
			}
			deviation.Signed = true
			result := Cell{Text: "FAIL", Severity: view.Failure}
			if c.Informs {
				result = text("")
			} else if c.Pass {
				result = text("pass")
			}
			t.add(text(c.Case), text(c.Figure), calibrated(c.Expected, c.Unit), calibrated(c.Measured, c.Unit), deviation, text(allowed(c)), result)
		}
		t.note(p.Bound)
		tables = append(tables, t)
	}
	return tables
}

func calibrated[T ~float64](x T, unit string) Cell {
	switch f := float64(x); {
	case math.IsNaN(f):
		return absent(metric.NotApplicable)
	case unit == "" && f == math.Trunc(f):
		return exact(metric.Count, f)
	}
	return exact(metric.Unit(unit), x)
}

func allowed(c *calibration.Check) string {
	low, high := humanize.Digits(float64(c.Low)), humanize.Digits(float64(c.High))
	switch {
	case c.Informs:
		return ""
	case math.IsInf(float64(c.High), 1):
		return "≥ " + low + unitSuffix(c.Unit)
	case c.Low == c.High:
		return low + unitSuffix(c.Unit)
	}
	return low + " to " + high + unitSuffix(c.Unit)
}

func unitSuffix(unit string) string {
	if unit == "" {
		return ""
	}
	return " " + unit
}

// CalibrationSummary says whether nines measured known systems correctly.
func CalibrationSummary(r *calibration.Report) Summary {
	parts := newTable("", 1, nameColumn("part"), numberColumn("within bounds"))
	outside := newTable("Outside their bounds", 1, proseColumn("metric"), numberColumn("measured"), numberColumn("allowed"))
	outside.Inline = true
	for _, p := range r.Parts {
		passed, all := 0, 0
		for i := range p.Checks {
			switch c := &p.Checks[i]; {
			case c.Informs:
				continue
			case c.Pass:
				passed++
			default:
				outside.add(text(c.Case+": "+c.Figure), calibrated(c.Measured, c.Unit), text(allowed(c)))
			}
			all++
		}
		if within := count(passed); all > 0 {
			within.Value.Base, within.OfBase = float64(all), true
			parts.add(text(p.Title), within)
		}
	}
	outside.keepFirst(summarySystems)
	failed, all := r.Failed()
	s := Summary{Headline: []Message{{Severity: view.Good, Label: "Calibrated", Text: fmt.Sprintf("all %d values are within their bounds.", all)}}, Tables: nonEmpty(parts, outside)}
	if len(failed) > 0 {
		s.Headline = []Message{{Severity: view.Failure, Label: "Not calibrated", Text: fmt.Sprintf("%d of %d values are outside their bounds.", len(failed), all)}}
		s.Warnings = []Message{{Severity: view.Warning, Label: "Warning", Text: "In virtual time this is a bug in nines. In real time the machine may have been too busy; try again when it is idle."}}
	}
	return s
}
