package reference

import (
	"strings"

	"nines/cmd/internal/list/listing"
)

// FaultsPage returns faults.md, which nines list faults --markdown also prints.
func FaultsPage() string {
	p := newPage("Faults")
	p.code("yaml", "faults:\n"+
		"  - {at: 5s, for: 4s, fault: kill(leader)} # 5 s into the measured period, healed 4 s later\n"+
		`  - {at: 12s, for: 4s, fault: "delay(leader -> rest, 50ms ± 10ms)"}`)
	p.paragraph("In the forms below, `T`, `A` and `B` stand for [targets](#targets). A network fault on `T` affects every link of those nodes in " +
		"both directions, and one on `A -> B` affects only messages from A to B. " +
		"It affects the links between clients and nodes only if it names the target `clients`. " +
		"Healing restarts the nodes that a fault stopped. The effects of overlapping faults add up.")
	p.paragraph("A duration can be a multiple of the election timeout (`timing.election`), such as `20T`. After a number, `T` is always that unit " +
		"and never a target. See also the [fields of a step](scenario.md#faults) and [which system supports which fault](#supported-faults).")
	intro := map[string]string{
		listing.PointsTitle: "These are the values of `P` in `at(P, F)`.",
		listing.TargetsTitle: "A target is resolved when the fault is injected. If several nodes qualify, the seed decides. Within one fault, " +
			"the same target always means the same nodes, and a random choice avoids nodes that another target names.",
		listing.CompositionTitle: "`F` and `G` stand for faults. `+` binds more tightly than a comma.",
	}
	for _, g := range listing.Faults().Groups {
		p.heading(2, g.Title)
		if intro[g.Title] != "" {
			p.paragraph(intro[g.Title])
			p.items(g.Items)
			continue
		}
		for i := range g.Items {
			p.item(&g.Items[i])
		}
	}
	p.supportedFaults()
	return p.String()
}

func workloadsPage() string {
	p := newPage("Workloads, arrivals and policies")
	p.paragraph("The workload decides what the operations are, the arrival process when they are sent, and the policy which node receives them. " +
		"[Scenario files](scenario.md#load) lists all related fields.")
	p.code("yaml", "workload: {name: ycsb-b, keys: 10000}\nload: {arrivals: poisson, rate: 500, policy: two-choices + retry}")
	workloads := listing.Workloads()
	p.paragraph(workloads.Note + " Operations on counters, lists and queues, and scans, are transactions of one step.")
	p.paragraph("Each workload has its own defaults for the [fields of `workload`](scenario.md#workload).")
	for _, g := range workloads.Groups {
		p.heading(2, g.Title)
		for _, w := range g.Items {
			var defaults []string
			for _, s := range w.Settings {
				defaults = append(defaults, code(s.Name+": "+s.Default))
			}
			w.Example, w.Facts = "", append(w.Facts, listing.Fact{Label: "Defaults", Value: strings.Join(defaults, ", ")})
			p.item(&w)
		}
	}
	p.supportedWorkloads()
	p.tables(listing.Arrivals())
	p.tables(listing.Policies())
	return p.String()
}

// tables writes a table per group, and the topic's note.
func (p *page) tables(t listing.Topic) {
	for _, g := range t.Groups {
		p.heading(2, g.Title)
		p.items(g.Items)
	}
	p.paragraph(t.Note)
}
