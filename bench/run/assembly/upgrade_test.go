package assembly_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/bench/run/assembly"
	"nines/bench/scenario"
	"nines/results"
	"nines/testbed/support/golden"
)

const upgradeFault = "restart(rolling, graceful, upgrade)"

func parseUpgrade(system, fault string) (*scenario.Scenario, error) {
	text := fmt.Sprintf("systems: [{%s}]\nfaults: [{at: 1s, for: 5s, fault: %q}]", system, fault)
	return scenario.Parse(filepath.Join("dir", "s.yaml"), []byte(text), assembly.CatalogOfAnyMachine())
}

// specifyUpgrade returns the trial of a system, as its process reads it from the recorded scenario.
func specifyUpgrade(t *testing.T, system string) *assembly.Spec {
	t.Helper()
	s, err := parseUpgrade(system, upgradeFault)
	if err != nil {
		t.Fatal(err)
	}
	text, err := s.YAML()
	if err != nil {
		t.Fatal(err)
	}
	if s, err = scenario.Recall("recorded", text, assembly.Catalog()); err != nil {
		t.Fatal(err)
	}
	x, err := assembly.Specify(assembly.List(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	return x
}

func TestUpgradeRefused(t *testing.T) {
	t.Parallel()
	g := golden.Open(t)
	for _, system := range []string{
		`system: etcd`,
		`system: raft`,
		`system: raft, upgrade-to: ./new`,
		`system: etcd, upgrade-to: latest`,
		`system: etcd, upgrade-to: [v3.6.7]`,
		`system: etcd, upgrade-to: {}`,
		`system: etcd, version: v3.6.7, upgrade-to: v3.6.7`,
		`system: etcd, args: [--pre-vote=false], upgrade-to: {args: [--pre-vote=false]}`,
		`system: etcd, upgrade-to: {version: v3.6.7, binary: ./new}`,
		`system: etcd, upgrade-to: {nodes: 5}`,
		`system: etcd, upgrade-to: {reads: serializable}`,
		`system: etcd, upgrade-to: {route: hosts}`,
		`system: etcd, upgrade-to: {endpoints: "a:1,b:1,c:1"}`,
		`system: etcd, endpoints: "a:1,b:1,c:1", upgrade-to: {binary: ./new}`,
		`system: etcd, args: [--election-timeout=1000], upgrade-to: {election: 2s}`,
		`system: redis, upgrade-to: v8.0.0`,
		`system: redis, upgrade-to: {config: "port 1"}`,
		`system: patroni, upgrade-to: {config: {scope: other}}`,
		`system: patroni, upgrade-to: {ttl: 60s}`,
		`system: patroni, upgrade-to: {config: {failsafe_mode: true}}`,
		`system: patroni, upgrade-to: {config: {postgresql: "max_connections = 200"}}`,
		`system: mongodb, upgrade-to: {election_timeout_ms: 5000}`,
		`system: mongodb, upgrade-to: {write_concern: 1}`,
	} {
		_, err := parseUpgrade(system, upgradeFault)
		if err == nil {
			t.Errorf("{%s} was accepted", system)
			continue
		}
		g.Check(t, system, filepath.ToSlash(err.Error()))
	}
}

func TestUpgradeAppliesOnTop(t *testing.T) {
	t.Parallel()
	path, _ := filepath.Abs(filepath.Join("dir", "new"))
	x := specifyUpgrade(t, `system: etcd, version: v3.6.7, upgrade-to: ./new`)
	if to := x.Upgrade; to.Settings["binary"] != path || to.Settings["version"] != "" || to.Reconfigured {
		t.Errorf("upgrade %+v, want only the binary %s", to, path)
	}

	x = specifyUpgrade(t, `system: etcd, args: [--a=1, --b=1], upgrade-to: {args: [--b=2, --c=2]}`)
	if got := x.Upgrade.Custom.Overrides["etcd"].Args; !slices.Equal(got, []string{"--a=1", "--b=2", "--c=2"}) || !x.Upgrade.Reconfigured {
		t.Errorf("args %q", got)
	}

	for _, c := range []struct{ system, process, want string }{
		{`system: redis, config: {hz: 10}, upgrade-to: {config: "hz 20"}`, "redis", "hz10hz20"},
		{`system: nats, config: "jetstream {max_mem: 1}", upgrade-to: {config: "jetstream {max_file: 2}"}`, "nats", `"max_file":2,"max_mem":1`},
		{`system: patroni, upgrade-to: {config: {postgresql: "work_mem = 8MB"}}`, "patroni", `}}}},"postgresql":{"parameters":{"work_mem":"8MB"}}`},
	} {
		config := specifyUpgrade(t, c.system).Upgrade.Custom.Overrides[c.process].Config
		if !strings.Contains(strings.Join(strings.Fields(config), ""), c.want) {
			t.Errorf("{%s}: config %s, want %s in it", c.system, config, c.want)
		}
	}
}

func TestUpgradeHasTheWeakerGuarantees(t *testing.T) {
	t.Parallel()
	for _, system := range []string{
		`system: redis, append-only: always, upgrade-to: {config: "appendfsync no"}`,
		`system: redis, append-only: os, upgrade-to: {append-only: always}`,
		`system: zookeeper, upgrade-to: {config: "forceSync=no"}`,
	} {
		if got := specifyUpgrade(t, system).Facts().Guarantees.Survives; got != results.DurableOnCrash {
			t.Errorf("{%s}: durability %s, want %s", system, got, results.DurableOnCrash)
		}
	}
	if g := specifyUpgrade(t, `system: galera, wsrep_sync_wait: 1, upgrade-to: {wsrep_sync_wait: 0}`).Facts().Guarantees; g.Linearizable() {
		t.Errorf("reads are %s, although they may be stale after the upgrade", g.Reads)
	}
}

func TestUpgradeWithoutFault(t *testing.T) {
	t.Parallel()
	for fault, want := range map[string]int{"crash(leader)": 1, "restart(rolling)": 1, "stop(leader)": 0, "restart(rolling, upgrade)": 0} {
		s, err := parseUpgrade(`system: etcd, upgrade-to: v3.6.7`, fault)
		if err != nil {
			t.Fatal(err)
		}
		if got := assembly.Warnings(s); len(got) != want {
			t.Errorf("%s: warnings %q, want %d", fault, got, want)
		}
	}
}
