package section

import (
	"slices"
	"strconv"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/results/measure/faultexpr"
)

// stageTimeline lists the stages of a long sequence, with what happened in one of its injections. It is empty for any other fault.
func stageTimeline(run *view.Run, step view.Step) Table {
	stages := faultexpr.LongStages(step.Fault)
	e := timelineEpisode(run, step)
	if e == nil {
		t := newTable("Stages", 1, nameColumn("stage"), proseColumn("fault"))
		for i, s := range stages {
			t.add(text(strconv.Itoa(i+1)), text(s.String()))
		}
		return t
	}
	t := newTable("Timeline of the stages in "+TrialName(e.Trial), 1, nameColumn("from"), proseColumn("fault"), proseColumn("effect"))
	for i, s := range stages {
		if i >= len(e.Stages) {
			t.add(text("not reached"), text(s.String()), Cell{})
			continue
		}
		r := e.Stages[i]
		t.add(text(r.When()), text(r.Describe(s)), text(r.Evidence))
	}
	return t
}

// timelineEpisode returns an injection whose stages were recorded, preferably in a trial with a finding, or nil.
func timelineEpisode(run *view.Run, step view.Step) *metric.Episode {
	var all []metric.Episode
	for _, s := range run.Cells {
		all = append(all, s.Select(func(e *analysis.Episode) bool { return step.Is(e) && len(e.Stages) > 0 }).Episodes...)
	}
	if all == nil {
		return nil
	}
	hasFinding := func(e metric.Episode) bool {
		test := e.Trial.Facts.Regression
		return e.Trial.Verdict == analysis.VerdictIllegal || test != nil && test.Finding != ""
	}
	return &all[max(0, slices.IndexFunc(all, hasFinding))]
}
