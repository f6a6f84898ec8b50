package main

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const peersTitle = "Compared with other tools"

// An excerpt is a generated block of a page.
type excerpt struct {
	page   string
	part   string
	tables []func(*report) table
}

func excerpts() []excerpt {
	type tables = []func(*report) table
	return []excerpt{
		{"docs/guides/scorecard.md", "scorecard", tables{
			titled("What to choose among consensus protocols"), titled("Outages and latency of writes"), capacityAndCost("write"),
			titled("What to choose among commit protocols"), titled("Outages and latency of transactions"), capacityAndCost("transaction"),
		}},
		{"docs/failover-table.md", failoverPart, tables{downtimes, redundancy, anomalies}},
		{"docs/failover-table.md", degradedPart, tables{downtimes, goodRequests}},
		{"docs/failover-table.md", "power-loss", tables{powerLoss}},
		{"docs/guides/choose-a-lease.md", "leases", tables{leases}},
		{"docs/performance.md", "peers", tables{peers}},
		{"docs/load.md", "balance", tables{balance}},
		{"docs/protocols.md", "literature", tables{literature}},
	}
}

// titled returns a whole table.
func titled(title string) func(*report) table {
	return func(r *report) table { return r.table(title) }
}

func capacityAndCost(operation string) func(*report) table {
	return func(r *report) table {
		t := r.table("Capacity for "+operation+"s by cluster size, with one modeled CPU per node",
			"system", "capacity of 3 nodes", "capacity of 9 nodes", "busiest of 9 nodes")
		r.join(&t, "idle: messages per second", "idle messages/s")
		r.join(&t, "messages per "+operation, "messages per further "+operation)
		return t
	}
}

// byFault shows one column of the table of faults, with a row for each system and a column for each fault.
func byFault(r *report, name string) table {
	all := r.table("Faults", "system", "fault", name)
	t := table{columns: []column{{heading: "system"}}, notes: all.notes}
	for _, cells := range all.rows {
		t.set(cells["system"], cells["fault"], withoutIdleInterval(rangePattern.ReplaceAllString(cells[name], "")))
	}
	return t
}

// downtimes has the write downtime, the lost writes and the version of each system.
func downtimes(r *report) table {
	t := byFault(r, "write downtime")
	losses := map[string][]string{}
	for _, cells := range r.table("Faults", "lost writes").rows {
		if lost, _, counted := strings.Cut(cells["lost writes"], " of "); counted && lost != "0" {
			losses[cells["system"]] = append(losses[cells["system"]], lost+" under "+cells["fault"])
		}
	}
	t.columns = append(t.columns, column{heading: "lost writes"}, column{heading: "version"})
	for _, cells := range t.rows {
		cells["lost writes"] = cmp.Or(strings.Join(losses[cells["system"]], ", "), "0")
		cells["version"], _ = r.cell(cells["system"], "version")
	}
	for i, note := range t.notes {
		// The report states the worst accuracy of any trial, which can exceed most values of the table.
		if worst, ok := strings.CutPrefix(note, "Outage times are accurate to within "); ok {
			t.notes[i] = "Outage times have an error that grows with the number of outages. In the worst trial it is " + worst
		}
	}
	return t
}

// goodRequests shows a system that is up but slow. It suits only faults of a fixed length.
func goodRequests(r *report) table {
	t := byFault(r, "success ratio")
	t.notes = slices.DeleteFunc(t.notes, func(note string) bool { return strings.HasPrefix(note, "Outage times") })
	return t
}

var (
	rangePattern = regexp.MustCompile(` \(range [^)]*\)`)
	boundPattern = regexp.MustCompile(`^(under (\d+) ms) \(0 to (\d+)\)$`)
)

// withoutIdleInterval removes the confidence interval from an upper bound that already covers it.
func withoutIdleInterval(cell string) string {
	m := boundPattern.FindStringSubmatch(cell)
	if m == nil {
		return cell
	}
	bound, _ := strconv.Atoi(m[2]) // the pattern matches only digits
	high, _ := strconv.Atoi(m[3])
	if high > bound {
		return cell
	}
	return m[1]
}

