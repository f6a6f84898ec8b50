package section

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/view"
	"nines/analysis/project"
	"nines/analysis/scorecard"
	"nines/internal/humanize"
)

// scoreConditions states under which conditions a scorecard was measured.
func scoreConditions(c *scorecard.Card, scores []view.Score) (all []Message) {
	for _, condition := range []struct {
		label string
		of    func(*scorecard.Steps) string
	}{
		{"Workload", workloadCondition},
		{"SLO", sloCondition},
		{"Cluster", clusterCondition},
		{"Faults", faultCondition},
		{"Network under faults", linkCondition},
		{"Load under faults", faultLoadCondition},
		{"Fault rates", rateCondition},
	} {
		if stated := perSystem(scores, condition.of); stated != "" {
			all = append(all, Message{Label: condition.label, Text: stated})
		}
	}
	if worst := worstYearSentence(projectionsOf(scores)); worst != "" {
		all = append(all, Message{Label: "Downtime", Text: worst})
	}
	if changed := departures(scores); changed != "" {
		changed += " Before a graceful stop, nines transfers the leadership if the library has a call for that."
		all = append(all, Message{Label: "Library settings", Text: changed})
	}
	return append(all, scoreMachines(c))
}

// departures lists the options in which adapters depart from the defaults of their libraries.
func departures(scores []view.Score) string {
	var sentences []string
	for i := range scores {
		trials := scores[i].Steps.Faults.Trials
		if len(trials) == 0 || len(trials[0].Facts.Departures) == 0 {
			continue
		}
		var options []string
		for _, d := range trials[0].Facts.Departures {
			options = append(options, fmt.Sprintf("%s %s (default %s)", d.Option, d.Value, d.Default))
		}
		sentences = append(sentences, scores[i].Name+" has "+humanize.All(options)+".")
	}
	return strings.Join(sentences, " ")
}

// perSystem states a condition of the first system, and then names the systems for which it differs.
func perSystem(scores []view.Score, of func(*scorecard.Steps) string) string {
	var variants, sentences []string
	systems := map[string][]string{}
	for i := range scores {
		if v := of(&scores[i].Steps); v != "" {
			variants = appendNew(variants, v)
			systems[v] = append(systems[v], scores[i].Name)
		}
	}
	for i, v := range variants {
		if i > 0 {
			v = "For " + humanize.All(systems[v]) + ": " + v
		}
		sentences = append(sentences, v+".")
	}
	return strings.Join(sentences, " ")
}

func workloadCondition(s *scorecard.Steps) string {
	if len(s.Search.Trials) == 0 {
		return ""
	}
	field := func(name string) string { return s.Search.Settings["workload."+name] }
	reads, _ := strconv.ParseFloat(field("reads"), 64)
	mix := fmt.Sprintf("%.3g%% reads, which count as writes in the table", 100*reads)
	if reads == 0 {
		mix = "no reads"
	}
	keys := field("keys") + " keys"
	if field("accounts") != "" {
		keys = field("accounts") + " accounts"
	}
	return fmt.Sprintf("%s with %s, %s (%s), policy %s",
		field("name"), mix, keys, field("distribution"), s.Search.Settings["load.policy"])
}

func sloCondition(s *scorecard.Steps) string {
	if len(s.Search.Trials) == 0 {
		return ""
	}
	return "p99 within " + duration(s.Search.Trials[0].Facts.Deadline) + " at the maximum throughput"
}

func clusterCondition(s *scorecard.Steps) string {
	step := s.Search
	if len(step.Trials) == 0 {
		step = s.Faults
	}
	if len(step.Trials) == 0 {
		return ""
	}
	f := &step.Trials[0].Facts
	disk := diskCondition(step)
	if under := diskCondition(s.Faults); s.Faults.Settings != nil && under != disk {
		disk += " (under faults: " + under + ")"
	}
	links := "no added latency"
	if f.RoundTrip > 0 {
		links = "round trips of " + duration(f.RoundTrip)
	}
	return fmt.Sprintf("%s, %s, %s", humanize.Count(len(f.Nodes), "node"), disk, links)
}

func diskCondition(step scorecard.Step) string {
	if len(step.Trials) > 0 && step.Trials[0].Facts.Implementation.OwnFiles {
		return "its own files"
	}
	if step.Settings["disk.kind"] == "memory" {
		return "simulated fsyncs of " + step.Settings["disk.sync"]
	}
	return "real files and fsyncs"
}

func faultCondition(s *scorecard.Steps) string {
	if len(s.Faults.Trials) == 0 {
		return ""
	}
	crashes := view.NewSystem("", view.Of(s.Faults.Trials).Trials).
		Select(func(e *analysis.Episode) bool { return e.Fault == scorecard.Crash })
	f := &s.Faults.Trials[0].Facts
	timeouts := "election timeout " + duration(f.Election)
	if f.Host != "inproc" && !f.Guarantees.Design.ScenarioTiming {
		timeouts = "the product's own timeouts"
	}
	if len(crashes.Episodes) == 0 || slices.ContainsFunc(s.Faults.Trials, mixesFaults) { // the user chose the faults
		return timeouts
	}
	length := "until the other nodes serve again"
	if crashes.Episodes[0].For > 0 {
		length = "for " + millis(crashes.Episodes[0].For)
	}
	return fmt.Sprintf("%s of each, %s; %s", humanize.Count(len(crashes.Episodes), "injection"), length, timeouts)
}

// mixesFaults reports whether a trial has different faults, whose counts and lengths need not be those of the crashes.
func mixesFaults(trial analysis.Summary) bool {
	return slices.ContainsFunc(trial.Episodes, func(e analysis.Episode) bool { return e.Fault != trial.Episodes[0].Fault })
}

func linkCondition(s *scorecard.Steps) string {
	if len(s.Faults.Trials) == 0 {
		return ""
	}
	return "the links " + view.LinkWords(&s.Faults.Trials[0].Facts)
}

// faultLoadCondition explains the good requests of the table of faults.
func faultLoadCondition(s *scorecard.Steps) string {
	set := s.Faults.Settings
	if set == nil {
		return ""
	}
	reads, _ := strconv.ParseFloat(set["workload.reads"], 64)
	nodes := "with the policy " + set["load.policy"]
	if set["load.policy"] == "round-robin" {
		nodes = "to each node in turn, even if it has failed"
	}
	return fmt.Sprintf("%s requests/s (%.3g%% reads) %s; probes at %s/s", set["load.rate"], 100*reads, nodes, set["probes.rate"])
}

// rateCondition lists the causes of a projection, each with the sum of its rates for leader and followers.
func rateCondition(s *scorecard.Steps) string {
	if s.Year == nil {
		return ""
	}
	rates := map[string]project.Figure{}
	add := func(class string, rate project.Rates) {
		cause, _, _ := strings.Cut(class, ": ")
		rates[cause] += rate.Mid
	}
	for _, c := range s.Year.Classes {
		if len(c.Faults) > 0 { // overlapping crashes follow from the other rates
			add(c.Class, c.Rate)
		}
	}
	for _, u := range s.Year.Unmeasured {
		add(u.Class, u.Rate)
	}
	var causes []string
	for cause, rate := range rates {
		causes = append(causes, fmt.Sprintf("%s, %.2g per year", cause, float64(rate)))
	}
	slices.Sort(causes)
	return strings.Join(causes, "; ") + "; no other fault (" + scorecard.RatesFile + ")"
}
