package chaos

import (
	"slices"

	"nines/bench"
	"nines/internal/base/faultnodes"
	"nines/internal/base/faultstages"
)

// recordStage adds the stage that has just been injected to the interval of a long sequence.
func (r *runner) recordStage(v *bench.Interval, q *activeSequence, targets []bench.Target) {
	if faultstages.OfLong(v.Fault) == nil {
		return
	}
	record := faultstages.Record{Start: r.now()}
	var stage bench.Interval
	if roles := slices.DeleteFunc(slices.Clone(targets), faultnodes.IsFixed); len(roles) > 0 {
		stage.Targets, stage.Nodes = roles, q.current.Nodes()
	}
	for _, p := range q.target.parts.active {
		stage.Parts = append(stage.Parts, p.Part)
	}
	record.Targets = faultnodes.Describe(&stage)
	v.Stages = append(v.Stages, record)
}

// recordStageEvidence completes the records of the stages that have been healed.
func recordStageEvidence(v *bench.Interval, in Injected) {
	if q, ok := in.(*activeSequence); ok {
		for i := range min(len(v.Stages), len(q.healed)) {
			v.Stages[i].Evidence = q.healed[i].Evidence()
		}
	}
}
