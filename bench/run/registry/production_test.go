package registry_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/bench/run/registry"
	"nines/bench/run/setup"
	"nines/internal/tree"
	"nines/results"
	"nines/testbed/support/golden"
)

// A production holds the args, env and config of another cluster, from testdata/production. Whatever
// belongs to that cluster has "prod" or the port of productionAddress in its value.
type production struct {
	Nodes      int                     // the fewest that show whether nodes contact the other cluster
	Kept       []string                // text that the nodes must get
	Durability results.DurabilityLevel // "" if the options leave it as it is
	Processes  map[string]host.Override

	resolved registry.Resolved
	settings map[string]string
}

const productionAddress = "127.0.0.1:19999"

func readProduction(t *testing.T, sys *registry.System) (p production) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "production", strings.TrimSuffix(sys.Name, "-sharded")+".yaml"))
	if err != nil {
		t.Fatal(err)
	}
	root, err := tree.Parse(sys.Name, text)
	if err != nil {
		t.Fatal(err)
	}
	if err := root.Decode(&p); err != nil {
		t.Fatal(err)
	}
	if p.resolved, err = sys.Resolve(nil, p.Processes); err != nil {
		t.Fatal(err)
	}
	p.settings = sys.Effective(p.resolved.Settings)
	return p
}

func (p *production) world() host.World {
	w := host.World{Keys: "test/", Overrides: p.resolved.Overrides}
	w.Timing.Heartbeat, w.Timing.Election = 100*time.Millisecond, time.Second
	for i := range p.Nodes {
		w.Nodes = append(w.Nodes, fmt.Sprint("n", i+1))
	}
	return w
}

// wantNothingOfProduction checks the text that a server gets.
func wantNothingOfProduction(t *testing.T, text string) {
	t.Helper()
	if found := regexp.MustCompile(`.*(prod|19999).*`).FindAllString(text, -1); found != nil {
		t.Errorf("the server gets %q", found)
	}
}

func TestProductionOptionsAreRemoved(t *testing.T) {
	messages := golden.Open(t)
	for _, sys := range registry.Servers() {
		t.Run(sys.Name, func(t *testing.T) {
			p := readProduction(t, &sys)
			for _, process := range slices.Sorted(maps.Keys(p.resolved.Overrides)) {
				o := p.resolved.Overrides[process]
				got := host.Process{}.With(o)
				wantNothingOfProduction(t, strings.Join(slices.Concat(got.Argv, got.Env), "\n")+"\n"+o.Config)
			}
			messages.Check(t, sys.Name, strings.Join(p.resolved.Ignored, " "))
			prepared, err := sys.Prepare(p.settings)
			if err != nil {
				t.Fatal(err)
			}
			want := prepared.Guarantees.Survives
			if p.Durability != "" {
				want = p.Durability
			}
			if got := sys.Guarantees(&prepared, p.resolved).Survives; got != want {
				t.Errorf("durability %s, want %s", got, want)
			}
		})
	}
}

func TestOptionsOfSystemFilesWeakenGuarantees(t *testing.T) {
	for _, c := range []struct {
		system, args string
		durability   results.DurabilityLevel // "" if unchanged
		linearizable bool
	}{
		{"galera", "--innodb-flush-log-at-trx-commit=1 --wsrep-sync-wait=7", "", true},
		{"galera", "--innodb-flush-log-at-trx-commit=0 --innodb-flush-log-at-trx-commit=1", "", false},
		{"galera", "--maximum-innodb-flush-log-at-trx-commit=0", "", false},
		{"galera", "--innodb-flush-log-at-trx-commit 2", results.DurableOnCrash, false},
		{"galera", "--loose-innodb-flush-log-at-trx=0", results.DurableUntilRestart, false},
		{"galera", "--skip-innodb-doublewrite", results.DurableOnCrash, false},
		{"galera", "--wsrep-sync-wait=1 --wsrep-dirty-reads", "", false},
		{"galera", "--wsrep-sync-wait=1 --wsrep-provider-options=pc.ignore_sb=TRUE", results.DurableNever, false},
		{"mysql", "--group-replication-consistency=BEFORE_AND_AFTER", "", true},
		{"mysql", "--group-replication-consistency=before", "", true},
		{"mysql", "--sync-binlog=0", results.DurableOnCrash, false},
		{"mysql", "--innodb-doublewrite=OFF", results.DurableOnCrash, false},
		{"mongodb", "--storageEngine wiredTiger", "", false},
		{"mongodb", "--storageEngine=inMemory", results.DurableUntilRestart, false},
		{"mongodb", "--nojournal", results.DurableUntilRestart, false},
		{"mongodb", "--wiredTigerEngineConfigString log=(enabled=false)", results.DurableUntilRestart, false},
		{"rabbitmq", "-ra wal_sync_method datasync", "", false},
		{"rabbitmq", "-ra wal_write_strategy sync_after_notify", results.DurableOnCrash, false},
	} {
		sys, err := registry.Lookup(c.system)
		if err != nil {
			t.Fatal(err)
		}
		resolved, err := sys.Resolve(nil, map[string]host.Override{sys.Processes()[0]: {Args: strings.Fields(c.args)}})
		if err != nil {
			t.Fatal(err)
		}
		prepared, err := sys.Prepare(sys.Effective(resolved.Settings))
		if err != nil {
			t.Fatal(err)
		}
		if c.durability == "" {
			c.durability = prepared.Guarantees.Survives
		}
		if g := sys.Guarantees(&prepared, resolved); g.Survives != c.durability || g.Linearizable() != c.linearizable || resolved.Ignored != nil {
			t.Errorf("%s %s: durability %s, reads %s, ignored %v", c.system, c.args, g.Survives, g.Reads, resolved.Ignored)
		}
	}
}

func TestEveryServerIsNamedInSetup(t *testing.T) {
	for _, sys := range registry.Servers() {
		if !slices.Contains(setup.ServerNames(), sys.Name) {
			t.Errorf("add %s to setup.ServerNames", sys.Name)
		}
	}
}
