package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/shard"
)

const unrankedLeaders = "Systems whose leaders were in different locations are not ranked, because that alone can explain a difference."

// leaderLocations says where the first leaders were, if the links are unequal or the scenario chose one.
func leaderLocations(run *view.Run) []Message {
	var places, bases []string
	systems := map[string][]string{}
	for _, s := range run.Systems {
		if where := firstLeaderOf(s); where != "" {
			places = appendNew(places, where)
			systems[where] = append(systems[where], s.Name)
			bases = appendNew(bases, view.BaseName(s.Facts()))
		}
	}
	if places == nil {
		return nil
	}
	for i, where := range places {
		names := systems[where]
		if len(places) == 1 { // no matrix cells need to be told apart
			names = bases
		}
		if len(systems[where]) < len(run.Systems) {
			places[i] += " for " + humanize.Some(names, summarySystems)
		}
	}
	return []Message{{Label: "First leader", Text: strings.Join(places, "; ")}}
}

// firstLeaderOf returns text such as "n2 (London)", or "n1 in 3 trials and n2 in 1 trial".
func firstLeaderOf(s *view.System) string {
	var places []string
	trials := map[string]int{}
	for _, parts := range view.WholeTrials(s.Trials) {
		t := parts[0]
		if t.Facts.Placement == nil {
			continue
		}
		var leaders []string
		for _, node := range view.FirstLeaders(t) {
			leaders = append(leaders, withRegion(t, node))
		}
		if where := strings.Join(leaders, " + "); where != "" {
			places = appendNew(places, where)
			trials[where]++
		}
	}
	if len(places) < 2 {
		return strings.Join(places, "")
	}
	slices.Sort(places)
	for i, where := range places {
		places[i] += " in " + humanize.Count(trials[where], "trial")
	}
	return humanize.All(places)
}

func withRegion(t *analysis.Summary, node string) string {
	if region := shard.Location(&t.Facts, node); region != node {
		return fmt.Sprintf("%s (%s)", node, region)
	}
	return node
}

// leaderWarnings names the systems whose leader could not be placed, and says if that prevents a ranking.
func leaderWarnings(run *view.Run) (all []Message) {
	warn := func(text string) { all = append(all, Message{Severity: view.Warning, Label: "Warning", Text: text}) }
	for _, s := range byBase(run) {
		for _, t := range s.Trials {
			if p := view.PlacementOf(t); p.Failure != "" {
				warn(withFullStop(fmt.Sprintf("The leader of %s could not be placed on %s: %s", s.Name, withRegion(t, p.Leader), p.Failure)))
				break
			}
		}
	}
	all = append(all, displacedLeaders(run)...)
	if run.LeadersDiffer() {
		warn(unrankedLeaders)
	}
	return all
}

// displacedLeaders says how many injections did not meet the placed leader. A schedule with fixed times cannot restore it.
func displacedLeaders(run *view.Run) []Message {
	var counts []string
	for _, s := range run.Systems {
		displaced, total := 0, 0
		for _, t := range s.Trials {
			total += len(t.Episodes)
			for i := range t.Episodes {
				if view.DisplacedLeaders(t, &t.Episodes[i]) != nil {
					displaced++
				}
			}
		}
		if displaced > 0 {
			counts = append(counts, fmt.Sprintf("%d of %d for %s", displaced, total, s.Name))
		}
	}
	if counts == nil {
		return nil
	}
	text := "Later injections began after the leader had moved from where it was placed: " + humanize.Some(counts, summarySystems) + "."
	if run.Any(func(f *results.Facts) bool { return f.Episodes == nil }) {
		text += " To place it for each, use episodes, or a matrix over faults[0].fault."
	}
	return []Message{{Severity: view.Warning, Label: "Warning", Text: text}}
}

// latencyByRegion covers the same period as the latency of the summary.
func latencyByRegion(r *Report) Table {
	title := "Latency by client region"
	baseline := r.Run.HasBaseline()
	if baseline {
		title += ", before the first fault"
	}
	t := newTable(title, 2, nameColumn("system"), nameColumn("client region"))
	t.addColumns(Interval, regionMetrics("", baseline))
	for _, s := range r.Run.Systems {
		for _, region := range view.ClientRegions(s) {
			t.addValues(s, regionMetrics(region, baseline), systemCell(s), text(region))
		}
	}
	t.define("A client is in the region of the node that it sends its request to.")
	for _, m := range leaderLocations(r.Run) {
		t.note(m.Label + ": " + m.Text + ".")
	}
	return t.pruned()
}

func regionMetrics(region string, baseline bool) []metric.Metric {
	latency := view.RegionLatencyOf(region, baseline)
	return []metric.Metric{latency.P50, latency.P99, latency.Max}
}
