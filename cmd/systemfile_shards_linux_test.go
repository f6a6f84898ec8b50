package cmd

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"nines/analysis"
	"nines/bench"
	"nines/cmd/internal/resultdir"
	"nines/results/measure/shard"
	"nines/testbed/support/clitest"
)

func writeSystemFile(t *testing.T, text []byte) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "system.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// The example of the reference runs two etcd clusters. The crash of one's leader does not affect the other.
func TestDeclaredShardsFailOverSeparately(t *testing.T) {
	clitest.Slow(t)
	needsSystem(t, "etcd")
	example, err := os.ReadFile("../docs/example/groups.yaml")
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "servers", "--systems", writeSystemFile(t, example), "--out", dir,
		"--rate", "20", "--duration", "6s", "--set", "matrix=", "--set", "warmup=200ms", "--set", "workload.keys=10",
		"--set", "probes.rate=20", "--set", "faults=[{at: 1500ms, for: 4s, fault: 'crash(leader(b))'}]")
	s := completedTrial(t, dir, "etcd-groups-1", code, errs, tooShortForP99)
	if s.Verdict != analysis.VerdictOK || len(s.Episodes) != 1 || len(s.Episodes[0].ByShard) != 2 {
		t.Fatalf("verdict %s, episodes %+v: %s", s.Verdict, s.Episodes, s.Facts.Failure)
	}
	if r := s.Facts.Replicas; r == nil || len(r.Nodes) != 6 {
		t.Errorf("replicas %+v, want all six compared", r)
	}
	e := s.Episodes[0]
	if hit := e.ByShard[1].OutWrites.Total; shard.OfNode(s.Facts.Shards, e.Nodes[0]) != 1 || hit < 500 || e.OutWrites.Total < hit {
		t.Errorf("after the crash of %v, shard b was down for %v ms and the system for %v ms; want an election timeout for both",
			e.Nodes, hit, e.OutWrites.Total)
	}

	in, err := analysis.Load(resultdir.TrialPath(dir, s.Facts.Trial))
	if err != nil {
		t.Fatal(err)
	}
	var slowest time.Duration // a busy machine can pause the other shard too, which its probes then show
	for _, p := range slices.DeleteFunc(in.Samples, func(x bench.Sample) bool { return x.Class != bench.Probe || shard.OfProbe(x.Key) != 0 }) {
		slowest = max(slowest, p.Done-p.Sent)
		if p.Outcome == bench.Rejected {
			t.Fatalf("a probe of shard a was rejected: %+v", p)
		}
	}
	if other := e.ByShard[0].OutWrites.Total; other != 0 && slowest < s.Facts.Probe {
		t.Errorf("shard a was down for %v ms, although no probe took more than %v", other, slowest)
	}
}

// The leader check passes on every primary of a Redis Cluster, whose shards the client finds only in its setup.
func TestSystemFileFindsTheLeadersOfARedisCluster(t *testing.T) {
	needsRedis(t)
	out, errs, code := nines(t, "check", writeSystemFile(t, []byte(`format: 1
name: slots
processes: ['redis-server --bind {{.Host}} --protected-mode no --cluster-enabled yes --appendonly yes --appendfsync always']
setup: ['redis-cli --cluster create {{range .Hosts}} {{.}}:6379 {{end}} --cluster-yes']
client: {protocol: redis}
leader: {query: INFO replication, match: "^role:master"}
`)))
	if !regexp.MustCompile(`(?m)^leader +ok +n1\b.*s1.*n2\b.*s2.*n3\b.*s3`).MatchString(out) || code != 0 {
		t.Errorf("exit code %d, want a leader for each shard:\n%s%s", code, out, errs)
	}
}
