package reference

import (
	"slices"
	"strings"

	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/chaos"
	"nines/cmd/internal/list/listing"
	"nines/workloads"
)

// hosts writes which systems run on which host.
func (p *page) hosts() {
	p.heading(2, "Hosts")
	p.paragraph("The host is where the nodes run. `inproc` runs them as goroutines in nines, `sandbox` as processes in Linux namespaces on " +
		"this machine, `ssh` on other machines, and `kubernetes` in pods. `endpoints` connects to an existing cluster.")
	var rows [][]string
	for _, h := range listing.Hosts() {
		var names []string
		for _, s := range slices.Concat(registry.Systems(), servers(), []registry.System{registry.URL()}) {
			if listing.RunsOn(&s, &h) {
				names = append(names, link(s.Name, s.Name))
			}
		}
		rows = append(rows, []string{code(h.Name), strings.Join(names, ", ")})
	}
	p.table([]string{"Host", "Systems"}, rows)
}

func servers() []registry.System { return slices.Concat(registry.Servers(), registry.ClientsOnly()) }

func (p *page) supportedFaults() {
	hosts := listing.Hosts()
	p.heading(2, "Supported faults")
	p.paragraph("A fault must be supported by both the [system](systems.md) and its [host](systems.md#hosts). Otherwise it is reported as `n/a` and nothing is injected.")
	kindName := func(k chaos.Kind) string { return k.Name }
	for _, systems := range [][]registry.System{registry.Systems(), append(servers(), registry.URL())} {
		matrix(p, "Faults", chaos.Kinds(), kindName, systems, systemName, func(k chaos.Kind, s registry.System) bool {
			return listing.SupportsFault(&s, &k, hosts...)
		})
	}
	matrix(p, "Faults", chaos.Kinds(), kindName, hosts, func(h assembly.Host) string { return h.Name }, func(k chaos.Kind, h assembly.Host) bool {
		return h.Offers(&k)
	})
	p.paragraph("Some faults have further requirements. For real servers, `kill`, `restart`, `crash-loop` and the disk faults need FUSE. " +
		"On Kubernetes, network and disk faults need Chaos Mesh or the setting `privileged: true`, and faults that replace pods need a `volume`. " +
		"The pods behind `endpoints` can be deleted and evicted, but `drain` and `rollout` are skipped there. " +
		"See [SSH](../hosts.md#the-ssh-host) and [Kubernetes](../kubernetes.md).")
}

func (p *page) supportedWorkloads() {
	p.heading(2, "Supported workloads")
	for _, systems := range [][]registry.System{registry.Systems(), servers()} {
		matrix(p, "Workloads", workloads.Catalog(), func(w workloads.Entry) string { return w.Name }, systems, systemName,
			func(w workloads.Entry, s registry.System) bool { return listing.SupportsWorkload(&s, &w) })
	}
}

func systemName(s registry.System) string { return s.Name }

// matrix writes a table of yes and no. Rows with the same cells are merged, and so are such columns.
func matrix[R, C any](p *page, title string, rows []R, rowName func(R) string, columns []C, columnName func(C) string, yes func(R, C) bool) {
	transposed := [][]string{{title}}
	for _, r := range rows {
		transposed[0] = append(transposed[0], code(rowName(r)))
	}
	for _, c := range columns {
		column := []string{columnName(c)}
		for _, r := range rows {
			column = append(column, map[bool]string{true: "yes", false: "no"}[yes(r, c)])
		}
		transposed = mergeRow(transposed, column)
	}
	var table [][]string
	for i := range transposed[0] {
		var row []string
		for _, column := range transposed {
			row = append(row, column[i])
		}
		table = mergeRow(table, row)
	}
	p.table(table[0], table[1:])
}

// mergeRow appends a row, or adds its first cell to that of a row whose other cells are the same.
func mergeRow(table [][]string, row []string) [][]string {
	i := slices.IndexFunc(table, func(other []string) bool { return slices.Equal(other[1:], row[1:]) })
	if i < 0 {
		return append(table, row)
	}
	table[i][0] += ", " + row[0]
	return table
}
