package assembly

import (
	"slices"
	"strings"
	"testing"

	"nines/bench/scenario"
	"nines/testbed/support/golden"
)

func warningsOf(t *testing.T, fields string) []string {
	t.Helper()
	if !strings.Contains(fields, "systems:") {
		fields += ", systems: etcdraft"
	}
	s, err := scenario.Parse("test", []byte("{duration: 10s, "+fields+"}"), Catalog())
	if err != nil {
		t.Fatal(err)
	}
	return Warnings(s)
}

func TestWarnings(t *testing.T) {
	messages := golden.Open(t)
	for fields, field := range map[string]string{
		"load: {burst: {times: 20, every: 1m, for: 5s}}":                                                   "load.burst",
		"load: {burst: {times: 20, every: 12s, for: 5s}}":                                                  "load.burst",
		"load: {burst: {times: 1, every: 5s, for: 1s}}":                                                    "load.burst",
		"load: {ramp: {to: 5000, over: 5m}}":                                                               "load.ramp",
		"load: {rate: 100, ramp: {to: 100}}":                                                               "load.ramp",
		"load: {diurnal: {amplitude: 50%, period: 24h}}":                                                   "load.diurnal",
		"load: {diurnal: {amplitude: 0, period: 5s}}":                                                      "load.diurnal",
		"load: {diurnal: {amplitude: 0.5%, period: 5s}}":                                                   "load.diurnal.amplitude",
		"load: {schedule: [{at: 0s, rate: 5}, {at: 5s, rate: 5}]}":                                         "load.schedule",
		"load: {rate: 0.05}":                                                                               "load.rate",
		"load: {rate: 0.6% of knee, knee: {etcdraft: 9000}}":                                               "load.rate",
		"load: {policy: round-robin + hedge(after=20s), abandon: 10s}":                                     "load.policy",
		"load: {policy: round-robin + hedge}, workload: {name: bank}":                                      "load.policy",
		"load: {policy: 'random + retry(timeout=4s)', abandon: 10s}":                                       "load.abandon",
		"load: {policy: 'random + retry(timeout=1s)', max_in_flight: 1000}":                                "load.max_in_flight",
		"load: {policy: 'random + retry(backoff=8s)', abandon: 10s}":                                       "load.abandon",
		"load: {forward: off}":                                                                             "load.forward",
		"systems: etcd, cpu: {limit: 500}":                                                                 "cpu.limit",
		"time: virtual, cpu: {model: go-tcp}, faults: [{at: 1s, for: 1s, fault: 'throttle(leader, 100)'}]": "faults[0].fault",
		"probes: {rate: 0.01}":                                                                             "probes.rate",
		"probes: {rate: 0, once: on}":                                                                      "probes.once",
		"faults: [{at: 1s, for: 2s, every: 8s, fault: kill(leader)}]":                                      "faults[0].every",
		"faults: [{at: 1s, for: 2s, fault: 'each-of(kill(n1), kill(n2))'}]":                                "faults[0].fault",
		"faults: [{at: 1s, for: 1s, recover: 2s, episodes: 30, fault: kill(n1)}]":                          "faults[0].episodes",
		"slo: {target: 4%}":                           "slo.target",
		"slo: {target: 0.99%}":                        "slo.target",
		"slo: {target: 20%}":                          "slo.target",
		"workload: {reads: 0.95%}":                    "workload.reads",
		"workload: {distribution: uniform, theta: 2}": "workload.theta",
		"workload: {distribution: uniform}, matrix: {workload.theta: [0.99, 2]}":                                        "workload.theta",
		"workload: {distribution: hotspot, hot_keys: 80%, hot_ops: 20%}":                                                "workload.hot_ops",
		"workload: {name: register, distribution: latest}":                                                              "workload.distribution",
		"workload: {name: register, reads: 1, cas: 50%}":                                                                "workload.cas",
		"workload: {name: bank, value_size: 4KiB}":                                                                      "workload.value_size",
		"workload: {name: lock, lease: 5m}":                                                                             "workload.lease",
		"systems: redis, timing: {election: 5s}":                                                                        "timing.election",
		"systems: [redis, etcd], timing: {election: 5s}":                                                                "timing.election",
		"systems: patroni, timing: {heartbeat: 50ms}":                                                                   "timing.heartbeat",
		"systems: single, nodes: 5":                                                                                     "nodes",
		"systems: [etcdraft, {system: paxos, nodes: [5]}]":                                                              "systems[1].nodes",
		"systems: etcd, host: ssh, hosts: [a, b, c, d, e]":                                                              "hosts",
		"systems: etcd, host: kubernetes, disk: {kind: memory}":                                                         "disk.kind",
		"systems: [{system: etcd, endpoints: '127.0.0.1:1,127.0.0.1:2,127.0.0.1:3'}], host: endpoints, links: 3-region": "links",
		"matrix: {timing.election: [1s, 1000ms]}":                                                                       "matrix",
		"load: {ramp: {to: 10, over: 15s}}, matrix: {duration: [5s, 10s, 20s]}":                                         "load.ramp, in 2 of 3 matrix cells",
	} {
		got := warningsOf(t, fields)
		if len(got) != 1 || !strings.Contains(got[0], " "+field+": ") {
			t.Errorf("%s: %q, want one warning about %s", fields, got, field)
		}
		messages.Check(t, fields, strings.Join(got, "\n"))
	}
}

