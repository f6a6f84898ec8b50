package section

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
)

// commitCost compares the measured cost of a transaction with the protocol's formula and with its
// paper. It is shown if the trials declare an expected cost.
func commitCost(r *Report) Table {
	delays := metric.Metric{Trial: func(s *analysis.Summary) metric.Sample {
		if hop := s.Facts.Expected.Hop; hop > 0 {
			return metric.Of(float64(s.Service.P50) / (hop.Seconds() * 1000))
		}
		return metric.None()
	}}
	messages, syncs := metric.MessagesPerOp.Metric(), metric.SyncsPerOp.Metric()
	t := newTable("Cost of a committed transaction", 2, nameColumn("system"), nameColumn("participants"))
	for _, c := range []Column{metricColumn(messages), metricColumn(syncs).headed("fsyncs"), numberColumn("message delays")} {
		t.Columns = append(t.Columns, c, c.headed("by formula"), c.headed("in the paper"))
	}
	systems := slices.DeleteFunc(slices.Clone(r.Run.Cells), func(s *view.System) bool { return s.Facts().Expected == nil })
	slices.SortStableFunc(systems, func(a, b *view.System) int { return cmp.Compare(a.Base(), b.Base()) })
	t.note("One participant coordinates, all of them write, and the cluster is idle. A node's messages to itself are free. Message delays are the median service time divided by the link delay; fsyncs take no time here.")
	for _, s := range systems {
		e := s.Facts().Expected
		cells := []Cell{{Text: s.Base(), System: s.Base()}, text(strconv.Itoa(e.Participants))}
		for _, c := range []struct {
			measured       metric.Metric
			formula, paper float64
		}{{messages, e.Formula.Messages, e.Paper.Messages}, {syncs, e.Formula.Forced, e.Paper.Forced}, {delays, e.Formula.Delays, e.Paper.Delays}} {
			measured, paper := s.Value(c.measured), exact(metric.Count, c.paper)
			if measured.Unit, measured.Estimate = metric.Count, math.Round(100*measured.Estimate)/100; c.paper == 0 {
				paper = absent(metric.NotApplicable)
			}
			cells = append(cells, value(measured), exact(metric.Count, c.formula), paper)
		}
		t.add(cells...)
		t.note("The paper for " + s.Facts().Adapter + " is " + e.Source + ". " + e.Differs)
	}
	return t
}

func commitCostAnswer(r *Report) []Table {
	t := commitCost(r)
	return []Table{t.pivot("Messages per transaction, by number of participants", 0, 2), t.pivot("Forced writes per transaction, by number of participants", 0, 5)}
}
