package scenario

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"nines/chaos"
	"nines/testbed/support/golden"
)

// txnCatalog has systems with and without transactions.
func txnCatalog() Catalog {
	const caps = chaos.CanKill | chaos.CanLink | chaos.CanPoint | chaos.CanAppend
	cat := fakeCatalog()
	cat.Hosts[0].Caps |= chaos.CanPoint | chaos.CanAppend
	for _, y := range []SystemEntry{
		{Name: "2pc", Settings: []string{"presume"}}, {Name: "3pc"}, {Name: "paxoscommit", Settings: []string{"f"}},
		{Name: "2pc-raft", Settings: []string{"parallel"}},
		{Name: "percolator", Settings: []string{"reads"}},
		{Name: "calvin"},
	} {
		y.Caps, y.Points, y.Txns, y.Partitioned = caps, []string{"prepared", "voted", "decided"}, true, true
		cat.Systems = append(cat.Systems, y)
	}
	cat.Distributions = append(cat.Distributions, "hotspot")
	cat.Workloads = append(cat.Workloads,
		WorkloadEntry{Name: "ycsb-e", Keys: 1000, Reads: 0.95, Txns: true, ScanLength: 100},
		WorkloadEntry{Name: "lock", Keys: 10, Reads: 0.2, Lease: 500 * time.Millisecond})
	cat.Systems = append(cat.Systems,
		SystemEntry{Name: "paxos", Caps: caps, Txns: true, Settings: []string{"quorums", "reads"}},
		SystemEntry{Name: "omnipaxos", Caps: caps, Txns: true, Settings: []string{"reads"}},
		SystemEntry{Name: "raft", Caps: caps, Txns: true, Settings: []string{"prevote", "checkquorum", "election", "reads"}})
	return cat
}

// A transactional workload has its own settings and defaults, which survive a round trip.
func TestTransactions(t *testing.T) {
	for text, want := range map[string]Workload{
		"{name: bank}": {
			Name: "bank", Keys: 10, Distribution: "uniform", Theta: 0.99, ValueSize: 100, Users: 100, Reads: 0.2, Preload: true,
			Accounts: 10, Initial: 1000, Span: 2,
		},
		"{name: bank, accounts: 7, initial: 5, span: 3, distribution: zipfian, reads: 50%}": {
			Name: "bank", Keys: 7, Distribution: "zipfian", Theta: 0.99, ValueSize: 100, Users: 100, Reads: 0.5, Preload: true,
			Accounts: 7, Initial: 5, Span: 3,
		},
		"{name: append}": {
			Name: "append", Keys: 10, Distribution: "scrambled-zipfian", Theta: 0.99, ValueSize: 100, Users: 100, Reads: 0.5, Preload: true,
			Span: 8, Micros: 8, MaxWrites: 32,
		},
		"{name: append, keys: 3, micros: 4, span: 2, max_writes_per_key: 5, preload: off}": {
			Name: "append", Keys: 3, Distribution: "scrambled-zipfian", Theta: 0.99, ValueSize: 100, Users: 100, Reads: 0.5,
			Span: 2, Micros: 4, MaxWrites: 5,
		},
		"{name: lock, lease: 2s, keys: 3}": {
			Name: "lock", Keys: 3, Distribution: "scrambled-zipfian", Theta: 0.99, ValueSize: 100, Users: 100, Reads: 0.2, Preload: true,
			Lease: 2 * time.Second,
		},
		"{name: lock, distribution: hotspot, hot_ops: 90%}": {
			Name: "lock", Keys: 10, Distribution: "hotspot", Theta: 0.99, ValueSize: 100, Users: 100, Reads: 0.2, Preload: true,
			Lease: 500 * time.Millisecond, HotKeys: 0.2, HotOps: 0.9,
		},
	} {
		s, err := Parse("f.yaml", []byte("systems: [2pc, paxos]\nworkload: "+text), txnCatalog())
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if s.Workload != want {
			t.Errorf("%s: got\n%+v, want\n%+v", text, s.Workload, want)
		}
		yaml, err := s.YAML()
		if err != nil {
			t.Fatal(err)
		}
		again, err := Parse("f.yaml", yaml, txnCatalog())
		if err != nil || again.Workload != want {
			t.Errorf("%s: %v\n%s", text, err, yaml)
		}
	}
}

