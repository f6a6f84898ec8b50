package listing

import (
	"slices"

	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/workloads"
)

// Titles of groups of [Systems].
const (
	ServersTitle  = "Real servers"
	ControlsTitle = "Negative controls"
)

// Systems returns the topic for nines list systems.
func Systems(outside ...registry.System) Topic {
	t := Topic{Name: "systems", Note: "Negative controls have planted bugs that the checkers must catch (nines run controls, or nines explore). " +
		"nines doctor shows which servers are installed."}
	hosts := Hosts()
	for _, s := range outside {
		t.add("Systems that this binary adds", system(&s, hosts))
	}
	replaced := func(s registry.System) bool {
		return slices.ContainsFunc(outside, func(own registry.System) bool { return own.Name == s.Name })
	}
	for _, s := range slices.DeleteFunc(registry.Systems(), replaced) {
		t.add("In-process systems", system(&s, hosts))
	}
	for _, s := range registry.Servers() {
		t.add(ServersTitle, system(&s, hosts))
	}
	for _, s := range append(registry.ClientsOnly(), registry.URL()) {
		t.add("Only as existing clusters and services", system(&s, hosts))
	}
	for _, s := range slices.DeleteFunc(registry.Broken(), replaced) {
		t.add(ControlsTitle, system(&s, hosts))
	}
	return t
}

func system(s *registry.System, hosts []assembly.Host) Item {
	item := Item{Name: s.Name, Aliases: s.Aliases, Description: s.About, Facts: []Fact{
		list("Hosts", namesWhere(hosts, func(h *assembly.Host) (string, bool) { return h.Name, RunsOn(s, h) })),
		list("Faults", namesWhere(chaos.Kinds(), func(k *chaos.Kind) (string, bool) { return k.Name, SupportsFault(s, k, hosts...) })),
	}}
	if s.Name == scenario.URLSystem { // whatever the workload, every operation is the same request
		item.Example = "systems: ['http://localhost:8080/health']"
	} else {
		supported := func(w *workloads.Entry) (string, bool) { return w.Name, SupportsWorkload(s, w) }
		item.Facts = append(item.Facts, list("Workloads", namesWhere(workloads.Catalog(), supported)))
	}
	if len(s.Points) > 0 {
		item.Facts = append(item.Facts, list("Failpoints", s.Points))
	}
	if p := s.Processes(); p != nil {
		processes := list("Processes", p)
		processes.Value += " (for `args`, `env` and `config`)"
		item.Facts = append(item.Facts, processes, Fact{"Install", "`" + s.Install() + "`"})
	}
	for _, set := range s.Settings {
		item.Settings = append(item.Settings, Setting{set.Name, set.Default, set.About})
		if item.Example == "" && set.Default != "" {
			item.Example = "systems: [{system: " + s.Name + ", " + set.Name + ": " + set.Default + "}]"
		}
	}
	return item
}
