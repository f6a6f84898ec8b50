package cmd

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"nines/adapters/host/sandbox"
	"nines/analysis"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/cmd/internal/exit"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// TestServerThatIsMissing checks a server that is not installed. As the only system, it is an error that
// names the system and the problem, and leaves no files. Among other systems, only its own trial fails.
func TestServerThatIsMissing(t *testing.T) {
	clitest.Slow(t)
	const missing = "{system: etcd, binary: /no/such/etcd}"
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, shortRunArgs(dir, "--set", "systems=["+missing+"]")...)
	if code != exit.Usage || !strings.Contains(errs, "/no/such/etcd") || clitest.Exists(dir) {
		t.Errorf("alone: exit code %d: %s", code, errs)
	}
	golden.Open(t).Check(t, "alone", strings.Join(messagesWith(errs, "/no/such/etcd"), "\n"))
	_, errs, code = nines(t, shortRunArgs(dir, "--set", "systems=["+missing+", null]")...)
	if got := clitest.TrialStates(t, dir); code != exit.Invalid || got != "etcd-1 failed, null-1 done" {
		t.Fatalf("beside another: exit code %d, %s: %s", code, got, errs)
	}
	if f := clitest.TrialFacts(t, dir, "etcd-1"); !strings.HasPrefix(f.Failure, "n/a here: ") || !strings.Contains(f.Failure, "/no/such/etcd") {
		t.Errorf("its trial says %q", f.Failure)
	}
}

// needsServer skips a test if a server cannot run here, and says what is missing.
func needsServer(t *testing.T, s registry.System) {
	t.Helper()
	_, err := s.Program.Find("", "")
	testenv.Require(t, err)
	if s.Lacks != nil {
		testenv.Require(t, s.Lacks(s.Effective(nil)))
	}
	_, err = sandbox.Find(t.Context())
	testenv.Require(t, err)
}

// needsSystem is [needsServer] for the name of a built-in system.
func needsSystem(t *testing.T, name string) {
	t.Helper()
	s, err := registry.Lookup(name)
	if err != nil {
		t.Fatal(err)
	}
	needsServer(t, s)
}

// TestRedisLosesWrites reproduces documented behavior: an isolated master accepts writes from the
// clients on its side, and loses them when the partition heals. The lost writes are counted, but are not
// a consistency violation.
func TestRedisLosesWrites(t *testing.T) {
	clitest.Slow(t)
	needsSystem(t, "redis")
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "servers", "--out", dir, "--rate", "50", "--set", "warmup=1s", "--set", "faults[0].at=2s", "--set", "faults[0].rest=1s", "--set", "systems=[{system: redis, down-after: 2s}]",
		"--set", "matrix=", "--set", "workload.keys=20", "--set", "faults[0].fault=isolate(leader)", "--set", "faults[0].hold=2s")
	s := completedTrial(t, dir, "redis-1", code, errs, tooShortForP99)
	if s.Facts.Failure != "" || s.Verdict != analysis.VerdictOK || len(s.Episodes) != 1 { // the verdict is OK because the replicas converge
		t.Fatalf("verdict %s, %d episodes: %s", s.Verdict, len(s.Episodes), s.Facts.Failure)
	}
	// Every write that the old master acknowledged during the partition is lost.
	fault, writes := writeProbes(t, dir, &s)
	doomed := len(slices.DeleteFunc(writes, func(w bench.Sample) bool {
		return s.Facts.Nodes[w.Node] != fault.Nodes[0] || w.Sent < fault.Injected || w.Done > fault.HealFrom
	}))
	e := s.Episodes[0]
	if w := e.Writes; w == nil || doomed == 0 || int(w.Deposed) < doomed || w.Lost >= w.Acknowledged || w.Unread > 0 {
		t.Errorf("the isolated master acknowledged %d write probes, but the episode has %+v", doomed, w)
	}
	if e.OutWrites.Total < 2000 {
		t.Errorf("the write downtime is %v ms, but a Sentinel waits for 2 s", e.OutWrites.Total)
	}
}
