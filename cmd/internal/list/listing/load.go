package listing

import (
	"fmt"
	"strings"

	"nines/bench/run/registry"
	"nines/bench/scenario"
	"nines/workloads"
	"nines/workloads/balance"
)

// Workloads returns the topic for nines list workloads.
func Workloads(outside ...registry.System) Topic {
	t := Topic{Name: "workloads", Note: "Every workload also checks that acknowledged writes survive and that replicas agree. " +
		"Key distributions: " + strings.Join(workloads.Distributions(), ", ") + "."}
	systems := RealSystems(outside...)
	for _, w := range workloads.Catalog() {
		title := "Workloads for all systems"
		switch {
		case w.Primitive != "":
			title = "Workloads on a server's own primitives"
		case w.Txns():
			title = "Workloads for systems with transactions"
		}
		t.add(title, Item{
			Name: w.Name, Description: w.About, Settings: workloadSettings(&w), Example: "workload: {name: " + w.Name + "}",
			Facts: []Fact{
				{"Checks", w.Verifies},
				list("Systems", namesWhere(systems, func(s *registry.System) (string, bool) { return s.Name, SupportsWorkload(s, &w) })),
			},
		})
	}
	return t
}

// workloadSettings returns the scenario fields whose default this workload sets.
func workloadSettings(w *workloads.Entry) (all []Setting) {
	add := func(applies bool, name string, value any, description string) {
		if applies {
			all = append(all, Setting{name, fmt.Sprint(value), description})
		}
	}
	span := "Accounts per transfer, or shards per transfer in a sharded system"
	if w.Accounts == 0 {
		span = "Maximum keys per transaction"
	}
	add(w.Keys > 0, "keys", w.Keys, "Number of keys")
	add(true, "distribution", w.Distribution, "How keys are chosen")
	add(true, "reads", w.Reads, "Fraction of reads")
	add(w.CAS, "cas", 0, "Fraction of writes that are compare-and-swap")
	add(w.Accounts > 0, "accounts", w.Accounts, "Number of accounts")
	add(w.Initial > 0, "initial", w.Initial, "Initial balance of each account")
	add(w.Span > 0, "span", w.Span, span)
	add(w.Micros > 0, "micros", w.Micros, "Maximum reads and appends per transaction")
	add(w.MaxWrites > 0, "max_writes_per_key", w.MaxWrites, "Appends after which a list is replaced by a new one")
	add(w.ScanLength > 0, "scan_length", w.ScanLength, "Maximum keys per scan")
	add(w.Lease > 0, "lease", w.Lease, "Time after which another client may take over a lock")
	return all
}

// Arrivals returns the topic for nines list arrivals.
func Arrivals() Topic {
	t := Topic{Name: "arrivals", Note: "Use at most one rate profile. Without one, the rate is always load.rate. The warm-up uses the initial rate. " +
		"With a profile, poisson arrivals are an inhomogeneous Poisson process, and with constant arrivals the nth operation is scheduled when n are expected."}
	for _, k := range scenario.Spacings() {
		example := "load: {arrivals: " + k.Name + ", rate: 500}"
		if k.Name == string(scenario.Closed) {
			example = "load: {arrivals: closed, sessions: 64}"
		}
		t.add("Arrival processes", Item{Name: k.Name, Description: k.Does, Example: example})
	}
	for _, k := range scenario.Shapes() {
		t.add("Rate profiles", Item{Name: k.Name, Description: k.Does, Example: "load: {" + k.Example + "}"})
	}
	return t
}

// Policies returns the topic for nines list policies.
func Policies() Topic {
	t := Topic{Name: "policies", Note: "Set load.policy to a policy and any modifiers in the order shown, " +
		"such as `two-choices + retry(tries=5, budget=20%) + hedge(after=p99)`."}
	for _, k := range balance.Kinds() {
		item := Item{Name: k.Name, Description: k.Does, Example: fmt.Sprintf("load: {policy: %q}", k.Usage)}
		if !strings.HasPrefix(k.Usage, "+") {
			t.add("Load-balancing policies", item)
			continue
		}
		item.Example = fmt.Sprintf("load: {policy: %q}", "round-robin "+k.Usage)
		item.Facts = []Fact{{"Defaults", "`" + k.Name + "(" + strings.Join(k.Settings, ", ") + ")`"}}
		t.add("Policy modifiers", item)
	}
	return t
}
