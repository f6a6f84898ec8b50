package section

import (
	"fmt"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/bench"
	"nines/internal/humanize"
)

// A disagreement is the downtime of some systems that only the probes saw, or only the workload.
type disagreement struct {
	of      func(analysis.Outage) analysis.MS
	amounts []string // one for each system that has some
}

// streamNotes says which stream saw the downtime on which the probes and the workload disagree.
func streamNotes(run *view.Run) (notes []Message) {
	workload := disagreement{of: func(o analysis.Outage) analysis.MS { return o.WorkloadOnly }}
	probes := disagreement{of: func(o analysis.Outage) analysis.MS {
		if o.ProbesOnly {
			return o.Length - o.WorkloadOnly
		}
		return 0
	}}
	for _, s := range byBase(run) {
		workload.add(s)
		probes.add(s)
	}
	if workload.amounts != nil && hasHolders(run) {
		notes = append(notes, Message{Severity: view.Info, Label: "Note", Text: "The servers accepted other writes during " + workload.list() + "."})
	} else if workload.amounts != nil {
		notes = append(notes, Message{Severity: view.Info, Label: "Note", Text: "Only the workload saw " + workload.list() +
			". No such request succeeded then, but the probes, which have keys of their own, showed no outage."})
	}
	if probes.amounts != nil {
		notes = append(notes, Message{Severity: view.Info, Label: "Note", Text: "Only the probes saw " + probes.list() +
			". Most of the workload's requests of that kind succeeded then."})
	}
	return notes
}

// add adds a system's total over its trials, for writes or else for reads.
func (d *disagreement) add(s *view.System) {
	for _, kind := range []bench.Kind{bench.Write, bench.Read} {
		var part, total analysis.MS
		for _, t := range s.Trials {
			outages := metric.OutagesOfKind(t, kind)
			for _, o := range outages.List {
				part += d.of(o)
				total += o.Length
			}
		}
		if part == 0 {
			continue
		}
		amount := fmt.Sprintf("%s of the %s", millis(part), millis(total))
		if millis(part) == millis(total) {
			amount = "the " + millis(total)
		}
		d.amounts = append(d.amounts, fmt.Sprintf("%s of %s downtime of %s", amount, kind, s.Name))
		return
	}
}

func (d *disagreement) list() string { return humanize.All(d.amounts) }
