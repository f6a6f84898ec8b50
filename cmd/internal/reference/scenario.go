package reference

import (
	"strings"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/cmd/internal/list/listing"
)

func scenarioPage() (string, error) {
	fields, err := scenario.Fields(assembly.Catalog())
	if err != nil {
		return "", err
	}
	builtin, err := listing.Scenarios()
	if err != nil {
		return "", err
	}
	p := newPage("Scenario files")
	p.paragraph("A scenario is a YAML file that names the systems to test, the load and the faults. Only `systems` is required. " +
		"`nines init` prints a commented example, and `--set` overrides any field by its path.")
	p.code("yaml", "systems: [etcdraft, hashiraft]\nduration: 20s\nload: {rate: 500}\nfaults:\n  - {at: 5s, for: 4s, fault: kill(leader)}")
	p.heading(2, "Editor completion")
	p.paragraph("`nines schema` prints a JSON Schema of this format. Editors that use yaml-language-server, such as VS Code with the " +
		"YAML extension, find it through the first line that `nines init` writes.")
	p.code("sh", "nines init > my.yaml\nnines schema > nines.schema.json")
	p.heading(2, "Types")
	p.table([]string{"Type", "Values"}, [][]string{
		{"duration", "A number with a unit, such as `250ms`, `5s`, `1m30s` or `2 min`, or a multiple of the election timeout, such as `20T`, `0.5T` or `T/2`."},
		{"fraction", "A number from 0 to 1, or a percentage such as `95%`."},
		{"size", "Bytes, optionally with a unit. `KB`, `MB` and `GB` are powers of 1000, and `KiB`, `MiB` and `GiB` are powers of 1024."},
		{"bandwidth", "Bytes per second, or a number with a unit, such as `100MB/s` or `1Gbit/s`."},
		{"integer", "A whole number, such as `3`, `10_000`, `10k` or `1M`."},
		{"number per second", "A number, optionally with a unit, such as `100`, `100/s`, `2k ops/s` or `600/min`."},
		{"rate", "A number per second, or a percentage of the system's knee, such as `60% of knee`."},
		{"name", "Up to 100 letters, digits, dots, underscores and hyphens, starting with a letter or digit."},
		{"on or off", "`on`, `true` or `yes`; `off`, `false` or `no`."},
		{"fault", "See [Faults](faults.md)."},
		{"list", "A YAML sequence. A single item needs no brackets."},
	})
	p.paragraph("Top-level fields whose names start with `x-` are ignored, so they can hold YAML anchors. An empty field counts as not set.")
	p.fields(fields)
	for _, g := range builtin.Groups {
		p.heading(2, g.Title)
		p.items(g.Items)
	}
	p.paragraph("`nines list scenarios NAME` prints a scenario's YAML. Running times depend on the machine, most of all in virtual time.")
	return p.String(), nil
}

// fields documents the top-level scenario fields, and then writes a section for each mapping or list of
// mappings.
func (p *page) fields(all []scenario.Field) {
	head := []string{"Field", "Type", "Default", "Description"}
	children := map[string][][]string{}
	var top []scenario.Field
	for _, f := range all {
		if i := strings.IndexAny(f.Path, ".["); i >= 0 {
			children[f.Path[:i]] = append(children[f.Path[:i]], fieldRow(f))
		} else {
			top = append(top, f)
		}
	}
	var rows [][]string
	for _, f := range top {
		row := fieldRow(f)
		if children[f.Path] != nil {
			row[0] = link(row[0], f.Path)
		}
		rows = append(rows, row)
	}
	p.heading(2, "Fields")
	p.table(head, rows)
	for _, f := range top {
		if children[f.Path] != nil {
			p.heading(3, f.Path)
			p.table(head, children[f.Path])
		}
	}
}

func fieldRow(f scenario.Field) []string {
	if f.Required {
		f.Default = "required"
	}
	switch f.Path {
	case "systems[].system":
		f.Type = "a [system](systems.md)"
	case "workload.name":
		f.Type = "a [workload](workloads.md)"
	}
	return []string{code(f.Path), f.Type, f.Default, f.Description}
}
