package section

import (
	"fmt"
	"maps"
	"path"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/internal/base/humanize"
	"nines/internal/comparison/scorecard"
	"nines/internal/measurement/checkname"
)

// ScorecardSummary is a scorecard: the tables of each kind of protocol, the conditions, and the caveats.
func ScorecardSummary(c *scorecard.Card, scores []view.Score) Summary {
	s := Summary{Context: scoreConditions(c, scores)}
	for _, commit := range []bool{false, true} {
		if kind := scoresOfKind(scores, commit); len(kind.scores) > 0 {
			s.Tables = slices.Concat(s.Tables, kind.faults(), nonEmpty(kind.year(), kind.cost(), kind.speed()), kind.titled(kind.rounds(c)))
		}
	}
	s.Tables = append(s.Tables, nonEmpty(scoredSystems(scores))...)
	for i := range scores {
		s.Warnings = append(s.Warnings, scoreWarnings(&scores[i])...)
	}
	s.Warnings = append(s.Warnings, slices.Concat(comparability(scores), unequalMachines(c))...)
	return s
}

// scoreWarnings explains a system's verdict, and its values that are missing or marked.
func scoreWarnings(s *view.Score) (all []Message) {
	warn := func(step, what string) {
		all = append(all, Message{Severity: view.Warning, Label: "Warning",
			Text: fmt.Sprintf("%s. See %s.", what, path.Join(s.Name, step))})
	}
	if len(s.Violations) > 0 {
		all = append(all, scoreViolation(s))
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
	faults := view.Of(slices.Concat(s.Steps.Faults.Trials, s.Steps.MoreFaults.Trials))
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
		if inconclusive && name != scorecard.SearchStep {
			warn(name, "A consistency check of "+s.Name+" was inconclusive")
		}
	}
	if len(s.Steps.Search.Trials) > 0 && (!s.Throughput.Present() || s.Throughput.Censored) {
		warn(scorecard.SearchStep, fmt.Sprintf("The knee of %s is %s", s.Name, s.Steps.Found.Knee))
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
	invalid("", "downtime", append(s.Outages(), s.Crash, s.Partition)...)
	return all
}

// invalidatedBy names the validity checks behind those of the values that are invalid.
func invalidatedBy(values ...view.Value) string {
	var names []string
	for _, v := range values {
		for _, r := range v.Validity.Reasons {
			if v.Validity.Status == view.Invalid {
				names = appendNew(names, checkname.Flaw(r.Check.Name))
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
		m.Label = "Expected violation"
		m.Text += " Its protocol is not safe in a network partition."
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
	case len(simulated) == measured && !scores[0].Timed:
		note("All trials ran in virtual time, in which %s.", cpuTimeOf(virtual))
	case len(simulated) == measured:
		note("Throughput and latency at half load were measured in real time, and the rest in virtual time, in which %s.", cpuTimeOf(virtual))
	default:
		note("The faults of %s ran in virtual time, in which %s, and the others in real time.",
			humanize.All(simulated), cpuTimeOf(virtual))
	}
	return all
}
