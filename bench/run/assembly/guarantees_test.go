package assembly

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"nines/bench/scenario"
	"nines/results"
	"nines/testbed/support/golden"
)

// Guarantees follow from settings, native options and declarations.
func TestGuarantees(t *testing.T) {
	const (
		never, running   = results.DurableNever, results.DurableUntilRestart
		crash, powerLoss = results.DurableOnCrash, results.DurableOnPowerLoss
	)
	for system, want := range map[string]struct {
		survives results.DurabilityLevel
		async    bool
	}{
		"etcd":                                      {powerLoss, false},
		"etcd, args: [--unsafe-no-fsync]":           {running, false},
		"etcd, args: [--unsafe-no-fsync=false]":     {powerLoss, false},
		"etcd, env: {ETCD_UNSAFE_NO_FSYNC: 'true'}": {running, false},
		"etcd, guarantees: {durability: none}":      {never, false},
		"nats":                                      {crash, false},
		"nats, config: 'jetstream { sync_interval: always }'": {powerLoss, false},
		"nats, endpoints: '127.0.0.1:1'":                      {never, false},
		"redis":                                               {running, true},
		"redis, append-only: always":                          {powerLoss, true},
		"redis, args: [--appendonly yes, --appendfsync no]":   {crash, true},
		"redis, append-only: always, args: [--maxmemory 1mb, --maxmemory-policy allkeys-lru]": {never, true},
		"redis, append-only: os, args: [--maxmemory 1mb, --maxmemory-policy volatile-lru]":    {crash, true},
		"redis, endpoints: '127.0.0.1:1', guarantees: {durability: crash}":                    {crash, false},
		"zookeeper, config: 'forceSync=no'":                                                   {crash, false},
		"zookeeper, args: [-Dzookeeper.forceSync=no]":                                         {crash, false},
		"patroni":                           {powerLoss, true},
		"patroni, replication: synchronous": {powerLoss, false},
		"patroni, replication: synchronous, args: {postgresql: [--synchronous_commit=local]}": {powerLoss, true},
		"patroni, replication: synchronous, config: {postgresql: {fsync: off}}":               {crash, false},
		"pg2pc, args: [-c, synchronous_commit=off]":                                           {running, false},
	} {
		text := "systems: [{system: " + system + "}]"
		if strings.Contains(system, "endpoints") {
			text += "\nhost: endpoints\nnodes: 1"
		}
		s, err := scenario.Parse("test.yaml", []byte(text), Catalog())
		if err != nil {
			t.Errorf("%s: %v", system, err)
			continue
		}
		x, err := Specify(Plan(s)[0])
		if err != nil {
			t.Fatal(err)
		}
		if g := x.Facts().Guarantees; g.Survives != want.survives || g.AsyncReplication != want.async || !strings.HasPrefix(g.Source, "https://") {
			t.Errorf("%s: %+v, want %+v", system, g, want)
		}
	}
}

func guaranteesOf(t *testing.T, system string) results.Guarantees {
	t.Helper()
	s, err := scenario.Parse("test.yaml", []byte("systems: [{system: "+system+"}]"), Catalog())
	if err != nil {
		t.Fatal(err)
	}
	x, err := Specify(Plan(s)[0])
	if err != nil {
		t.Fatal(err)
	}
	return x.Facts().Guarantees
}

func TestGuaranteesOfSystemsWithStaleReads(t *testing.T) {
	for system, want := range map[string]struct{ writes, committed bool }{
		"zookeeper":                             {true, true},
		"zookeeper, guarantees: {writes: none}": {false, true},
		"zookeeper, guarantees: {reads: none}":  {false, false},
		"etcd, reads: serializable":             {true, true},
		"nats":                                  {true, false},
		"redis":                                 {false, false},
		"patroni, replication: synchronous":     {false, false},
		"galera":                                {false, false},
		"mongodb":                               {true, false},
		"mongodb, read_concern: majority":       {true, true},
		"mongodb, write_concern: 1":             {false, false},
		"raft, reads: local, guarantees: {reads: committed, writes: linearizable}": {true, true},
	} {
		if g := guaranteesOf(t, system); g.LinearizableWrites != want.writes || g.CommittedReads != want.committed {
			t.Errorf("%s: %+v, want %+v", system, g, want)
		}
	}
}

func TestGaleraSurvivesPowerLoss(t *testing.T) {
	if got := guaranteesOf(t, "galera").Survives; got != results.DurableOnPowerLoss {
		t.Errorf("acknowledged writes survive %s", got)
	}
}

// The analysis takes a declared convergence as the demand that a node repairs a damaged file.
func TestOnlyScenariosDemandRepair(t *testing.T) {
	for system, want := range map[string]string{
		"etcd":     "",
		"mongodb":  "",
		"galera":   "",
		"rabbitmq": "none",
		"galera, guarantees: {convergence: eventual}": "eventual",
		"galera, guarantees: {convergence: none}":     "none",
	} {
		if got := guaranteesOf(t, system).Declared.Convergence; got != want {
			t.Errorf("%s: convergence %q, want %q", system, got, want)
		}
	}
}

func TestUnknownGuarantee(t *testing.T) {
	_, err := scenario.Parse("test.yaml", []byte("systems: [{system: etcd, guarantees: {durability: powerloss}}]"), Catalog())
	golden.Open(t).Error(t, "powerloss", err)
}

func TestKnownDefectScenariosAreValid(t *testing.T) {
	files, err := filepath.Glob("../../../docs/known-defects/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err == nil {
			_, err = scenario.Parse(file, text, CatalogOfAnyMachine())
		}
		if err != nil {
			t.Error(err)
		}
	}
}
