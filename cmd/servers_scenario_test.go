package cmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/chaos"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
)

// shortTimeouts has an entry for each server. fields customizes the server through args, env or config,
// in most cases to shorten its failover. recorded must then appear in the recorded configuration.
// maxDowntime bounds the write downtime on an idle machine, which proves the effect where the default
// failover is far slower.
var shortTimeouts = map[string]struct {
	fields, recorded string
	maxDowntime      time.Duration
}{
	"etcd":      {"args: --pre-vote --data-dir /var/lib/etcd, env: {ETCD_ELECTION_TIMEOUT: 700}", "--election-timeout 700", 5 * time.Second},
	"redis":     {"config: {sentinel: {down-after-milliseconds: 2000, failover-timeout: 3000}}", "failover-timeout mymaster 3000", 25 * time.Second},
	"valkey":    {"config: {sentinel: {down-after-milliseconds: 2000, failover-timeout: 3000}}", "failover-timeout mymaster 3000", 25 * time.Second},
	"mongodb":   {"election_timeout_ms: 2000, args: --oplogSize 50", "--oplogSize 50", 9 * time.Second},
	"galera":    {"config: max_connections=120", "max_connections=120", 20 * time.Second},
	"mysql":     {"config: group_replication_member_expel_timeout=0", "group_replication_member_expel_timeout=0", 15 * time.Second},
	"nats":      {"config: {max_payload: 2MB}", `"max_payload": 2097152`, 40 * time.Second},
	"patroni":   {"route: haproxy, connect_timeout: 2s, config: {ttl: 20, loop_wait: 1, retry_timeout: 3, failsafe_mode: true}", `"failsafe_mode": true`, 40 * time.Second},
	"zookeeper": {"session: 10s, config: tickTime=500, args: -Xmx256m", "-Xmx256m", 20 * time.Second},
}

// TestServersScenario runs the built-in scenario servers, with one fault, for every server that has a
// failover. nines cannot run Go meanwhile.
func TestServersScenario(t *testing.T) {
	clitest.Slow(t)
	failOverEachServer(t, func(*testing.T, string, time.Duration) {})
}

func TestAccuracyOfServersScenario(t *testing.T) {
	testenv.Accuracy(t)
	failOverEachServer(t, func(t *testing.T, server string, downtime time.Duration) {
		if most := shortTimeouts[server].maxDowntime; downtime <= 0 || downtime > most {
			t.Errorf("write downtime %v, want more than 0 and at most %v", downtime, most)
		}
	})
}

// failsOver reports whether TestServersScenario runs a server. For brokers, see TestBrokersScenario.
func failsOver(sys registry.System) bool {
	return (sys.Caps&chaos.CanLead != 0 || sys.FileText() != nil) && !assembly.OnlyMessages(&sys, sys.Effective(nil))
}

// hasShards reports whether a server has replicated shards. Those have failover tests of their own, because this
// one recounts the downtime from all probes together.
func hasShards(t *testing.T, sys registry.System) bool {
	t.Helper()
	p, err := sys.Prepare(sys.Effective(nil))
	if err != nil {
		t.Fatal(err)
	}
	return p.Shards != nil
}

