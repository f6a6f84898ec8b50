package assembly

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"nines/adapters"
	"nines/adapters/link"
	"nines/bench"
	"nines/bench/balance"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/internal/base/maintenance"
	"nines/workloads"
)

// Catalog returns the systems, hosts, workloads and other names that a scenario can use, with their
// validation functions. The extra systems are added to the built-in ones; see [SpecifyWith]. It does
// not check thresholds; the catalog of package preflight does.
func Catalog(extra ...adapters.System) scenario.Catalog {
	cat := scenario.Catalog{
		Distributions: workloads.Distributions(),
		Links:         link.ProfileNames(),
		File:          fileEntry,
		Policy: func(policy string, nodes int) error {
			p, err := balance.Parse(policy)
			if err != nil {
				return err
			}
			_, err = p.Balance(balance.Config{Nodes: NodeNames(nodes), Leads: func() int { return 0 }})
			return err
		},
	}
	for _, h := range Hosts() {
		cat.Hosts = append(cat.Hosts, scenario.HostEntry{
			Name: h.Name, Caps: h.Caps, Refuses: h.Refuses, Lacks: h.Lacks,
			Systems: h.Systems, RealTime: !h.Virtual, Shared: h.Shared, Listed: h.Listed,
		})
	}
	cat.Systems = slices.Concat(builtinEntries(), systemEntries(extra))
	for _, w := range workloads.Catalog() {
		cat.Workloads = append(cat.Workloads, scenario.WorkloadEntry{
			Name: w.Name, Keys: w.Keys, Reads: w.Reads, CAS: w.CAS, Distribution: string(w.Distribution), Txns: w.Txns(),
			Accounts: w.Accounts, Initial: w.Initial, Span: w.Span, Micros: w.Micros, MaxWrites: w.MaxWrites,
			ScanLength: w.ScanLength, Lease: w.Lease, Messages: w.Object == bench.Messages,
			Check: func(w scenario.Workload) error { return workloads.Check(w.Name, workloadConfig(&w)) },
		})
	}
	return cat
}

// builtinEntries describes the built-in systems once, because that prepares each of them.
var builtinEntries = sync.OnceValue(func() []scenario.SystemEntry {
	return systemEntries(slices.Concat(adapters.Systems(), adapters.Servers(), adapters.ClientsOnly(), adapters.Broken()))
})

// systemEntries describes the systems, each real server with its default host.
func systemEntries(systems []adapters.System) (entries []scenario.SystemEntry) {
	for _, s := range systems {
		e := systemEntry(s)
		if s.Program != nil {
			e.Host = HostOf(builtinHosts()[0].Name, s.Name).Name
		}
		entries = append(entries, e)
	}
	return entries
}

func systemEntry(s adapters.System) scenario.SystemEntry {
	e := scenario.SystemEntry{Name: s.Name, Aliases: s.Aliases, Nodes: s.Nodes, Caps: s.Caps, Points: s.Points, Check: s.Check, Latest: s.Latest}
	e.Resizable = s.Resizable
	e.Notices = func(settings map[string]string) time.Duration {
		p, err := s.Prepare(s.Effective(settings))
		if err != nil { // the entry's Check function reports invalid settings
			return 0
		}
		return p.Notices
	}
	e.CheckFault = func(settings map[string]string, nodes int, f chaos.Fault) error {
		if s.FileText() != nil && s.Caps.Lacks(f.Needs())&chaos.CanMember != 0 {
			return maintenance.ErrNotInFile
		}
		p, err := s.Prepare(s.Effective(settings))
		if err != nil || p.Shards == nil { // the entry's Check function reports invalid settings
			return chaos.Check(f, nodes)
		}
		return chaos.CheckSharded(f, NodeNames(nodes), p.Shards(NodeNames(nodes)))
	}
	e.Describe = func(name string) string { return describeSetting(&s, name) }
	e.Runs, e.Processes, e.ProbeRate = hasSelector, s.Processes(), s.ProbeRate()
	e.Implies = func(settings map[string]string, overrides map[string]scenario.Override) (map[string]string, error) {
		r, err := resolve(&s, settings, overrides)
		return r.Settings, err
	}
	e.CheckUpgrade = func(y scenario.System, nodes int) error {
		_, err := UpgradeOf(&s, y, nodes)
		return err
	}
	e.Broker = s.IsBroker()
	e.OnlyMessages = e.Broker && OnlyMessages(&s, s.Effective(nil))
	e.Apart = func(settings map[string]string) error { return checkAgentsCanDrive(&s, settings) }
	if s.FileText() != nil {
		e.Workload = func(settings map[string]string, w scenario.Workload) error {
			all := workloads.Catalog()
			i := slices.IndexFunc(all, func(e workloads.Entry) bool { return e.Name == w.Name }) // the scenario parser has validated the workload name
			return CheckOperations(&s, settings, &all[i], w.CAS)
		}
	}
	if p, err := s.Prepare(s.Effective(nil)); err == nil { // the entry's Check function reports invalid settings
		e.Txns, e.Partitioned = p.Guarantees.Txns != "", p.Guarantees.Partitioned
	}
	for _, set := range s.Settings {
		e.Settings = append(e.Settings, set.Name)
	}
	return e
}

// describeSetting returns the description of a system's setting, with its default.
func describeSetting(s *adapters.System, name string) string {
	for _, set := range s.Settings {
		switch {
		case set.Name != name:
		case set.Default == "":
			return set.About + "."
		default:
			return set.About + ". Default: `" + set.Default + "`."
		}
	}
	return ""
}

// workloadConfig converts the workload section of a scenario to a [workloads.Config].
func workloadConfig(w *scenario.Workload) workloads.Config {
	return workloads.Config{
		Keys: w.Keys, Distribution: workloads.Distribution(w.Distribution), Theta: w.Theta, HotKeys: w.HotKeys, HotOps: w.HotOps,
		ValueSize: uint32(w.ValueSize), Users: uint32(w.Users), Reads: &w.Reads, CAS: w.CAS,
		Accounts: w.Accounts, Initial: w.Initial, Span: w.Span, Micros: w.Micros, MaxWrites: w.MaxWrites,
		ScanLength: w.ScanLength, Lease: w.Lease,
	}
}

// NodeNames returns the names n1, n2 and so on for n nodes.
func NodeNames(n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprintf("n%d", i+1)
	}
	return names
}
