package section

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/internal/number"
	"nines/analysis/internal/validity"
	"nines/analysis/internal/view"
	"nines/analysis/txn"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/faultexpr"
)

func withFullStop(s string) string { return strings.TrimSuffix(s, ".") + "." }

// duration formats a configured time: 100 ms, 1.5 s.
func duration(d time.Duration) string { return millis(float64(d) / float64(time.Millisecond)) }

func millis[T ~float64](ms T) string { return humanize.Trim(number.Text(analysis.MS(ms))) }

// FaultName is a fault with its scheduled length: kill(leader) for 3 s.
func FaultName(f view.Fault) string {
	if f.For <= 0 {
		return faultexpr.ShortName(f.Spec)
	}
	return faultexpr.ShortName(f.Spec) + " for " + millis(f.For)
}

// TrialName names a trial by its system and repeat, and adds the part if it has several.
func TrialName(s *analysis.Summary) string {
	if results.IsWholeTrial(&s.Facts) {
		return wholeTrialName(s)
	}
	return fmt.Sprintf("%s part %d", wholeTrialName(s), results.PartNumber(&s.Facts))
}

func wholeTrialName(s *analysis.Summary) string {
	return fmt.Sprintf("%s #%d", s.Facts.System, s.Facts.Repeat)
}

func trialCell(s *analysis.Summary) Cell {
	return Cell{Text: TrialName(s), System: view.BaseName(&s.Facts)}
}

// systemsOf names the systems of some trials, or counts them if there are many.
func systemsOf(trials []*analysis.Summary) string {
	const most = 6
	var names []string
	for _, t := range trials {
		names = appendNew(names, view.BaseName(&t.Facts))
	}
	if len(names) > most {
		return humanize.Count(len(names), "system")
	}
	return humanize.All(names)
}

// trialsOf returns a phrase such as "2 trials of etcd and redis".
func trialsOf(trials []*analysis.Summary) string {
	return humanize.Count(view.CountTrials(trials), "trial") + " of " + systemsOf(trials)
}

// inTrials returns a phrase that says in how many trials of a system something happened, and names the first of them.
func inTrials(affected []*analysis.Summary, s *view.System) string {
	if n := view.CountTrials(s.Trials); n > 1 {
		return fmt.Sprintf("in %d of %d trials of %s. In %s", view.CountTrials(affected), n, s.Name, TrialName(affected[0]))
	}
	return "in " + TrialName(affected[0])
}

func appendNew[T comparable](list []T, x T) []T {
	if slices.Contains(list, x) {
		return list
	}
	return append(list, x)
}

// plusProbes returns the words that add the probes of some trials to the description of their load.
func plusProbes(trials ...*analysis.Summary) string {
	least, most, only := math.Inf(1), 0.0, true
	for _, t := range trials {
		rate := validity.ProbeRate(&t.Facts)
		least, most, only = min(least, rate), max(most, rate), only && t.Facts.Probing
	}
	switch {
	case most == 0:
		return ""
	case only:
		return " at " + humanize.DigitsRange(least, most) + " probes/s"
	}
	return " plus " + humanize.DigitsRange(least, most) + " probes/s"
}

// load describes the load of a trial, without the probes that accompany it.
func load(f *results.Facts) string {
	if f.Probing && f.Rate == 0 {
		return "probes only"
	}
	if f.Profile != nil && f.Rate*f.Duration.Seconds() < 1 { // faults may send requests of their own
		return humanize.Count(int(f.Offered), "request") + " in total, without a steady rate"
	}
	s := "closed loop"
	if f.Rate > 0 {
		s = humanize.Digits(f.Rate) + " requests/s"
	}
	if f.Profile != nil {
		s += " on average (" + f.Profile.String() + ")"
	}
	if share := f.ShareOfKnee(); share > 0 {
		s += fmt.Sprintf(", %.3g%% of its knee", 100*share)
	}
	return s
}

// propertyName is the property that a consistency check tests.
func propertyName(check string, g results.Guarantees) string {
	name, ok := map[string]string{
		"linearizable": "linearizability", "durable": "durability", "agreement": "replica agreement",
		"atomic": "atomicity", "settled": "transaction termination", "bank": "bank balance", "isolated": "isolation",
		"counters": "counter", "queues": "queue", "sets": "set", "exclusive": "mutual exclusion", "scans": "range scan",
		"recovered": "recovery", "integrity": "data integrity", "monotonic": "monotonic apply",
		"writes": "write linearizability", "committed": "committed read", "fenced": "fencing",
		"events-ordered": "event order", "events-unique": "event uniqueness", "events-complete": "event completeness", "events-written": "event integrity",
	}[check]
	switch {
	case check == "isolated" && slices.Contains(txn.Levels(), txn.Level(g.Txns)):
		return levelName(txn.Level(g.Txns))
	case !ok:
		return check
	}
	return name
}

// ChecksWith names the properties of a trial whose checks had the given verdict.
func ChecksWith(s *analysis.Summary, v analysis.Verdict) (names []string) {
	for _, c := range s.Checks {
		if c.Verdict == v {
			names = append(names, propertyName(c.Name, s.Facts.Guarantees))
		}
	}
	return names
}

func verdictCell(v analysis.Verdict) Cell {
	switch v {
	case analysis.VerdictOK:
		return text("passed")
	case analysis.VerdictIllegal:
		return Cell{Text: "violated", Severity: view.Failure}
	case analysis.VerdictNA:
		return text("not checked")
	}
	return Cell{Text: "inconclusive", Severity: view.Warning}
}
