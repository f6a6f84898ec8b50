package section

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis"
	"nines/analysis/internal/metric"
	"nines/analysis/internal/roles"
	"nines/analysis/internal/view"
	"nines/internal/humanize"
)

// upgrades says which versions the nodes ran. The message is a warning if a node was never upgraded.
func upgrades(run *view.Run) (all []Message) {
	systems := byBase(run)
	for _, s := range systems {
		var distinct []Message
		trials := map[Message][]*analysis.Summary{}
		for _, t := range s.Trials {
			if m := upgradeOf(t); m.Text != "" {
				distinct = appendNew(distinct, m)
				trials[m] = append(trials[m], t)
			}
		}
		for _, m := range distinct {
			if n, of := view.CountTrials(trials[m]), view.CountTrials(s.Trials); n < of {
				m.Text += fmt.Sprintf(" (%d of %d trials)", n, of)
			}
			if len(systems) > 1 {
				m.Label += " of " + s.Name
			}
			all = append(all, m)
		}
	}
	return all
}

// upgradeOf describes the versions of a trial's nodes. It has no text if they reported none, which they do only
// if upgrade-to is set.
func upgradeOf(t *analysis.Summary) Message {
	m := Message{Label: "Upgrade"}
	if len(t.Versions) == 0 {
		return m
	}
	var paths, unchanged []string
	nodes := map[string][]string{}
	for _, n := range t.Versions {
		if len(n.Versions) < 2 {
			unchanged = append(unchanged, n.Node)
			continue
		}
		path := upgradePath(n.Versions)
		paths = appendNew(paths, path)
		nodes[path] = append(nodes[path], n.Node)
	}
	var clauses []string
	for _, path := range paths {
		clauses = append(clauses, humanize.All(nodes[path])+" went "+path)
	}
	switch {
	case len(paths) == 0:
		m.Severity = view.Warning
		clauses = []string{"upgrade-to is set, but no node was upgraded; use a fault such as restart(rolling, graceful, upgrade)"}
	case len(unchanged) > 0:
		m.Severity = view.Warning
		clauses = append(clauses, humanize.All(unchanged)+" never ran the new version")
	}
	m.Text = strings.Join(clauses, "; ")
	return m
}

// upgradePath returns text such as "from 3.6.7 to 3.7.4 and back".
func upgradePath(versions []roles.NodeVersion) string {
	path := "from " + versions[0].Version + " to " + versions[1].Version
	switch changes := len(versions) - 1; {
	case changes == 2:
		path += " and back"
	case changes > 2:
		path += fmt.Sprintf(", and ended at %s after %d changes", versions[changes].Version, changes)
	}
	return path
}

// versionsOverTime lists the releases that each node ran, for one trial of each way in which they changed.
func versionsOverTime(r *Report) Table {
	t := newTable("Version of each node", 2, nameColumn("trial"), nameColumn("node"), nameColumn("version"), numberColumn("from"), numberColumn("until"))
	for _, s := range r.Run.Cells {
		var seen []Message
		for _, trial := range s.Trials {
			m := upgradeOf(trial)
			if m.Text != "" && slices.Contains(seen, m) {
				t.note("Trials with the same changes as an earlier one are left out.")
				continue
			}
			seen = append(seen, m)
			t.addVersions(trial)
		}
	}
	t.define("Times count from the start of the measured period. A version counts from the node's start with it, even if the node then failed.")
	return t
}

func (t *Table) addVersions(trial *analysis.Summary) {
	for _, n := range trial.Versions {
		for i, v := range n.Versions {
			from, until := text("start"), text("end")
			if i > 0 {
				from = exact(metric.Milliseconds, v.From)
			}
			if i+1 < len(n.Versions) {
				until = exact(metric.Milliseconds, n.Versions[i+1].From)
			}
			t.add(trialCell(trial), text(n.Node), text(v.Version), from, until)
		}
	}
}
