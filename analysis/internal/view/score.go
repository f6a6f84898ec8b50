package view

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/metric"
	"nines/analysis/saturation"
	"nines/analysis/scorecard"
	"nines/results/measure/shard"
)

// A Score is a system's row of a scorecard.
type Score struct {
	Name   string
	Commit bool // a commit protocol, whose operations are transactions
	Steps  scorecard.Steps
	Identity

	Stuck string // why it left virtual time, or ""
	Timed bool   // its speed was to be measured

	Throughput                Value // its bounds are the range of the knee
	P50, P99                  Value // at half of the throughput
	Messages, Syncs           Value // at the common low rate, unless CostAtHalfLoad
	CostAtHalfLoad            bool  // see [scorecard.Row]
	LowRateP50, RegionP50     Value
	AllNodesP99, AllNodesGood Value // with writes at every node
	Crash, Partition          Value // write downtime
	PartitionErrors, InDoubt  Value
	Faults                    *ScoreFaults // the table of its class; nil if its faults did not run
	Verdict                   analysis.Verdict
	Violations                []*analysis.Summary
	Exploration               *scorecard.Exploration // nil if it was not searched for bugs
	Overload                  *ScoreOverload         // nil if it carries the ordinary load

	MessageCost, SyncCost  ScoreCost
	ReadP50, RegionReadP50 Value
	Contention             ScoreContention
	Sizes                  []ScoreSize
	OtherShards            Value // the write downtime of the second worst shard, after a leader's crash
	// The time from the healing of a follower's fault until the cluster has all its replicas.
	RedundancyAfterRestart, RedundancyAfterPartition Value

	skipped bool // see [skippedSteps]
}

// Scores computes the rows of a scorecard from its steps.
func Scores(c *scorecard.Card) (all []Score) {
	for i := range c.Rows {
		all = append(all, scoreOf(&c.Rows[i]))
	}
	identify(all)
	tabulateFaults(c, all)
	return all
}

// stepValue returns a metric of a step without faults.
func stepValue(r *scorecard.Row, step string, id metric.ID) Value {
	if !r.Plans(step) {
		return Absent(metric.NotApplicable)
	}
	s := systemOf(r.Steps.ByName()[step].Trials)
	isLatency := id.Metric().Unit == metric.Milliseconds
	if isLatency && s.overloaded() {
		return Absent(metric.Overloaded)
	}
	freeFsyncs := len(s.Trials) > 0 && s.Facts().Virtual && s.Facts().Implementation.OwnFiles
	if isLatency && freeFsyncs { // it would beat every system that waits for its disk
		return Absent(metric.NotApplicable)
	}
	return s.scored(id)
}

