package analyze

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"time"

	"nines/analysis"
	"nines/analysis/report"
	"nines/analysis/threshold"
)

// extraFields are printed in addition to the columns of summary.csv.
type extraFields struct {
	File       string             `json:"file"`
	Operations int64              `json:"operations"` // operations of all classes, including probes
	Good       uint64             `json:"good"`
	PeriodMS   analysis.MS        `json:"period_ms"`
	DeadlineMS analysis.MS        `json:"deadline_ms"`
	BinMS      analysis.MS        `json:"bin_ms"`
	Due        string             `json:"due_from"`         // "recorded", or "sent" if the file has no scheduled send times
	Format     string             `json:"format,omitempty"` // the format of an imported file
	Outages    []analysis.Outage  `json:"outages"`
	Unobserved []analysis.Outage  `json:"unobserved"`
	Checks     []analysis.Check   `json:"checks"`
	Episodes   []analysis.Episode `json:"episodes"`
	Notes      []string           `json:"notes"`

	Labels       []labelFields            `json:"labels"`
	FaultMetrics []map[string]analysis.MS `json:"fault_metrics"` // in the order of Episodes
}

// labelFields are the metrics of one label of a request log.
type labelFields struct {
	Label      string            `json:"label"`
	Requests   uint64            `json:"requests"`
	ErrorRate  analysis.MS       `json:"error_rate"`
	GapMax     analysis.MS       `json:"gap_max_ms"`
	GapTotal   analysis.MS       `json:"gap_total_ms"`
	Resolution analysis.MS       `json:"resolution_ms"`
	Outages    []analysis.Outage `json:"outages"`
}

func labelsOf(s *analysis.Summary) []labelFields {
	all := []labelFields{}
	for _, l := range s.ByLabel {
		errorRate := analysis.MS(l.Failed) / analysis.MS(l.Requests)
		if s.Facts.OmitsFailures() && l.Failed == 0 {
			errorRate = analysis.MS(math.NaN())
		}
		all = append(all, labelFields{l.Label, l.Requests, errorRate, l.Gaps.Max, l.Gaps.Total, l.Gaps.Resolution, append([]analysis.Outage{}, l.Gaps.List...)})
	}
	return all
}

// metricsOf returns every metric that one episode of a trial has.
func metricsOf(s analysis.Summary, e analysis.Episode) map[string]analysis.MS {
	s.Episodes = []analysis.Episode{e}
	all := map[string]analysis.MS{}
	for _, m := range threshold.Metrics() {
		if m.PerInjection {
			value, _ := threshold.Measure(m.ID, []analysis.Summary{s})
			all[m.ID] = analysis.MS(value)
		}
	}
	return all
}

// printJSON prints the columns of summary.csv and the extra fields as one JSON object.
func printJSON(w io.Writer, file string, operations int64, s *analysis.Summary) error {
	ms := func(d time.Duration) analysis.MS { return analysis.MS(float64(d) / float64(time.Millisecond)) }
	f := extraFields{
		File: file, Operations: operations, Good: s.Counts.Good,
		PeriodMS: ms(s.Facts.Duration), DeadlineMS: ms(s.Facts.Deadline), BinMS: ms(s.Facts.SLOBin),
		Due: "recorded", Checks: s.Checks, Episodes: s.Episodes, Notes: notesOf(s.Facts.Elsewhere),
		Outages: append([]analysis.Outage{}, s.Gaps.List...), Unobserved: append([]analysis.Outage{}, s.Gaps.Unobserved...),
		Labels: labelsOf(s), FaultMetrics: []map[string]analysis.MS{},
	}
	for _, e := range s.Episodes {
		f.FaultMetrics = append(f.FaultMetrics, metricsOf(*s, e))
	}
	if e := s.Facts.Elsewhere; e != nil {
		if f.Format = e.Format; !e.Due {
			f.Due = "sent"
		}
	}
	object := []byte{'{'}
	for _, part := range []any{report.SummaryRow{Summary: s}, f} {
		fields, err := json.Marshal(part)
		if err != nil {
			return fmt.Errorf("print the metrics: %w", err)
		}
		object = append(append(object, fields[1:len(fields)-1]...), ',')
	}
	object[len(object)-1] = '}'
	var out bytes.Buffer
	if err := json.Indent(&out, object, "", "  "); err != nil {
		return fmt.Errorf("print the metrics: %w", err)
	}
	out.WriteByte('\n')
	_, err := out.WriteTo(w)
	return err
}
