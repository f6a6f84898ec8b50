package chaos

import (
	"slices"

	"nines/bench"
	"nines/results/measure/faultexpr"
	"nines/results/measure/faultrecord"
)

// recordStage adds the stage that has just been injected to the interval of a long sequence.
func (r *runner) recordStage(v *bench.Interval, q *activeSequence, targets []bench.Target) {
	if faultexpr.LongStages(v.Fault) == nil {
		return
	}
	record := bench.StageRecord{Start: r.now()}
	var stage bench.Interval
	if roles := slices.DeleteFunc(slices.Clone(targets), faultrecord.IsFixed); len(roles) > 0 {
		stage.Targets, stage.Nodes = roles, q.current.Nodes()
	}
	for _, p := range q.target.parts.active {
		stage.Parts = append(stage.Parts, p.FaultPart)
	}
	record.Targets = faultrecord.DescribeNodes(&stage)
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
