package section

import (
	"cmp"
	"fmt"
	"slices"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/faultexpr"
)

// servingNodes says which nodes served if not all did, and whether nodes sent malformed responses or leaked goroutines.
func servingNodes(run *view.Run) (all []Message) {
	for _, s := range run.Systems {
		of := ""
		if len(run.Systems) > 1 {
			of = " of " + s.Name
		}
		var sets, malformed []string
		var notResent, leaked string
		for _, t := range s.Trials {
			if f := &t.Facts; f.Serving != nil {
				sets = appendNew(sets, humanize.All(f.Serving))
			}
			notResent = cmp.Or(notResent, t.Facts.Notes[results.NoteDuplicates])
			leaked = cmp.Or(leaked, t.Facts.Notes[results.NoteGoroutinesLeft])
			if text := t.Facts.Notes[results.NoteUnusableResponses]; text != "" {
				malformed = append(malformed, text)
			}
		}
		if sets != nil {
			slices.Sort(sets)
			all = append(all, Message{Label: "Serving nodes" + of, Text: "only " + humanize.Either(sets) +
				" at the start; the others refused or ignored requests, so the workload went to whichever node served"})
		}
		if notResent != "" {
			all = append(all, Message{Severity: view.Warning, Label: "No retries" + of, Text: notResent})
		}
		if leaked != "" {
			all = append(all, Message{Severity: view.Warning, Label: "Leaked goroutines" + of, Text: leaked})
		}
		if s.Facts().Implementation.OwnFiles {
			all = append(all, ownFiles(s.Name, s.Facts()))
		}
		if malformed != nil {
			all = append(all, Message{Severity: view.Warning, Label: "Malformed responses" + of, Text: humanize.Sentence(malformed[0])})
		}
	}
	return all
}

// ownFiles says what is not modeled for a system that writes ordinary files.
func ownFiles(system string, f *results.Facts) Message {
	fsyncs := "Its fsyncs are real, whatever the scenario says about disks."
	if f.Virtual {
		fsyncs = "Its fsyncs take no virtual time, so its latency is too low."
	}
	return Message{Label: "Own files", Text: system + " writes its own files. Power loss and disk faults cannot be injected, " +
		"so a missing fsync goes unnoticed, and fsyncs are not counted. " + fsyncs}
}

// nodesLeftDown reports the nodes that did not serve again although the faults were healed. The downtime of the
// service does not show them. For an existing cluster, [nodesDown] does that.
func nodesLeftDown(run *view.Run) (all []Message) {
	for _, s := range byBase(run) {
		trials := slices.DeleteFunc(slices.Clone(s.Trials), func(t *analysis.Summary) bool { return describeLeftDown(t) == "" })
		if len(trials) == 0 {
			continue
		}
		where := inTrials(trials, s)
		all = append(all, Message{Severity: view.Warning, Label: "Node down", Text: fmt.Sprintf("%s, %s.", where, describeLeftDown(trials[0]))})
	}
	return all
}

// describeLeftDown says which nodes of a trial never served again, or returns "".
func describeLeftDown(t *analysis.Summary) string {
	f := &t.Facts
	if !results.KindOf(f).StartedCluster() || f.Failure != "" || withAnomaly(t, analysis.AnomalyNeverCameBack) != nil {
		return ""
	}
	explained := func(node string) bool { return reportedBehind(t, node) }
	if silent := slices.DeleteFunc(silentNodes(t), explained); len(silent) > 0 {
		text := humanize.All(silent) + " had not served again when the load ended"
		if last := lastHealed(t); last != nil {
			text += fmt.Sprintf(", %s after %s was healed", millis(analysis.MS(f.Duration.Seconds()*1000)-last.End), faultexpr.ShortName(last.Fault))
		}
		return text
	}
	down := downAtEnd(f)
	if len(down) == 0 || f.Notes[results.NoteConverged] == "" || withAnomaly(t, analysis.AnomalyNotConverged) != nil {
		return ""
	}
	return humanize.All(down) + " had not come back when the trial ended"
}

// downAtEnd returns the nodes that were not up when the trial last polled their status.
func downAtEnd(f *results.Facts) (nodes []string) {
	for _, s := range f.Statuses {
		if !s.Up {
			nodes = append(nodes, s.Node)
		}
	}
	return nodes
}

// silentNodes returns the nodes whose probes still failed at the end of the load, while those of others
// succeeded and no fault was active.
func silentNodes(t *analysis.Summary) (nodes []string) {
	unfinished := func(o analysis.Outage) bool { return o.Censored }
	end := analysis.MS(t.Facts.Duration.Seconds() * 1000)
	down := func(shard *analysis.Summary) bool { return slices.ContainsFunc(shard.Gaps.List, unfinished) }
	if last := lastHealed(t); last != nil && last.End >= end || slices.ContainsFunc(metric.Streams(t), down) {
		return nil
	}
	if t.Facts.Serving != nil { // some of its nodes never serve, and a failover changes which
		return nil
	}
	for i := range t.ByNode {
		if n := &t.ByNode[i]; slices.ContainsFunc(n.Gaps.List, unfinished) {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// lastHealed returns the injection whose healing ended last, or nil if there was none.
func lastHealed(t *analysis.Summary) (last *analysis.Episode) {
	for i := range t.Episodes {
		if e := &t.Episodes[i]; e.NA == "" && (last == nil || e.End > last.End) {
			last = e
		}
	}
	return last
}