func failOverEachServer(t *testing.T, check func(t *testing.T, server string, downtime time.Duration)) {
	testenv.Integration(t)
	noGo := t.TempDir()
	if err := os.WriteFile(filepath.Join(noGo, "go"), []byte("#!/bin/sh\necho nines ran go >&2\nexit 1\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	env := []string{"PATH=" + noGo + string(os.PathListSeparator) + os.Getenv("PATH")}
	for _, sys := range registry.Servers() {
		if failsOver(sys) && !hasShards(t, sys) {
			t.Run(sys.Name, func(t *testing.T) {
				needsServer(t, sys)
				t.Parallel()
				check(t, sys.Name, failOver(t, sys, env))
			})
		}
	}
}

// failOver runs and checks a trial with one fault, and returns its write downtime.
func failOver(t *testing.T, sys registry.System, env []string) time.Duration {
	short, ok := shortTimeouts[sys.Name]
	if !ok {
		t.Fatal("add this server to shortTimeouts")
	}
	fault, leastPause := "crash(leader)", 100*time.Millisecond
	switch {
	case sys.Caps&chaos.CanLead == 0: // the fault would otherwise be repeated for every node
		fault = "crash(n1)"
	case sys.Name == "zookeeper": // it detects a silent leader by timeout, and a crash at once
		fault, leastPause = "host-down(leader)", 2*time.Second
	}
	workload := "ycsb-f" // with few keys, its compare-and-swaps conflict
	if hasCASRace(t, sys) {
		workload = "ycsb-a"
	}
	// Set the fault through a matrix, to test trial names that contain commas and parentheses.
	dir, name := filepath.Join(t.TempDir(), "run"), sys.Name+",fault="+fault+"-1"
	out, errs, code := ninesWithEnv(t, env, "run", "servers", "--out", dir, "--rate", "40",
		"--set", "systems=[{system: "+sys.Name+", "+short.fields+"}]", "--set", "matrix={'faults[0].fault': ['"+fault+"']}",
		"--set", "warmup=1s", "--set", "workload={name: "+workload+", keys: 5}", "--set", "faults[0].at=2s", "--set", "faults[0].hold=1s",
		"--set", "faults[0].recover=2m", "--set", "faults[0].rest=500ms", "--set", "settle=4m")
	knownDefect := code == exit.Violation && mayDivergeAfterCrash(t, sys) && hasDiverged(&readWatch(t, dir).Summary)
	if !knownDefect {
		clitest.WantCompleted(t, dir, code, out+errs, tooShortForP99)
	}
	r, trial := readWatch(t, dir), resultdir.TrialPath(dir, name)
	downtime := wantFailover(t, dir, &r.Summary, leastPause)
	if sys.Name == "zookeeper" && downtime < leastPause {
		t.Errorf("the write downtime is %v, want at least %v", downtime, leastPause)
	}
	if knownDefect {
		t.Logf("the replicas diverged, which is a known defect of this release:\n%s", out)
	} else {
		wantCorrect(t, r)
	}
	wantDefiniteOutcomes(t, r, toDuration(r.Episodes[0].Start))
	if config := recordedConfig(t, trial); !strings.Contains(config, short.recorded) || strings.Contains(config, "/var/lib/etcd") {
		t.Errorf("want %s and no directory of the machine in the recorded configuration:\n%s", short.recorded, config)
	}
	switch sys.Name {
	case "galera":
		wantIncrementalRejoin(t, trial)
	case "patroni":
		wantApplicationFollowed(t, &r.Summary)
	}
	return downtime
}

// mayDivergeAfterCrash reports whether a killed leader of the installed server can rejoin with different data.
// https://github.com/nats-io/nats-server/issues/5644 shows that for NATS 2.10.17, and Debian 12 has 2.9.10.
func mayDivergeAfterCrash(t *testing.T, sys registry.System) bool {
	t.Helper()
	return sys.Name == "nats" && isOlder(t, sys, "v2.10.18")
}

func hasDiverged(s *analysis.Summary) bool {
	return slices.ContainsFunc(s.Checks, func(c analysis.Check) bool {
		return c.Name == "agreement" && c.Verdict == analysis.VerdictIllegal
	})
}

// wantIncrementalRejoin checks that Galera's n1, which founded the cluster and then crashed, needed no full
// state transfer. "Receiving IST" would not show that, because a full transfer is followed by an IST too.
func wantIncrementalRejoin(t *testing.T, trial string) {
	t.Helper()
	log, err := os.ReadFile(filepath.Join(trial, "nodes", "n1.log"))
	incremental, full := strings.Contains(string(log), "IST completed on joiner"), strings.Contains(string(log), "SST completed on joiner")
	if err != nil || !incremental || full {
		t.Errorf("n1 rejoined by IST: %t, by SST: %t, want only IST: %v", incremental, full, err)
	}
}

// recordedConfig is the text of all files that a trial recorded for its first node.
func recordedConfig(t *testing.T, trial string) string {
	t.Helper()
	files, err := os.ReadDir(filepath.Join(trial, "config", "n1"))
	if err != nil {
		t.Fatal(err)
	}
	var all strings.Builder
	for _, f := range files {
		text, err := os.ReadFile(filepath.Join(trial, "config", "n1", f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text)
	}
	return all.String()
}

// TestRejectedOption checks that a trial whose server refuses an option fails with the server's
// own complaint, and not with its usage text or the log of another process.
func TestRejectedOption(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ fields, want string }{
		"etcd":  {"args: --no-such-flag", "flag provided but not defined: -no-such-flag"},
		"redis": {"config: maxmemry 5", "maxmemry"},
		"nats":  {"config: {max_paylod: 5}", `unknown field "max_paylod"`},
	} {
		t.Run(name, func(t *testing.T) {
			needsSystem(t, name)
			t.Parallel()
			dir := filepath.Join(t.TempDir(), "run")
			_, errs, code := nines(t, "run", "servers", "--out", dir, "--set", "matrix=", "--set", "systems=[{system: "+name+", "+c.fields+"}]")
			if got := clitest.TrialFacts(t, dir, name+"-1").Failure; code != exit.Invalid || !strings.Contains(got, c.want) {
				t.Errorf("exit code %d, failure %q, want %q\n%s", code, got, c.want, errs)
			}
		})
	}
}
