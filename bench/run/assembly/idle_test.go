package assembly

import (
	"strings"
	"testing"
	"time"

	"nines/bench/scenario"
	"nines/testbed/support/golden"
)

func strictCatalog() scenario.Catalog {
	cat := CatalogOfAnyMachine()
	cat.Idle = IdleFields
	return cat
}

func fileWith(fields string) []byte {
	if !strings.Contains(fields, "systems:") {
		fields += ", systems: etcdraft"
	}
	return []byte("{" + fields + "}")
}

func TestSettingWithoutEffectIsRefused(t *testing.T) {
	t.Parallel()
	messages := golden.Open(t)
	for fields, field := range map[string]string{
		"load: {policy: 'random + retry(backoff=8s, cap=1s)'}":                                          "load.policy",
		"load: {policy: 'random + retry(backoff=0s, cap=5s)'}":                                          "load.policy",
		"load: {policy: 'random + retry(cancel=on)'}":                                                   "load.policy",
		"load: {policy: 'random + retry(tries=1)'}":                                                     "load.policy",
		"load: {policy: 'random + retry(tries=1, timeout=1s, backoff=2s)'}":                             "load.policy",
		"load: {policy: 'random + retry(timeout=1s) + hedge(after=1s)'}":                                "load.policy",
		"load: {policy: 'random + retry(timeout=2s)', abandon: 1s}":                                     "load.policy",
		"load: {policy: 'random + hedge(after=2s)', abandon: 1s}":                                       "load.policy",
		"load: {policy: random + hedge}, workload: {reads: 0}":                                          "load.policy",
		"load: {policy: random + hedge}, systems: single":                                               "load.policy",
		"load: {burst: {times: 20, every: 1m, for: 5s}}, duration: 10s":                                 "load.burst",
		"load: {rate: 100, ramp: {to: 100}}":                                                            "load.ramp",
		"probes: {rate: 0, once: on}":                                                                   "probes.once",
		"cpu: {per_request: 1ms}":                                                                       "cpu.per_request",
		"workload: {distribution: uniform, theta: 2}":                                                   "workload.theta",
		"workload: {distribution: uniform}, matrix: {workload.theta: [0.99, 2]}":                        "matrix.workload.theta",
		"systems: redis, timing: {election: 5s}":                                                        "timing.election",
		"systems: [{system: etcd, election: 2s}], timing: {election: 5s}":                               "timing.election",
		"systems: single, nodes: 5":                                                                     "nodes",
		"systems: [etcdraft, {system: paxos, nodes: [5]}]":                                              "systems[1].nodes",
		"systems: [{system: patroni, route: nodes, pool: 3}]":                                           "systems[0].pool",
		"systems: [{system: patroni, isolation: serializable}]":                                         "systems[0].isolation",
		"faults: [{at: 1s, for: 2s, every: 30s, fault: kill(leader)}]":                                  "faults[0].every",
		"faults: [{at: 1s, for: 2s, fault: 'restart(leader, 5s)'}]":                                     "faults[0].fault",
		"faults: [{at: 1s, for: 8s, fault: 'kill(n1), crash-loop(n2, 5s)'}]":                            "faults[0].fault",
		"faults: [{at: 1s, for: 2s, fault: 'strobe(leader, 1s, 5s)'}]":                                  "faults[0].fault",
		"systems: etcd, cpu: {limit: 0.1}, faults: [{at: 1s, for: 2s, fault: 'throttle(leader, 0.5)'}]": "faults[0].fault",
	} {
		_, err := scenario.Parse("my.yaml", fileWith(fields), strictCatalog())
		if err == nil || !strings.Contains(err.Error(), " "+field+": ") || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: %v, want one error about %s", fields, err, field)
		}
		messages.Error(t, fields, err)
		if _, err := scenario.Recall("manifest", fileWith(fields), strictCatalog()); err != nil {
			t.Errorf("%s: a stored run does not open: %v", fields, err)
		}
	}
}

func TestSettingWithSomeEffectIsAccepted(t *testing.T) {
	t.Parallel()
	for _, fields := range []string{
		"systems: [redis, etcd], timing: {election: 5s}",
		"systems: [{system: raft, election: 3s..4s}], timing: {heartbeat: 1s, election: 3s}",
		"systems: [etcd, etcdraft], transport: messages",
		"systems: redis, timing: {heartbeat: 100ms, election: 1s}", // as in the template
		"systems: [{system: patroni, isolation: serializable}], matrix: {workload.name: [ycsb-a, append]}",
		"workload: {theta: 2}, matrix: {workload.distribution: [uniform, zipfian]}",
		"workload: {name: lock, lease: 5m}",
		"load: {burst: {times: 1, every: 5s, for: 1s}}, matrix: {load.burst.times: [1, 4]}",
		"load: {policy: 'random + retry(tries=1, timeout=1s, cancel=on)'}",
		"load: {policy: 'random + retry(cap=1ms)'}",
		"faults: [{at: 1s, for: 2s, fault: 'restart(leader, 2s)'}]",
		"workload: {name: bank, value_size: 4KiB}, regression: {progress_timeout: 30s}",
	} {
		if _, err := scenario.Parse("my.yaml", fileWith(fields), strictCatalog()); err != nil {
			t.Errorf("%s: %v", fields, err)
		}
	}
}