func scoreOf(r *scorecard.Row) Score {
	in := func(step string, id metric.ID) Value { return stepValue(r, step, id) }
	cost := scorecard.CostStep
	if r.CostAtHalfLoad {
		cost = scorecard.LoadStep
	}
	faults := systemOf(r.Steps.Faults.Trials)
	downtime := censoredIf(metric.WriteDowntime, endedByHealing)
	s := Score{
		Name:            r.System,
		Commit:          r.Commit,
		Steps:           r.Steps,
		Stuck:           r.Stuck,
		Timed:           r.Plans(scorecard.SearchStep),
		Throughput:      KneeValue(r.Steps.Found.Knee),
		P50:             in(scorecard.LoadStep, metric.ResponseP50),
		P99:             in(scorecard.LoadStep, metric.ResponseP99),
		Messages:        in(cost, metric.MessagesPerOp),
		Syncs:           in(cost, metric.SyncsPerOp),
		CostAtHalfLoad:  r.CostAtHalfLoad,
		LowRateP50:      in(scorecard.CostStep, metric.ResponseP50),
		RegionP50:       in(scorecard.RegionStep, metric.ResponseP50),
		AllNodesP99:     in(scorecard.ProposerStep, metric.ResponseP99),
		AllNodesGood:    in(scorecard.ProposerStep, metric.SuccessRatio),
		Overload:        overloadOf(r),
		Exploration:     r.Exploration,
		skipped:         skippedSteps(r),
		Crash:           faults.scoredUnder(scorecard.Crash, downtime),
		Partition:       faults.scoredUnder(scorecard.Partition, downtime),
		PartitionErrors: faults.scoredUnder(scorecard.Partition, metric.ErrorRate.Metric()),
		InDoubt:         faults.scoredUnder(scorecard.CoordinatorCrash, censoredIf(metric.InDoubtMax, outlastsFault)),

		MessageCost:   costOf(r, metric.MessagesPerOp),
		SyncCost:      costOf(r, metric.SyncsPerOp),
		ReadP50:       in(scorecard.ReadStep, metric.ResponseP50),
		RegionReadP50: in(scorecard.RegionReadStep, metric.ResponseP50),
		Contention:    contentionOf(r),
		Sizes:         sizesOf(r),
		OtherShards:   faults.scoredUnder(scorecard.Crash, downtime.OfOtherShards()),

		RedundancyAfterRestart:   faults.scoredUnder(scorecard.FollowerCrash, metric.CatchUp.Metric()),
		RedundancyAfterPartition: faults.scoredUnder(scorecard.FollowerPartition, metric.CatchUp.Metric()),
	}
	if !s.Commit || !s.Replicated() { // only replicated shards have a leader that can crash
		s.OtherShards = Absent(metric.NotApplicable)
	}
	if !s.Timed {
		s.Throughput = Absent(metric.NotApplicable)
	} else if len(r.Steps.Search.Trials) == 0 {
		s.Throughput = Absent(metric.NotMeasured)
	}
	if len(faults.Trials) > 0 && !faults.Facts().Virtual && s.InDoubt.Missing == metric.NotInjected {
		s.InDoubt = Absent(metric.NotApplicable) // real servers have no failpoints
	}
	var judged []*analysis.Summary
	steps := r.Steps.ByName()
	for _, name := range slices.Sorted(maps.Keys(steps)) {
		trials := systemOf(steps[name].Trials).Trials
		if !scorecard.Overloads(name) { // an inconclusive check there marks only the throughput
			judged = append(judged, trials...)
		}
		for _, t := range slices.Concat(trials, systemOf(steps[name].Violations).Trials) {
			if t.Verdict == analysis.VerdictIllegal {
				s.Violations = append(s.Violations, t)
			}
		}
	}
	s.Verdict = NewSystem(r.System, slices.Concat(judged, s.Violations)).Verdict()
	if len(faults.Trials) == 0 && s.Verdict == analysis.VerdictOK { // their slice is missing, and a healthy cluster shows too little
		s.Verdict = analysis.VerdictNA
	}
	switch {
	case s.foundUnsafe():
		s.Verdict = analysis.VerdictIllegal
	case s.Verdict != analysis.VerdictOK || !r.Plans(scorecard.ExploreStep):
	case r.LacksResults(scorecard.ExploreStep):
		s.Verdict = analysis.VerdictNA
	case !s.Exploration.Conclusive:
		s.Verdict = analysis.VerdictUnknown
	}
	return s
}

// Findings returns what the search for bugs has found.
func (s *Score) Findings() []scorecard.Finding {
	if s.Exploration == nil {
		return nil
	}
	return s.Exploration.Findings
}

func (s *Score) foundUnsafe() bool {
	return slices.ContainsFunc(s.Findings(), func(f scorecard.Finding) bool { return f.Safety })
}

// Choosable reports whether the scorecard may advise the system for some goal.
func (s *Score) Choosable() bool {
	return s.Verdict == analysis.VerdictOK && s.Overload == nil && s.Findings() == nil
}

// Replicated reports whether the system, or each of its shards, has several nodes.
func (s *Score) Replicated() bool {
	sets := shard.ReplicaSets(s.Facts())
	return len(sets) > 0 && len(sets[0]) > 1
}

func systemOf(summaries []analysis.Summary) *System {
	var trials []*analysis.Summary
	for i := range summaries {
		trials = append(trials, &summaries[i])
	}
	return NewSystem("", trials)
}

// KneeValue returns a knee whose bounds are its range. Flaws of the measurement do not mark it: they
// cannot make a trial hold, and those that made one fail are part of the range.
func KneeValue(k saturation.Knee) Value {
	if !k.Found() {
		return Absent(metric.NotObserved)
	}
	v := Exact(metric.PerSecond, k.Rate)
	v.Lower = cmp.Or(k.Low, k.Rate)
	v.Upper = cmp.Or(k.High, k.Above) // a bisection has no High
	v.Value = v.CensoredIf(k.Limit != saturation.BySystem)
	if k.Unverified {
		v.Validity.Status = Unverified
	}
	return v
}

