package section

import (
	"fmt"
	"maps"
	"path"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/analysis/scorecard"
	"nines/internal/humanize"
	"nines/results"
)

// A Scorecard is the content of a scorecard, in the order in which it is read.
type Scorecard struct {
	Failures  []Message // missing slices, and violations that were not expected
	Choices   []Table   // empty if no systems differ
	Overviews []Table
	Verdicts  []Message // those that are no failures
	Warnings  []Message

	Findings []Message // about Faults
	Faults   []Table
	Details  []Table

	BriefConditions, Conditions []Message
}

// NewScorecard lays out the scores of c.
func NewScorecard(c *scorecard.Card, scores []view.Score) *Scorecard {
	s := &Scorecard{
		Failures:        Incomplete(c.Lacks()),
		Choices:         choices(c, scores),
		Verdicts:        passedSystems(scores),
		Findings:        faultFindings(scores),
		BriefConditions: briefScoreConditions(scores),
		Conditions:      scoreConditions(c, scores),
	}
	for _, commit := range []bool{false, true} {
		if k := scoresOfKind(scores, commit); len(k.scores) > 0 {
			s.Overviews = append(s.Overviews, nonEmpty(k.overview())...)
			s.Faults = append(s.Faults, k.faults()...)
			s.Details = slices.Concat(s.Details,
				nonEmpty(k.year(), k.redundancy(), k.contention(), k.latency(), k.cost(), k.sizes(), k.speed()), k.titled(k.rounds(c)))
		}
	}
	s.Details = append(s.Details, nonEmpty(searches(scores), scoredSystems(scores))...)
	for i := range scores {
		switch score := &scores[i]; {
		case score.ViolationExpected():
			s.Verdicts = append(s.Verdicts, scoreViolation(score))
		case len(score.Violations) > 0:
			s.Failures = append(s.Failures, scoreViolation(score))
		}
		failures, warnings := searchFindings(&scores[i])
		s.Failures, s.Verdicts = append(s.Failures, failures...), append(s.Verdicts, warnings...)
		if o := scores[i].Overload; o != nil {
			s.Verdicts = append(s.Verdicts, notCarried(scores[i].Name, o))
		}
		s.Warnings = append(s.Warnings, scoreWarnings(&scores[i])...)
	}
	s.Warnings = slices.Concat(s.Warnings, comparability(scores), unequalMachines(c))
	return s
}

// Whole returns everything as a summary.
func (s *Scorecard) Whole() Summary {
	return Summary{
		Headline: s.Failures,
		Tables:   slices.Concat(joinedChoices(s.Choices), s.Overviews, s.Faults, s.Details),
		Context:  slices.Concat(s.Conditions, s.Findings),
		Warnings: slices.Concat(s.Verdicts, s.Warnings),
	}
}

// Summaries returns ever longer summaries, of which a terminal shows the last that fits. None has the letters of a ranking.
func (s *Scorecard) Summaries() []Summary {
	next := Summary{
		Headline:   s.Failures,
		Tables:     slices.Concat(joinedChoices(s.Choices), s.Overviews),
		Conditions: s.BriefConditions,
		Warnings:   slices.Concat(s.Verdicts, s.Warnings),
	}
	if len(s.Choices) == 0 { // they say that nothing differs
		next.Context = s.Findings
	}
	all := []Summary{next}
	for _, t := range s.Faults {
		next.Tables = slices.Concat(next.Tables, []Table{withoutLetters(t)})
	}
	all = append(all, next)
	for _, t := range s.Details {
		next.Tables = slices.Concat(next.Tables, []Table{t})
		all = append(all, next)
	}
	return all
}

func notCarried(system string, o *view.ScoreOverload) Message {
	return Message{Severity: view.Warning, Label: "Not chosen", Text: fmt.Sprintf(
		"%s cannot carry %s requests/s without faults: %.0f%% succeeded within %s. See %s.",
		system, humanize.Three(o.Trial.Facts.Rate), 100*o.Good, duration(o.Trial.Facts.Deadline), path.Join(system, o.Step))}
}

