package section

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/record"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
	"nines/results"
)

// existingService returns the messages about an existing cluster that the outage tables do not cover:
// nodes that were down, and incidents.
func existingService(run *view.Run) (all []Message) {
	for _, t := range run.Trials {
		kind := results.KindOf(&t.Facts)
		var messages []Message
		switch {
		case kind.OnEndpoints():
			messages = slices.Concat(nodesDown(t), incidentMessages(t), failedConnections(t))
		case kind.OnPrivateCopy():
			messages = append(projectMessages(t), failedConnections(t)...)
		default:
			continue
		}
		for _, m := range messages {
			if len(run.Trials) > 1 {
				m.Label += " in " + t.Facts.Trial
			}
			all = append(all, m)
		}
		if m, ok := lossNotCounted(t); ok && kind.OnEndpoints() && !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	return all
}

// projectMessages says if the cluster of a Compose project had not formed, and names each service that has exited without a
// fault. The events have the exits of nodes.
func projectMessages(t *analysis.Summary) (all []Message) {
	if why := t.Facts.Unformed; why != "" {
		all = append(all, Message{Severity: view.Warning, Label: "Cluster incomplete", Text: "It may have been unable to fail over: " + why + "."})
	}
	for _, s := range t.Facts.Services {
		if last, _, _ := strings.Cut(s.LastExit, "; last output:"); s.Exits > 0 && s.Role != results.NodeService {
			text := fmt.Sprintf("%s had %s that no fault caused. See nodes/ in the trial's directory. The last: %s", s.Name, humanize.Count(s.Exits, "exit"), last)
			all = append(all, Message{Severity: view.Warning, Label: "Service exited", Text: text})
		}
	}
	return all
}

// nodesDown names each node that was down for longer than the whole service.
func nodesDown(t *analysis.Summary) (all []Message) {
	if t.Facts.Routed {
		return nodesNotAnswering(t)
	}
	for i := range t.ByNode {
		n := &t.ByNode[i]
		list := n.Gaps.List
		explained := t.Gaps.Total + analysis.MS(len(list))*n.Gaps.Threshold
		if record.HasShardGroups(&t.Facts) { // a node's outages leave out those of the shards
			explained = 0
		}
		if len(t.ByNode) == 1 || n.Gaps.Total <= explained || len(list) == 0 {
			continue
		}
		text := fmt.Sprintf("%s was down for %s in %s.", n.Node, millis(n.Gaps.Total), humanize.Count(len(list), "outage"))
		switch last := list[len(list)-1]; {
		case last.Censored && last.Start <= n.Gaps.Resolution:
			text = n.Node + " never served a probe."
		case last.Censored:
			text += " It was still down at the end."
		}
		all = append(all, Message{Severity: view.Warning, Label: "Node down", Text: text})
	}
	return all
}

// nodesNotAnswering names each node that was down according to its status polls.
func nodesNotAnswering(t *analysis.Summary) (all []Message) {
	for _, n := range t.Roles {
		var total analysis.MS
		periods := 0
		for _, s := range n.Spans {
			if s.Role == analysis.RoleDown {
				total += s.To - s.From
				periods++
			}
		}
		if periods == 0 {
			continue
		}
		text := fmt.Sprintf("%s did not respond to status requests for at least %s in %s.", n.Node, millis(total), humanize.Count(periods, "period"))
		if n.Spans[len(n.Spans)-1].Role == analysis.RoleDown {
			text += " It was still down at the end."
		}
		all = append(all, Message{Severity: view.Warning, Label: "Node down", Text: text})
	}
	return all
}

// incidentMessages sums up the incidents of each kind.
func incidentMessages(t *analysis.Summary) (all []Message) {
	type group struct {
		kind results.IncidentKind
		node string
	}
	var order []group
	groups := map[group][]results.Incident{}
	for _, i := range t.Facts.Incidents {
		g := group{i.Kind, i.Node}
		order, groups[g] = appendNew(order, g), append(groups[g], i)
	}
	for _, g := range order {
		if m := incidentMessage(groups[g], results.KindOf(&t.Facts).IsWatch()); m.Text != "" {
			all = append(all, m)
		}
	}
	return all
}

// incidentMessage describes incidents of one kind and node.
func incidentMessage(list []results.Incident, watch bool) Message {
	longest := slices.MaxFunc(list, func(a, b results.Incident) int { return cmp.Compare(a.Length(), b.Length()) })
	length, to, why := incidentLength(longest), "", ""
	if len(list) > 1 {
		length = fmt.Sprintf("%s in the longest of %d periods", length, len(list))
	}
	if longest.Node != "" {
		to = " to " + longest.Node
	}
	if longest.Error != "" {
		why = ": " + longest.Error
	}
	switch longest.Kind {
	case results.NewConnectionsDown:
		return Message{Severity: view.Warning, Label: "New connections", Text: withFullStop(fmt.Sprintf("Attempts to connect%s failed for %s%s", to, length, why)),
			Detail: "Established connections still worked when that began."}
	case results.EstablishedDown:
		return Message{Severity: view.Warning, Label: "Established connections", Text: withFullStop(fmt.Sprintf("Old connections%s failed for %s%s", to, length, why)) +
			" That is longer than the downtime.",
			Detail: "New connections worked sooner, and the downtime ends there. An application is down for the longer time unless its connection pool replaces such connections."}
	case results.Disconnected:
		return Message{Severity: view.Info, Label: "Note", Text: fmt.Sprintf("The downtime begins when new connections%s were refused.", to),
			Detail: "nines closed its connections then, so as not to delay a shutdown."}
	case results.Degraded:
		return Message{Severity: view.Warning, Label: "Degraded", Text: withFullStop(fmt.Sprintf("%s%% of the probes failed or missed the deadline for %s%s",
			humanize.Digits(100*float64(longest.Failed+longest.Late)/float64(longest.Probes)), length, why))}
	}
	if watch { // a watch includes the reconnection time in each outage's error bound
		return Message{}
	}
	return Message{Severity: view.Info, Label: "Note", Text: fmt.Sprintf("nines had to reconnect%s, or to log in again. An outage that ended then may be up to %s shorter than shown.", to, duration(longest.Length()))}
}

func incidentLength(i results.Incident) string {
	switch {
	case i.Ongoing:
		return "at least " + duration(i.Length())
	case i.Kind == results.Degraded:
		return duration(i.Length())
	}
	return duration(i.Length()) + " ± " + duration(i.Within)
}

// lossNotCounted returns a note that lost writes were not counted. The note applies if the probes wrote,
// but reused their keys.
func lossNotCounted(t *analysis.Summary) (Message, bool) {
	how := "set probes.once to true"
	if results.KindOf(&t.Facts).IsWatch() {
		how = "add --lost"
	}
	wrote := slices.ContainsFunc(t.ByKind, func(k analysis.KindOut) bool { return k.Kind == "write" && k.Gaps.Measured })
	return Message{Severity: view.Info, Label: "Note", Text: "Lost writes were not counted. To count them, " + how + "."}, wrote && !t.Facts.Once
}

// lossesByFailover lists the failovers of an existing cluster with their lost writes. If short, it keeps
// the first ones, preferring those that lost writes.
func lossesByFailover(run *view.Run, short bool) Table {
	t := newTable("Lost writes by failover", 2, nameColumn("system"), nameColumn("began (UTC)"), numberColumn("write downtime"), numberColumn("lost writes"),
		nameColumn("worst shard"))
	t.Inline = true
	var harmless [][]Cell
	for _, trial := range run.Trials {
		for _, f := range trial.Failovers {
			lost := view.Exact(metric.Count, float64(f.Lost))
			lost.Censored = f.Unread > 0
			began := trial.Facts.Started.Add(time.Duration(float64(f.Start) * float64(time.Millisecond)))
			row := []Cell{text(trial.Facts.System), text(began.UTC().Format(time.DateTime)), exact(metric.Milliseconds, f.Downtime), value(lost), text(f.Shard)}
			if short && f.Lost == 0 && len(trial.Failovers) > summarySystems {
				harmless = append(harmless, row)
			} else {
				t.add(row...)
			}
		}
	}
	t.Rows = append(t.Rows, harmless...)
	if !run.Any(record.HasShardGroups) {
		t.drop(len(t.Columns) - 1)
	}
	t.detail = len(t.Rows) < 2 || !slices.ContainsFunc(t.Rows, func(row []Cell) bool { return row[3].Value.Estimate > 0 })
	t.define("A failover is an outage of writes or a change of leader. A lost write belongs to the one nearest to its acknowledgment.")
	if short {
		t.keepFirst(summarySystems)
	}
	return t
}

// incidents lists the degraded periods and the problems of connections.
func incidents(r *Report) Table {
	names := map[results.IncidentKind]string{
		results.NewConnectionsDown: "new connections down", results.EstablishedDown: "established connections down", results.Degraded: "degraded",
	}
	t := newTable("Degraded periods and connection problems", 3,
		nameColumn("system"), nameColumn("began (UTC)"), nameColumn("what"), nameColumn("node"), proseColumn("length"), proseColumn("error"))
	for _, trial := range r.Run.Trials {
		for _, i := range trial.Facts.Incidents {
			what := names[i.Kind]
			if what == "" {
				continue
			}
			if i.Probes > 0 {
				what += fmt.Sprintf(": %d of %d probes failed, %d late", i.Failed, i.Probes, i.Late)
			}
			t.add(text(trial.Facts.System), text(trial.Facts.Started.Add(i.From).UTC().Format(time.DateTime)), text(what), text(cmp.Or(i.Node, "all")), text(incidentLength(i)), text(i.Error))
		}
	}
	return t
}