// Overrides may select a part of a valid scenario, on which some of its fields have no effect.
func TestOverridesAreRefusedOnlyForTheirOwnValues(t *testing.T) {
	t.Parallel()
	redis := scenario.Set{Path: "systems", Value: "[redis]"}
	both := fileWith("systems: [redis, etcd], timing: {election: 5s}")
	s, err := scenario.Parse("my.yaml", both, strictCatalog(), redis)
	if err != nil || len(Warnings(s)) != 1 {
		t.Errorf("one system of a file: %v, want only a warning", err)
	}
	if _, err := scenario.Parse("my.yaml", both, strictCatalog(), redis, scenario.Set{Path: "timing.election", Value: "2s"}); err == nil {
		t.Error("an override without an effect is accepted")
	}
	if _, err := scenario.Parse("my.yaml", fileWith("systems: patroni, timing: {election: 5s}"), strictCatalog(), redis); err == nil {
		t.Error("an override excuses a field that never had an effect")
	}
}

func TestSystemFileMayUseOnlyTheHeartbeat(t *testing.T) {
	for process, idle := range map[string]int{"db": 1, "'db --beat {{.HeartbeatMS}}'": 0} {
		system := strings.Replace(registerStore, "[db]", "["+process+"]", 1)
		s, _, err := parseBeside(t, system, "{systems: [sub/db.yaml], timing: {heartbeat: 50ms}}")
		if err != nil {
			t.Fatal(err)
		}
		if got := IdleFields(s); len(got) != idle {
			t.Errorf("%s: the idle fields are %v, want %d", process, got, idle)
		}
	}
}

// Users copy built-in scenarios, and then every value is their own.
func TestBuiltinScenariosHaveNoIdleFields(t *testing.T) {
	t.Parallel()
	all, err := scenario.List()
	if err != nil {
		t.Fatal(err)
	}
	for _, info := range all {
		file, text, err := scenario.Open(info.Name)
		if err != nil {
			t.Fatal(err)
		}
		s, err := scenario.Recall(file, text, CatalogOfAnyMachine())
		if err != nil {
			t.Fatal(err)
		}
		if idle := IdleFields(s); idle != nil {
			t.Errorf("%s: %v", info.Name, idle)
		}
	}
}

func TestDefaultsFollowStatedSettings(t *testing.T) {
	t.Parallel()
	const s, ms = time.Second, time.Millisecond
	for fields, want := range map[string][]struct{ duration, abandon time.Duration }{
		"load: {policy: 'random + retry(timeout=3s)'}":                                            {{20 * s, 10 * s}},
		"load: {policy: 'random + retry(tries=5, backoff=8s)'}":                                   {{20 * s, 32*s + 100*ms}},
		"load: {policy: 'random + retry(tries=1, timeout=20s)', deadline: 1s}":                    {{20 * s, 21 * s}},
		"load: {policy: 'random + hedge(after=20s)'}":                                             {{20 * s, 20*s + 100*ms}},
		"matrix: {load.deadline: [20s, 1s, 30s]}":                                                 {{20 * s, 20 * s}, {20 * s, 10 * s}, {20 * s, 30 * s}},
		"load: {ramp: {to: 10, over: 5m}}":                                                        {{300 * s, 10 * s}},
		"load: {burst: {times: 4, every: 1m, for: 5s}}":                                           {{60 * s, 10 * s}},
		"load: {diurnal: {amplitude: 50%, period: 5s}}, matrix: {load.diurnal.period: [30s, 5s]}": {{30 * s, 10 * s}, {20 * s, 10 * s}},
	} {
		parsed, err := scenario.Parse("my.yaml", fileWith(fields), strictCatalog())
		if err != nil {
			t.Fatal(err)
		}
		text, err := parsed.YAML()
		if err != nil {
			t.Fatal(err)
		}
		recorded, err := scenario.Recall("manifest", text, Catalog())
		if err != nil {
			t.Fatal(err)
		}
		for _, whole := range []*scenario.Scenario{parsed, recorded} {
			for i, c := range whole.Cells() {
				if c.Duration != want[i].duration || c.Load.Abandon != want[i].abandon || Warnings(whole) != nil {
					t.Errorf("%s: cell %d lasts %v with a timeout of %v, want %v; warnings: %q", fields, i, c.Duration, c.Load.Abandon, want[i], Warnings(whole))
				}
			}
		}
	}
}