// scored is [System.Value] for a step that may not have run.
func (s *System) scored(id metric.ID) Value {
	if len(s.Trials) == 0 {
		return Absent(metric.NotMeasured)
	}
	v := s.Value(id.Metric())
	if id == metric.SyncsPerOp && s.Facts().Implementation.OwnFiles {
		return Absent(metric.NotApplicable)
	}
	if s.Facts().Uncounted && (id == metric.MessagesPerOp || id == metric.SyncsPerOp) {
		v.Missing = metric.NotApplicable
	}
	return v
}

func (s *System) scoredUnder(fault string, m metric.Metric) Value {
	if len(s.Trials) == 0 {
		return Absent(metric.NotMeasured)
	}
	v := s.Select(func(e *analysis.Episode) bool { return e.Fault == fault }).Value(m)
	if v.Censored { // the interval would only repeat the length of the fault
		v.Lo, v.Hi = math.NaN(), math.NaN()
	}
	return v
}

// censoredIf returns a metric whose samples are lower bounds where the fault's length decided them. A
// scorecard does not show that length beside the value.
func censoredIf(id metric.ID, decided func(*metric.Episode, metric.Sample) bool) metric.Metric {
	m := id.Metric()
	read := m.Episode
	m.Episode = func(e *metric.Episode) metric.Sample {
		x := read(e)
		x.Value = x.CensoredIf(x.Estimate > 0 && decided(e, x))
		return x
	}
	return m
}

func endedByHealing(e *metric.Episode, _ metric.Sample) bool {
	return slices.Contains([]analysis.Ending{downtime.UntilHealed, downtime.BeyondHealing, downtime.Livelock}, e.Outcome.Ending)
}

func outlastsFault(e *metric.Episode, x metric.Sample) bool {
	return x.Estimate >= float64(e.HealFrom-e.Start)
}

// skippedSteps reports whether a step that was planned has no results.
func skippedSteps(r *scorecard.Row) bool {
	for name, step := range r.Steps.ByName() {
		if r.Plans(name) && len(step.Trials) == 0 {
			return true
		}
	}
	return false
}

// Incomplete returns the value of [scorecard.Row.Incomplete].
func (s *Score) Incomplete() bool {
	finite := []Value{s.Throughput, s.P50, s.P99, s.Messages, s.Syncs, s.Crash, s.Partition}
	if s.Commit {
		finite = append(finite, s.PartitionErrors, s.InDoubt)
	}
	if s.skipped || s.Steps.Year == nil || slices.ContainsFunc(finite, func(v Value) bool { return math.IsInf(v.Estimate, 0) }) {
		return true
	}
	// A rate that all systems get may overload one, which is then a result. Half of its own maximum must not.
	if s.P50.Missing == metric.Overloaded {
		return true
	}
	all := slices.Concat(finite, []Value{s.LowRateP50, s.RegionP50, s.AllNodesP99, s.AllNodesGood, s.ReadP50, s.RegionReadP50},
		s.Outages(), s.Contention.values())
	for _, size := range s.Sizes {
		all = append(all, size.Capacity, size.Busiest)
	}
	return slices.ContainsFunc(all, func(v Value) bool {
		if !v.Present() {
			return v.Missing != metric.NotApplicable && v.Missing != metric.Overloaded
		}
		return v.Validity.Status == Unverified || v.Validity.Status == Invalid
	})
}

// ViolationExpected reports whether the system had violations, and all of them are of the kind for which
// its protocol is known: a synchronous protocol assumes that the network does not partition.
func (s *Score) ViolationExpected() bool {
	wasCutOff := func(n analysis.NodeRoles) bool { return len(n.Cut) > 0 }
	return len(s.Violations) > 0 && !s.foundUnsafe() && !slices.ContainsFunc(s.Violations, func(t *analysis.Summary) bool {
		return !t.Facts.Guarantees.Design.Synchronous || !slices.ContainsFunc(t.Roles, wasCutOff)
	})
}
