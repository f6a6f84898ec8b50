package main

import (
	"slices"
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
		{"docs/guides/scorecard.md", "scorecard", tables{consensus, commit}},
		{"docs/failover-table.md", failoverPart, tables{failover, anomalies}},
		{"docs/failover-table.md", degradedPart, tables{degraded}},
		{"docs/failover-table.md", "power-loss", tables{powerLoss}},
		{"docs/performance.md", "peers", tables{peers}},
		{"docs/load.md", "balance", nil},
		{"docs/protocols.md", "literature", tables{literature}},
	}
}

func consensus(r *report) table {
	t := r.table("Cost and latency per write", "system", "messages", "fsyncs", "p50 in 3 regions")
	r.join(&t, "throughput (ops/s)", "closed-loop writes/s")
	r.join(&t, "expected downtime per year", "downtime per year (95% CI)")
	return t
}

func commit(r *report) table {
	t := r.table("Cost and latency per transaction", "system", "messages", "fsyncs")
	r.join(&t, "in doubt", "in doubt if the coordinator dies")
	r.join(&t, "throughput (ops/s)", "closed-loop transactions/s")
	r.join(&t, "expected downtime per year", "downtime per year (95% CI)")
	return t
}

// failover omits the guarantees, which another page has. It also omits the good requests, which cannot be compared
// between products because the length of a fault depends on the failover.
func failover(r *report) table {
	t := r.table("Median write downtime by system and fault")
	t.columns = slices.DeleteFunc(t.columns, func(c column) bool { return c.heading == "writes survive" })
	t.rows = slices.DeleteFunc(t.rows, func(cells row) bool { return strings.HasSuffix(cells["system"], ", good requests") })
	return t
}

// degraded keeps the good requests, which show a system that is up but slow.
func degraded(r *report) table {
	t := r.table("Median write downtime by system and fault")
	t.columns = slices.DeleteFunc(t.columns, func(c column) bool { return c.heading == "writes survive" })
	t.rows = slices.DeleteFunc(t.rows, func(cells row) bool { return strings.HasSuffix(cells["system"], ", first write after") })
	return t
}

// anomalies omits the rows without any. The lost writes are in the failover table.
func anomalies(r *report) table {
	t := r.table("Worst case, lost writes and anomalies", "system", "fault", "other anomalies")
	t.rows = slices.DeleteFunc(t.rows, func(cells row) bool { return cells["other anomalies"] == "none seen" })
	t.notes = nil
	return t
}

func powerLoss(r *report) table { return r.table("Faults", "system", "write downtime", "lost writes") }

// peers has each closed loop with only one number of sessions.
func peers(r *report) table {
	t := r.table(peersTitle, "what", "ours", "theirs", "ratio")
	t.rows = slices.DeleteFunc(t.rows, func(cells row) bool {
		return strings.Contains(cells["what"], " session") && !strings.Contains(cells["what"], " 64 sessions")
	})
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
