package setup

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"nines/adapters/link"
	"nines/adapters/replica"
	"nines/bench"
	"nines/bench/scenario"
	"nines/chaos"
	"nines/internal/humanize"
	"nines/workloads"
	"nines/workloads/balance"
)

// CommonCatalog returns the names that every scenario can use. It has no system and no host.
func CommonCatalog() scenario.Catalog {
	cat := scenario.Catalog{
		Distributions: workloads.Distributions(),
		Links:         link.ProfileNames(),
		Policy: func(policy string, nodes int) error {
			p, err := balance.Parse(policy)
			if err = cmp.Or(err, p.Check()); err != nil {
				return err
			}
			_, err = p.Balance(balance.Config{Nodes: NodeNames(nodes), Leads: func() int { return 0 }, Renew: func(*bench.Op) {}})
			return err
		},
		SharedPolicy: refuseStorm,
		PolicyTime:   PolicyTime,
	}
	for _, w := range workloads.Catalog() {
		cat.Workloads = append(cat.Workloads, scenario.WorkloadEntry{
			Name: w.Name, Keys: w.Keys, Reads: w.Reads, CAS: w.CAS, Distribution: string(w.Distribution), Txns: w.Txns(),
			Accounts: w.Accounts, Initial: w.Initial, Span: w.Span, Micros: w.Micros, MaxWrites: w.MaxWrites,
			ScanLength: w.ScanLength, Lease: w.Lease, Messages: w.Object == bench.Messages, Primitive: w.Primitive,
			Plain: slices.Equal(w.Kinds(0), []bench.Kind{bench.Read, bench.Write}),
			Check: func(w scenario.Workload) error { return workloads.Check(w.Name, workloadConfig(&w)) },
		})
	}
	return cat
}

// PolicyTime implements [scenario.Catalog].PolicyTime.
func PolicyTime(policy string) time.Duration {
	p, _ := balance.Parse(policy) // the catalog's Policy reports an error
	return p.Longest()
}

// refuseStorm returns an error if a valid policy could keep an existing cluster overloaded.
func refuseStorm(policy string) error {
	p, _ := balance.Parse(policy)
	if !p.Retry().CanStorm() {
		return nil
	}
	return errors.New("these retries could start a retry storm, which keeps an existing cluster down for its other users too: " +
		"want budget=10% or less, or a cluster that nines starts")
}

// Entry describes the system to the scenario parser. Its Check function reports invalid settings, which the
// other functions therefore ignore.
func (s System) Entry() scenario.SystemEntry {
	e := scenario.SystemEntry{
		Name: s.Name, Nodes: s.Nodes, Resizable: s.Resizable, Caps: s.Caps, Points: s.Points, Latest: s.Latest,
		Settings: s.settingNames(), Check: s.Check, Declaration: s.Declaration,
	}
	e.Notices = func(settings map[string]string) time.Duration {
		p, err := s.prepare(settings)
		if err != nil {
			return 0
		}
		return p.Notices
	}
	e.CheckTiming = func(settings map[string]string, t scenario.Timing) error {
		p, err := s.prepare(settings)
		if err != nil || p.FitsTiming == nil {
			return nil
		}
		return p.FitsTiming(replica.Timing(t))
	}
	e.CheckLease = func(settings map[string]string, t scenario.Timing, lease time.Duration) error {
		p, err := s.prepare(settings)
		if err != nil || p.FitsLease == nil {
			return nil
		}
		return p.FitsLease(replica.Timing(t), lease)
	}
	e.CheckFault = func(settings map[string]string, nodes int, f chaos.Fault) error {
		if err := s.refusal(chaos.KindsOf(f)...); err != nil {
			return err
		}
		p, err := s.prepare(settings)
		if err != nil || p.Shards == nil {
			return chaos.Check(f, nodes)
		}
		return chaos.CheckSharded(f, NodeNames(nodes), p.Shards(NodeNames(nodes)))
	}
	e.Describe = func(name string) string { return describeSetting(&s, name) }
	if s.Operations != nil {
		e.Workload = func(_ map[string]string, w scenario.Workload) error {
			return CheckOperations(s.Operations, false, WorkloadOf(w.Name), w.CAS)
		}
	}
	p, err := s.prepare(nil)
	if err != nil { // nines may have only a client for the system
		p, err = s.prepare(map[string]string{"endpoints": "127.0.0.1"})
	}
	if err == nil {
		e.Txns, e.Partitioned = p.Guarantees.Txns != "", p.Guarantees.Partitioned
	}
	return e
}

// describeSetting returns the description of a system's setting, with its default.
func describeSetting(s *System, name string) string {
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

// WorkloadOf returns a workload whose name the scenario parser has validated.
func WorkloadOf(name string) *workloads.Entry {
	all := workloads.Catalog()
	return &all[slices.IndexFunc(all, func(e workloads.Entry) bool { return e.Name == name })]
}

// CheckOperations returns an error if a client lacks an operation that a workload or the probes need. cas is the
// scenario's fraction of compare-and-swaps.
func CheckOperations(supported []bench.Kind, sharded bool, w *workloads.Entry, cas float64) error {
	missing := func(w *workloads.Entry, cas float64) (names []string) {
		for _, kind := range w.Kinds(cas) {
			if !slices.Contains(supported, kind) {
				names = append(names, kind.String())
			}
		}
		if slices.Contains(names, bench.Transact.String()) {
			return []string{"transactions"}
		}
		return names
	}
	lacks := missing(w, cas)
	if lacks == nil {
		return nil
	}
	var possible []string
	for _, other := range workloads.Catalog() {
		if missing(&other, 0) == nil {
			possible = append(possible, other.Name)
		}
	}
	err := fmt.Errorf("its client does not support %s, which the workload %s needs", humanize.All(lacks), w.Name)
	if sharded && w.Txns() {
		err = fmt.Errorf("its client does not support %s across shards, which the workload %s needs", humanize.All(lacks), w.Name)
	}
	switch {
	case slices.Contains(possible, w.Name):
		return fmt.Errorf("%w: set workload.cas to 0", err)
	case possible != nil:
		return fmt.Errorf("%w: want %s", err, humanize.Either(possible))
	}
	return err
}

// workloadConfig converts the workload section of a scenario to a [workloads.Config].
func workloadConfig(w *scenario.Workload) workloads.Config {
	return workloads.Config{
		Keys: w.Keys, Distribution: workloads.Distribution(w.Distribution), Theta: w.Theta, HotKeys: w.HotKeys, HotOps: w.HotOps,
		ValueSize: uint32(w.ValueSize), Users: uint32(w.Users), Reads: &w.Reads, CAS: w.CAS,
		Accounts: w.Accounts, Initial: w.Initial, Span: w.Span, Micros: w.Micros, MaxWrites: w.MaxWrites,
		ScanLength: w.ScanLength, Lease: w.Lease, Conflicts: w.Conflicts,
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
