package section

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/bench"
	"nines/results"
)

// The summary and the report list at most this many outages of an imported history, and as many labels.
const (
	summaryOutages = 5
	reportOutages  = 50
)

// derivedOutages lists the longest outages of a history without probes, in the order of their start. It
// includes those of only reads or only writes.
func derivedOutages(run *view.Run, most int) Table {
	if len(run.Trials) != 1 || !results.KindOf(&run.Trials[0].Facts).OutagesFromWorkload() {
		return Table{}
	}
	s := run.Trials[0]
	type row struct {
		analysis.Outage
		what   string
		stream *analysis.Outages
	}
	var rows []row
	for _, o := range s.Gaps.List {
		rows = append(rows, row{o, "all requests", &s.Gaps})
	}
	for i := range s.ByKind {
		k := &s.ByKind[i]
		for _, o := range k.Gaps.List {
			if exceeds(o, &k.Gaps, &s.Gaps) {
				rows = append(rows, row{o, k.Kind + "s", &k.Gaps})
			}
		}
	}
	t := newTable("Each outage", 1, nameColumn("start"), nameColumn("affected"), numberColumn("length"), numberColumn("resolution"))
	t.Inline = true
	if len(rows) > most {
		t.note(fmt.Sprintf("These are the %d longest of %d outages; summary.json has all of them.", most, len(rows)))
		slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(b.Length, a.Length) })
		rows = rows[:most]
	}
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.Start, b.Start) })
	for _, r := range rows {
		length := value(view.Single(metric.Milliseconds, metric.Observed(r.Length, r.Censored)))
		t.add(text(timeInFile(s.Facts.Elsewhere, r.Start)), text(r.what), length, exact(metric.Milliseconds, r.stream.Resolution))
	}
	t.note(fmt.Sprintf("The spacing of the requests sets the resolution. Outages shorter than %s may be missed.", millis(max(s.Gaps.Threshold, s.Gaps.Floor))))
	return t
}

// byLabel lists the worst labels of a request log.
func byLabel(run *view.Run, most int) Table {
	if len(run.Trials) != 1 || len(run.Trials[0].ByLabel) < 2 {
		return Table{}
	}
	s, shown := run.Trials[0], metrics(metric.Requests, metric.ErrorRate, metric.LongestOutage, metric.TotalDowntime)
	t := newTable("Each label", 1, proseColumn("label"))
	t.Inline = true
	t.addColumns(EstimateOnly, shown)
	for i := range s.ByLabel[:min(len(s.ByLabel), most)] {
		cells := []Cell{text(s.ByLabel[i].Label)}
		for _, m := range shown {
			cells = append(cells, value(view.Single(m.Unit, metric.OfLabel(m.ID, s, &s.ByLabel[i]))))
		}
		t.add(cells...)
	}
	if len(s.ByLabel) > most {
		t.note(fmt.Sprintf("These are the %d worst of %d labels; the JSON output and summary.json have all of them.", most, len(s.ByLabel)))
	}
	return t.pruned()
}

// exceeds reports whether a read or write outage is worth listing separately: it overlaps no full
// outage, or extends beyond the full outages by more than the measurement resolution.
func exceeds(o analysis.Outage, kind, full *analysis.Outages) bool {
	var shared analysis.MS
	first, _ := slices.BinarySearchFunc(full.List, o.Start, func(x analysis.Outage, at analysis.MS) int { return cmp.Compare(x.Start+x.Length, at) })
	for _, x := range full.List[first:] {
		if x.Start >= o.Start+o.Length {
			break
		}
		shared += min(x.Start+x.Length, o.Start+o.Length) - max(x.Start, o.Start)
	}
	return shared == 0 || o.Length-shared > kind.Resolution+full.Resolution
}

// timeInFile formats a time of the measured period, with the time of day if the file has timestamps.
func timeInFile(e *results.Elsewhere, at analysis.MS) string {
	text := fmt.Sprintf("%.1f s", at/1000)
	if e.Names == nil || e.Names.Clock.Unit != bench.Dates {
		return text
	}
	instant := time.Unix(0, int64(e.Names.Clock.Base)+int64(at*1e6))
	return fmt.Sprintf("%s (%s)", text, instant.UTC().Format(Timestamp))
}

// importNotes lists what an imported file does not record, and what was assumed instead.
func importNotes(r *Report) Table {
	t := newTable("Limits of the file, and assumptions", 0, proseColumn("note"))
	for _, s := range r.Run.Trials {
		if e := s.Facts.Elsewhere; e != nil {
			for _, note := range e.Notes {
				t.add(text(note + "."))
			}
		}
	}
	return t
}
