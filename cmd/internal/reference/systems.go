package reference

import (
	"slices"
	"strings"

	"nines/bench/scenario"
	"nines/cmd/internal/list/listing"
)

func systemsPage() string {
	p := newPage("Systems")
	p.paragraph("Select systems with `--systems` or in a scenario. Settings go next to the name, or on the command line as " +
		"`--set 'systems[0].prevote=false'`. `nines doctor` shows which real servers are installed.")
	p.code("yaml", "systems:\n  - etcdraft\n  - {system: etcdraft, label: no-prevote, prevote: false}")
	p.paragraph("See also which system supports which [faults](faults.md#supported-faults) and [workloads](workloads.md#supported-workloads).")
	p.hosts()
	topic := listing.Systems()
	described := p.commonSettings(topic)
	for _, g := range topic.Groups {
		p.heading(2, g.Title)
		if g.Title != listing.ControlsTitle {
			for i := range g.Items {
				p.system(&g.Items[i], described)
			}
			continue
		}
		p.paragraph("These systems have planted bugs. `nines run controls` runs [most of them](../protocols.md#guarantees) on the `sim` host, " +
			"and verifies that the consistency checkers catch their bugs. " +
			"With the setting `planted: false`, the correct implementation runs with the same fault schedule and seed.")
		for i, item := range g.Items {
			g.Items[i] = listing.Item{Name: item.Name, Description: item.Description}
		}
		p.items(g.Items)
	}
	return p.String()
}

// commonSettings describes the settings that at least half of the real servers have, and returns them with its heading.
func (p *page) commonSettings(systems listing.Topic) map[listing.Setting]string {
	const heading = "Most servers"
	servers := systems.Groups[slices.IndexFunc(systems.Groups, func(g listing.Group) bool { return g.Title == listing.ServersTitle })].Items
	count, described := map[listing.Setting]int{}, map[listing.Setting]string{}
	var common []listing.Setting
	for _, server := range servers {
		for _, s := range server.Settings {
			if count[s]++; count[s] == len(servers)/2 {
				described[s], common = heading, append(common, s)
			}
		}
	}
	slices.SortFunc(common, func(a, b listing.Setting) int { return strings.Compare(a.Name, b.Name) })
	p.heading(2, heading)
	p.paragraph("Each server names those of these settings that it has.")
	p.settings(common)
	return described
}

func (p *page) system(s *listing.Item, described map[listing.Setting]string) {
	if s.Name != scenario.URLSystem {
		s.Example = "" // it only sets a default, like the example at the top of the page
	}
	p.item(s)
	own, references := omitRepeated(described, s.Name, s.Settings, func(s listing.Setting) string { return s.Name })
	p.settings(own)
	for _, r := range references {
		p.paragraph("Settings " + r + ".")
	}
}

func (p *page) settings(all []listing.Setting) {
	var rows [][]string
	for _, s := range all {
		rows = append(rows, []string{code(s.Name), code(s.Default), s.Description + "."})
	}
	p.table([]string{"Setting", "Default", "Description"}, rows)
}