// redundancy has the time without full redundancy, and its part after healing, with a column for each fault that takes a
// replica away.
func redundancy(r *report) table {
	all := r.table("Redundancy, and requests during the catch-up")
	t := table{columns: []column{{heading: "system"}}, notes: all.notes}
	for _, cells := range all.rows {
		if !strings.HasPrefix(cells["fault"], "transfer-leader") {
			t.set(cells["system"], cells["fault"], cells["without full redundancy"]+" ("+cells["catch up after healing"]+")")
		}
	}
	return t
}

// anomalies has those of an isolated leader, which can go on serving. [downtimes] has the lost writes.
func anomalies(r *report) table {
	const fault = "isolate(leader)"
	t := r.table("Worst case, lost writes and anomalies", "system", "other anomalies")
	t.rows = slices.DeleteFunc(t.rows, func(cells row) bool { return cells["fault"] != fault || cells["other anomalies"] == "none seen" })
	t.notes = nil
	return t
}

// powerLoss omits patroni-pinned, which the reference run has as a second label of patroni.
func powerLoss(r *report) table {
	t := r.table("Faults", "system", "write downtime", "lost writes")
	t.rows = slices.DeleteFunc(t.rows, func(cells row) bool { return cells["system"] == "patroni-pinned" })
	return t
}

// leases has a column for each server and lease, and a row for each fault and for its side effects.
func leases(r *report) table {
	all := r.table("Faults")
	t := table{columns: []column{{heading: "write downtime under"}}, notes: all.notes}
	for _, cells := range all.rows {
		fault, system := cells["fault"], cells["system"]
		t.set(fault, system, estimatePattern.FindString(cells["write downtime"]))
		for _, effect := range []string{"needless handovers", "holder overlap"} {
			occurred := func(other row) bool {
				return other["fault"] == fault && other[effect] != "0" && other[effect] != "0 ms"
			}
			if slices.ContainsFunc(all.rows, occurred) {
				t.set(fault+": "+effect, system, estimatePattern.FindString(cells[effect]))
			}
		}
	}
	return t
}

// estimatePattern matches a cell up to its confidence interval.
var estimatePattern = regexp.MustCompile(`^[^(]*[^( ]`)

// peers has each closed loop with only one number of sessions.
func peers(r *report) table {
	t := r.table(peersTitle, "what", "ours", "theirs", "ratio")
	t.rows = slices.DeleteFunc(t.rows, func(cells row) bool {
		return strings.Contains(cells["what"], " session") && !strings.Contains(cells["what"], " 64 sessions")
	})
	for _, cells := range t.rows {
		// The report's raft is the bare library, whereas the manual's is the reference implementation.
		if rate, ok := strings.CutPrefix(cells["theirs"], "raft "); ok {
			cells["theirs"] = "etcd-io/raft " + rate
		}
	}
	return t
}

// balance has the good requests of a few policies, with a column for each fault.
func balance(r *report) table {
	all := r.table("Load-balancing policies under each fault: paxos")
	t := table{columns: []column{{heading: "policy"}}}
	shown := []string{"round-robin", "two-choices", "round-robin + retry", "round-robin + retry(budget=50%)"}
	for _, policy := range shown {
		t.rows = append(t.rows, row{"policy": policy})
	}
	for _, cells := range all.rows {
		if slices.Contains(shown, cells["policy"]) && cells["fault"] != "no fault" {
			t.set(cells["policy"], cells["fault"], cells["success ratio"])
		}
	}
	return t
}

// literature has the values for which the report's next row gives a published one.
func literature(r *report) table {
	t := r.table("Outcomes", "run and fault", "result", "value")
	all := t.rows
	t.rows = nil
	t.columns = append(t.columns, column{heading: "published", right: true})
	for i := 1; i < len(all); i++ {
		if strings.HasSuffix(all[i]["result"], "as published") {
			all[i-1]["published"] = all[i]["value"]
			t.rows = append(t.rows, all[i-1])
		}
	}
	return t
}
