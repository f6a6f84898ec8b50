package section

import (
	"fmt"
	"path"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/analysis/saturation"
	"nines/internal/base/humanize"
	"nines/internal/scorecard"
)

// ScorecardSummary is a scorecard: a table for each kind of protocol, the conditions, and the caveats.
func ScorecardSummary(c *scorecard.Card, scores []view.Score) Summary {
	return scorecardSummary(c, scores, func(t Table) []Table { return []Table{t} })
}

// ScorecardForTerminal is [ScorecardSummary] with tables that fit in 80 columns.
func ScorecardForTerminal(c *scorecard.Card, scores []view.Score) Summary {
	return scorecardSummary(c, scores, speedAndFaults)
}

func scorecardSummary(c *scorecard.Card, scores []view.Score, layOut func(Table) []Table) Summary {
	s := Summary{Context: scoreConditions(c, scores)}
	for _, commit := range []bool{false, true} {
		if t := scoreTable(scores, commit); len(t.Rows) > 0 {
			s.Tables = slices.Concat(s.Tables, layOut(t), scoreRounds(c, commit))
		}
	}
	for i := range scores {
		s.Warnings = append(s.Warnings, scoreWarnings(&scores[i])...)
	}
	s.Warnings = append(s.Warnings, comparability(scores)...)
	return s
}

// speedColumns is the number of leading columns of a score table that are not about faults.
const speedColumns = 6

// speedAndFaults splits a score table in two.
func speedAndFaults(t Table) []Table {
	speed, faults := t, t
	for len(speed.Columns) > speedColumns {
		speed.drop(speedColumns)
	}
	speed.Notes = t.Notes[:1]
	for range speedColumns - 1 {
		faults.drop(1)
	}
	faults.Title, faults.Notes = "", t.Notes[1:]
	faults.Inline = true
	for i, c := range faults.Columns {
		faults.Columns[i] = c.spread(EstimateOnly)
	}
	return []Table{speed, faults}
}

// scoreRounds returns the comparisons of either the commit protocols or the other systems.
func scoreRounds(c *scorecard.Card, commit bool) (all []Table) {
	var names []string
	var found []saturation.System
	for i := range c.Rows {
		if r := &c.Rows[i]; r.Commit == commit {
			names = append(names, r.System)
			found = append(found, r.Steps.Found)
		}
	}
	for _, compared := range c.Comparisons {
		if slices.Contains(names, compared.Systems[0].Name) {
			all = append(all, searchRounds(compared, found))
		}
	}
	return nonEmpty(all...)
}

// scoreTable has the rows of either the commit protocols or the other systems.
func scoreTable(scores []view.Score, commit bool) Table {
	title, operation := "Consensus and replication", "write"
	if commit {
		title, operation = "Atomic commit", "transaction"
	}
	t := newTable(title, 1, nameColumn("system"), numberColumn("max throughput"),
		numberColumn("p50"), numberColumn("p99"), numberColumn("messages"), numberColumn("fsyncs"),
		numberColumn("crash downtime").spread(Interval), numberColumn("partition downtime").spread(Interval))
	if commit {
		t.Columns = append(t.Columns, numberColumn("partition errors"), numberColumn("in doubt"))
	}
	t.Columns = append(t.Columns, numberColumn("nines per year"), nameColumn("verdict"))
	for i := range scores {
		s := &scores[i]
		if s.Commit != commit {
			continue
		}
		row := []Cell{
			text(s.Name), {Value: &s.Throughput, Bounds: true}, value(s.P50), value(s.P99),
			value(s.Messages), value(s.Syncs), value(s.Crash), value(s.Partition),
		}
		if commit {
			row = append(row, value(s.PartitionErrors), value(s.InDoubt))
		}
		t.add(append(row, ninesCell(s), verdictCell(s.Verdict))...)
	}
	t.note(fmt.Sprintf("Latency, messages and fsyncs are per %s, at half the max throughput.", operation))
	if commit {
		t.note("Downtime is that of the worst shard. Shards are not replicated, so a crash lasts until the repair. " +
			"An isolated shard still serves its own clients, so a partition shows as errors, which the nines omit. " +
			"In doubt: how long locks are held if the coordinator is killed after the votes.")
	} else {
		t.note("Downtime is the median time without writes after a fault of the leader.")
	}
	return t
}

func ninesCell(s *view.Score) Cell {
	if p := s.Steps.Year; p != nil {
		return text(ninesRange(p.LeastNines, p.MostNines))
	}
	return absent(metric.NotMeasured)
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
	if faults := view.Of(s.Steps.Faults.Trials); len(faults.Trials) > 0 {
		named := view.NewSystem(s.Name, faults.Trials)
		if len(s.Violations) == 0 { // a system can pass and still lose what it does not guarantee
			all = slices.Concat(all, dataLoss(named), observations(named))
		}
		if named.Verdict() == analysis.VerdictUnknown {
			warn(scorecard.FaultStep, "A consistency check of "+s.Name+" was inconclusive")
		}
	}
	if len(s.Steps.Search.Trials) > 0 && (!s.Throughput.Present() || s.Throughput.Censored) {
		warn(scorecard.SearchStep, fmt.Sprintf("The knee of %s is %s", s.Name, s.Steps.Found.Knee))
	}
	if len(s.Steps.Faults.Trials) > 0 && s.Steps.Year == nil {
		warn(scorecard.FaultStep, "No fault injection of "+s.Name+" is usable for a projection")
	}
	if checks := invalidatedBy(s.P50, s.P99, s.Messages, s.Syncs); checks != "" {
		warn(scorecard.LoadStep, fmt.Sprintf("The trials of %s at half load were invalid (%s)", s.Name, checks))
	}
	if checks := invalidatedBy(s.Crash, s.Partition); checks != "" {
		warn(scorecard.FaultStep, fmt.Sprintf("The downtime of %s may be inaccurate (%s)", s.Name, checks))
	}
	return all
}

// invalidatedBy names the validity checks behind those of the values that are invalid.
func invalidatedBy(values ...view.Value) string {
	var names []string
	for _, v := range values {
		for _, r := range v.Validity.Reasons {
			if v.Validity.Status == view.Invalid {
				names = appendNew(names, r.Check.Name)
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
	case len(simulated) == measured:
		note("Faults ran in virtual time, in which CPU time is free. Speed was measured in real time.")
	default:
		note("The faults of %s ran in virtual time, in which CPU time is free, and the others in real time.",
			humanize.All(simulated))
	}
	return all
}