// These scenarios are just within what gets a warning.
func TestNoWarnings(t *testing.T) {
	for _, fields := range []string{
		"load: {burst: {times: 20, every: 10s, for: 5s}}",
		"load: {ramp: {to: 5000}}",
		"load: {forward: off, policy: leader}",
		"load: {forward: off}, systems: [epaxos, 2pc-raft, single]",
		"load: {diurnal: {amplitude: 1%, period: 10s}}",
		"load: {policy: round-robin + hedge(after=20ms)}",
		"load: {policy: 'random + retry(timeout=3s)'}",
		"faults: [{at: 1s, for: 2s, every: 7s, fault: 'each-of(kill(n1), kill(n2))'}]",
		"faults: [{at: 1s, for: 2s, fault: 'one-of(kill(n1), kill(n2))'}]",
		"faults: [{at: 1s, for: 1s, recover: 2s, episodes: 2, fault: kill(n1)}]",
		"workload: {theta: 2}, matrix: {workload.distribution: [uniform, zipfian]}",
		"systems: [{system: etcd, election: 2s}], timing: {heartbeat: 50ms}",
		"systems: [single, etcdraft], nodes: 5",
		"systems: [etcdraft, {system: paxos, nodes: [5]}], matrix: {nodes: [3, 5]}",
		"systems: etcd, host: ssh, hosts: [a, b, c, d, e], matrix: {nodes: [3, 5]}",
		"systems: etcd, disk: {kind: memory}",
	} {
		if got := warningsOf(t, fields); got != nil {
			t.Errorf("%s: %q", fields, got)
		}
	}
}

// A resumed run has only the recorded scenario, in which every default is written out.
func TestRecordedScenarioGetsTheSameWarnings(t *testing.T) {
	s, err := scenario.Parse("test", []byte("{systems: redis, duration: 20s, workload: {distribution: uniform}, load: {ramp: {to: 1, over: 1h}}}"), Catalog())
	if err != nil {
		t.Fatal(err)
	}
	text, err := s.YAML()
	if err != nil {
		t.Fatal(err)
	}
	recorded, err := scenario.Recall("test", text, Catalog())
	if err != nil {
		t.Fatal(err)
	}
	if got, want := Warnings(recorded), Warnings(s); len(want) != 1 || !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// A rule learns by its field's path whether the field was changed, so a misspelled path would never warn.
func TestUnusedFieldsAreDeclared(t *testing.T) {
	s, err := scenario.Parse("test", []byte("systems: etcdraft"), Catalog())
	if err != nil {
		t.Fatal(err)
	}
	fields := configuringFields(t)
	for _, u := range usesOf(s) {
		if !slices.ContainsFunc(fields, func(f scenario.Field) bool { return f.Path == u.field }) {
			t.Errorf("%s is not a field", u.field)
		}
	}
}