// scoreWarnings explains what a system has lost, and its values that are missing or marked.
func scoreWarnings(s *view.Score) (all []Message) {
	warn := func(step, what string) {
		all = append(all, Message{Severity: view.Warning, Label: "Warning",
			Text: fmt.Sprintf("%s. See %s.", what, path.Join(s.Name, step))})
	}
	if s.Stuck != "" {
		all = append(all, Message{Label: "Real time", Text: fmt.Sprintf("%s was measured in real time, because %s. See %s.",
			s.Name, s.Stuck, path.Join(s.Name, scorecard.StuckStep))})
	}
	if f := s.Facts(); f.Implementation.OwnFiles {
		m := ownFiles(s.Name, f)
		if s.Timed {
			m.Text += " Its throughput was measured with real fsyncs, and is not ranked against that with simulated ones."
		}
		all = append(all, m)
	}
	faults := view.Of(slices.Concat(s.Steps.Faults.Trials, s.Steps.MoreFaults.Trials, s.Steps.Throttle.Trials, s.Steps.HotKeyFaults.Trials))
	if len(faults.Trials) > 0 && len(s.Violations) == 0 { // a system can pass and still lose what it does not guarantee
		named := view.NewSystem(s.Name, faults.Trials)
		all = slices.Concat(all, dataLoss(named), observations(named))
	}
	if len(faults.Trials) > 0 {
		if m, ok := behindMessage(view.NewSystem(s.Name, faults.Trials), true); ok {
			all = append(all, m)
		}
	}
	steps := s.Steps.ByName()
	for _, name := range slices.Sorted(maps.Keys(steps)) {
		inconclusive := slices.ContainsFunc(steps[name].Trials, func(t analysis.Summary) bool { return t.Verdict == analysis.VerdictUnknown })
		if inconclusive && !scorecard.Overloads(name) {
			warn(name, "A consistency check of "+s.Name+" was inconclusive")
		}
	}
	knee := fmt.Sprintf("The knee of %s is %s", s.Name, s.Steps.Found.Knee)
	switch {
	case len(s.Steps.Search.Trials) == 0:
	case !s.Throughput.Present():
		warn(scorecard.SearchStep, knee)
	case s.Throughput.Censored: // a summary has neither the value nor this detail
		all = append(all, Message{Label: "Note", Detail: knee + "."})
	}
	if len(s.Steps.Faults.Trials) > 0 && s.Steps.Year == nil {
		warn(scorecard.FaultStep, "No fault injection of "+s.Name+" is usable for a projection")
	}
	invalid := func(step, what string, values ...view.Value) {
		if checks := invalidatedBy(values...); checks != "" {
			warn(step, fmt.Sprintf("The %s of %s may be inaccurate (%s)", what, s.Name, checks))
		}
	}
	invalid(scorecard.LoadStep, "latency", s.P50, s.P99)
	if !s.CostAtHalfLoad {
		invalid(scorecard.CostStep, "cost", s.Messages, s.Syncs, s.LowRateP50)
	}
	invalid(scorecard.RegionStep, "latency", s.RegionP50)
	invalid(scorecard.ProposerStep, "latency", s.AllNodesP99, s.AllNodesGood)
	invalid(scorecard.ReadStep, "latency", s.ReadP50)
	invalid(scorecard.RegionReadStep, "latency", s.RegionReadP50)
	invalid(scorecard.ConflictStep, "latency", s.Contention.SomeP50, s.Contention.SomeP99)
	invalid(scorecard.HotKeyStep, "result", s.Contention.P50, s.Contention.P99, s.Contention.HotKey)
	invalid(scorecard.HotKeyFaultsStep, "downtime", s.Contention.Crash, s.Contention.FollowerCrash)
	invalid(scorecard.FewAccountsStep, "throughput", s.Contention.FewAccounts)
	for _, size := range s.Sizes {
		invalid(scorecard.CapacityStep, "capacity on "+humanize.Count(size.Nodes, "node"), size.Capacity)
		invalid(scorecard.NodeLoadStep, "utilization on "+humanize.Count(size.Nodes, "node"), size.Busiest)
	}
	invalid("", "downtime", append(s.Outages(), s.Crash, s.Partition)...)
	return all
}

// invalidatedBy names the validity checks behind those of the values that are invalid.
func invalidatedBy(values ...view.Value) string {
	var names []string
	for _, v := range values {
		for _, r := range v.Validity.Reasons {
			if v.Validity.Status == view.Invalid {
				names = appendNew(names, results.CheckFlaw(r.Check.Name))
			}
		}
	}
	return humanize.All(names)
}

func scoreViolation(s *view.Score) Message {
	var checks, faults []string
	for _, t := range s.Violations {
		for _, name := range ChecksWith(t, analysis.VerdictIllegal) {
			checks = appendNew(checks, name)
		}
		for i := range t.Episodes {
			faults = appendNew(faults, t.Episodes[i].Fault)
		}
	}
	m := Message{Severity: view.Failure, Label: "Violation", Text: s.Name + " violated " + humanize.All(checks)}
	if len(faults) > 0 {
		m.Text += " under " + humanize.All(faults)
	}
	m.Text += "."
	if s.ViolationExpected() {
		m.Severity = view.Warning
		m.Label = "Expected violation"
		m.Detail = "Its protocol is not safe in a network partition."
	}
	return m
}

// comparability says which rows were measured in different ways.
func comparability(scores []view.Score) (all []Message) {
	var servers, simulated []string
	var virtual []*analysis.Summary
	measured := 0
	for i := range scores {
		trials := scores[i].Steps.Faults.Trials
		if len(trials) == 0 {
			continue
		}
		measured++
		if trials[0].Facts.Host != "inproc" {
			servers = append(servers, scores[i].Name)
		}
		if trials[0].Facts.Virtual {
			simulated = append(simulated, scores[i].Name)
			virtual = append(virtual, &trials[0])
		}
	}
	note := func(format string, args ...any) {
		all = append(all, Message{Label: "Note", Text: fmt.Sprintf(format, args...)})
	}
	if len(servers) > 0 && len(servers) < measured {
		note("Do not rank real servers (%s) against in-process protocols, which pay for no sockets, client "+
			"protocol or storage engine.", humanize.All(servers))
	}
	switch {
	case len(simulated) == 0:
	case len(simulated) < measured:
		note("The faults of %s ran in virtual time, in which %s, and the others in real time.",
			humanize.All(simulated), cpuTimeOf(virtual))
	case scores[0].Timed:
		all = append(all, Message{Label: "Note", Detail: "Only the searches and the latency at half load were measured in real time."})
	}
	return all
}
