package section

import (
	"fmt"
	"slices"
	"time"

	"nines/analysis"
	"nines/analysis/internal/availability"
	"nines/analysis/internal/bounded"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/bench"
	"nines/internal/humanize"
	"nines/results/measure/faultexpr"
)

// A requestSubset is a subset of a trial's requests: of one kind, to one node, or in one phase.
type requestSubset struct{ kind, node, phase string }

func subsetsOf(s *view.System) (all []requestSubset) {
	for _, t := range s.Trials {
		for _, x := range t.Shares {
			all = appendNew(all, requestSubset{x.Kind, x.Node, x.Phase})
		}
	}
	return all
}

// metric returns a metric that is read from this subset alone.
func (p requestSubset) metric(id metric.ID, read func(*availability.Share) metric.Sample) metric.Metric {
	return id.Metric().FromTrial(func(s *analysis.Summary) metric.Sample {
		if at := slices.IndexFunc(s.Shares, func(x availability.Share) bool { return p == requestSubset{x.Kind, x.Node, x.Phase} }); at >= 0 {
			return read(&s.Shares[at])
		}
		return metric.Inapplicable()
	})
}

func (p requestSubset) totals() []metric.Metric {
	return []metric.Metric{
		p.metric(metric.Requests, func(x *availability.Share) metric.Sample { return metric.Of(x.Due) }),
		p.metric(metric.SuccessRatio, func(x *availability.Share) metric.Sample {
			return metric.Sample{Value: bounded.Exact(float64(x.Ratio)), Base: float64(x.Due)}
		}),
	}
}

func (p requestSubset) windows() []metric.Metric {
	worst := func(id metric.ID, length time.Duration) metric.Metric {
		return p.metric(id, func(x *availability.Share) metric.Sample {
			if w, ok := analysis.WorstAt(x.Worst, length); ok {
				return metric.Of(w.Ratio)
			}
			return metric.None()
		})
	}
	return append(p.totals(), worst(metric.Worst10s, 10*time.Second), worst(metric.Worst1s, time.Second), worst(metric.Worst100ms, 100*time.Millisecond))
}

func byKindAndNode(r *Report) Table {
	t := newTable("Good requests by operation and node", 2, nameColumn("system"), nameColumn("subset"))
	t.addColumns(EstimateOnly, requestSubset{}.windows())
	for _, s := range r.Run.Cells {
		for _, p := range subsetsOf(s) {
			switch {
			case p.phase != "":
			case p.kind != "":
				t.addValues(s, p.windows(), systemCell(s), text(p.kind))
			default:
				t.addValues(s, p.windows(), systemCell(s), text("sent to "+p.node))
			}
		}
	}
	return t.pruned()
}

// byNodeDuringFaults shows which side of a network partition stayed usable.
func byNodeDuringFaults(r *Report) Table {
	const mostPhases = 20 // per system
	t := newTable("Good requests by node during each fault", 2, nameColumn("system"), nameColumn("phase"))
	var nodes []string
	for _, trial := range r.Run.Trials {
		for _, n := range trial.Facts.Nodes {
			nodes = appendNew(nodes, n)
		}
	}
	for _, s := range r.Run.Cells {
		if slices.ContainsFunc(subsetsOf(s), func(p requestSubset) bool { return p.node == bench.UnknownNode && p.phase != "" }) {
			nodes = appendNew(nodes, bench.UnknownNode)
		}
	}
	for _, n := range nodes {
		t.Columns = append(t.Columns, metricColumn(metric.SuccessRatio.Metric()).headed(n))
	}
	for _, s := range r.Run.Cells {
		var phases []string
		for _, p := range subsetsOf(s) {
			if p.phase != "" {
				phases = appendNew(phases, p.phase)
			}
		}
		if len(phases) > mostPhases {
			phases = phases[:mostPhases]
			t.note(fmt.Sprintf("These are the first %d faults of each system; summary.json has all of them.", mostPhases))
		}
		for _, phase := range phases {
			var shown []metric.Metric
			for _, n := range nodes {
				m := requestSubset{node: n, phase: phase}.totals()[1]
				m.Missing = metric.NotApplicable
				shown = append(shown, m)
			}
			t.addValues(s, shown, systemCell(s), text(faultexpr.ShortLabel(phase)))
		}
	}
	t.define("Each phase runs from the injection to the end of healing. A node that received no request is n/a.")
	return t.pruned()
}

// burnRateAlerts shows whether an SLO alert would have fired, and how soon, in the typical trial.
func burnRateAlerts(r *Report) Table {
	term := BurnRate.Term()
	t := newTable("Burn-rate alerts", 3, nameColumn("system"), nameColumn("SLO"), nameColumn("alert").defined(term), nameColumn("long / short window"),
		numberColumn("times fired").defined(term), numberColumn("time firing").defined(term), numberColumn("faults detected").defined(term), numberColumn("median time to fire").defined(term))
	for _, s := range r.Run.Cells {
		trial := s.TypicalFor(metric.SuccessRatio)
		status, injected := view.StatusOf(trial), 0
		for _, e := range trial.Episodes {
			if e.NA == "" {
				injected++
			}
		}
		for _, a := range trial.Alerts {
			var firing analysis.MS
			var detected []int
			var delays []float64
			for _, f := range a.Fired {
				if firing += f.To - f.From; f.Fault > 0 && !slices.Contains(detected, f.Fault) {
					detected, delays = append(detected, f.Fault), append(delays, float64(f.After))
				}
			}
			fired, faults := count(len(a.Fired)), count(len(detected))
			if faults.Value.Base, faults.OfBase = float64(injected), true; a.Never {
				fired = absent(metric.NotApplicable)
			}
			t.add(systemCell(s), text(humanize.Digits(100*a.Target)+"%"), text(fmt.Sprintf("%s, burn rate %s", a.Severity, humanize.Digits(a.Rate))), text(millis(a.Long)+" / "+millis(a.Short)),
				fired.with(status), exact(metric.Milliseconds, firing).with(status), faults.with(status), value(view.MedianOf(metric.Milliseconds, delays, view.Validity{Status: status})))
		}
	}
	t.define("The rules are those of the Site Reliability Workbook, chapter 5, with windows scaled to the length of the trial. An alert is n/a if its burn rate cannot be reached at that SLO.")
	return t.pruned()
}