func TestTransactionErrors(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		systems  string
		workload string
		refused  bool
	}{
		{"2pc", "{name: bank, micros: 3}", true},
		{"etcdraft", "{name: ycsb-a, accounts: 3}", true},
		{"2pc", "{name: append, initial: 3}", true},
		{"2pc", "{name: bank, keys: 20}", true},
		{"2pc", "{name: bank, accounts: 0}", true},
		{"2pc", "{name: bank, preload: off}", true},
		{"paxos", "{name: bank, span: 11}", true},
		{"2pc", "{name: bank, span: 4}", true},
		{"paxos", "{name: bank, span: 4}", false},
		{"[2pc, etcdraft]", "{name: bank}", true},
		{"etcdraft", "{name: append}", true},
		{"[etcdraft, 2pc]", "{name: ycsb-a}", false},
		{"paxos", "{name: ycsb-e, scan_length: 5}", false},
		{"[paxos, 2pc]", "{name: ycsb-e}", true},
		{"etcdraft", "{name: ycsb-a, scan_length: 5}", true},
		{"etcdraft", "{name: ycsb-a, lease: 5s}", true},
		{"etcdraft", "{name: lock, lease: 5}", true},
	} {
		_, err := Parse("f.yaml", []byte(fmt.Sprintf("systems: %s\nworkload: %s\n", c.systems, c.workload)), txnCatalog())
		golden.ErrorIf(t, messages, c.workload+" on "+c.systems, err, c.refused)
	}
}

// The validity of a system's settings may depend on the number of nodes.
func TestSettingsOnNodes(t *testing.T) {
	messages := golden.Open(t)
	cat := txnCatalog()
	cat.Systems = append(cat.Systems, SystemEntry{Name: "quorums", Check: func(_ map[string]string, nodes int) error {
		if nodes != 5 {
			return fmt.Errorf("%d nodes", nodes)
		}
		return nil
	}})
	for text, refused := range map[string]bool{"nodes: 5": false, "nodes: 3": true, "nodes: 0": true} {
		_, err := Parse("f.yaml", []byte("systems: quorums\n"+text), cat)
		golden.ErrorIf(t, messages, text, err, refused)
		if strings.Contains(fmt.Sprint(err), "\n") {
			t.Errorf("%s: %v; want one error", text, err)
		}
	}
}

// On one node, a transaction has one participant. The default span is not an error there.
func TestSpanOfOneNode(t *testing.T) {
	s, err := Parse("f.yaml", []byte("systems: 2pc\nnodes: 1\nworkload: {name: bank}\n"), txnCatalog())
	if err != nil || s.Workload.Span != 2 {
		t.Errorf("%v", err)
	}
}

// In each matrix cell, defaults follow from that cell's workload.
func TestMatrixOfTransactions(t *testing.T) {
	s, err := Parse("f.yaml", []byte("systems: 2pc\nworkload: {name: bank}\nmatrix: {workload.span: [2, 3], workload.accounts: [5, 8]}\n"), txnCatalog())
	if err != nil {
		t.Fatal(err)
	}
	yaml, err := s.YAML()
	if err != nil {
		t.Fatal(err)
	}
	again, err := Parse("f.yaml", yaml, txnCatalog())
	if err != nil {
		t.Fatalf("%v\n%s", err, yaml)
	}
	var got []string
	for _, c := range again.Cells() {
		w := &c.Scenario.Workload
		got = append(got, fmt.Sprint(w.Span, w.Accounts, w.Keys))
	}
	if text := strings.Join(got, ", "); text != "2 5 5, 2 8 8, 3 5 5, 3 8 8" {
		t.Errorf("the cells are %s", text)
	}
}
