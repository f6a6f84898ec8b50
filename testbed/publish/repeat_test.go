package main

import (
	"encoding/csv"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"nines/internal/testenv"
	"nines/results"
)

// The columns of summary.csv on which the published tables rest.
var repeatedColumns = []string{
	"verdict", "success_ratio", "fault_success_ratio", "write_downtime_ms", "write_slo_outage_ms", "detect_ms",
	"response_p50_ms", "messages_per_op", "syncs_per_op", "in_doubt_max_ms", "leader_changes",
}

// TestPublishedValuesRepeat runs some of the published trials in virtual time again. It leaves out hashiraft,
// which does not repeat exactly.
func TestPublishedValuesRepeat(t *testing.T) {
	testenv.Integration(t)
	nines := filepath.Join(t.TempDir(), "nines")
	if _, err := output(root, "go", "build", "-ldflags=-s -w", "-o", nines, "./cmd/nines"); err != nil {
		t.Fatal(err)
	}
	const faults = `--set=matrix={"faults[0].fault": [crash(leader), "loss(leader, 30%)"]}`
	const synchronous = "--set=systems[0].async=false"
	const tcp = "--set=transport=tcp"
	cost := func(args ...string) []string {
		return append([]string{"scorecard-cost", "--set=disk={kind: memory, sync: 1ms}", "--set=warmup=3s"}, args...)
	}
	for _, c := range []struct {
		part string
		file string
		args []string
	}{
		{"balance", "summary.csv", []string{"balance", "--systems=paxos", "--time=virtual"}},
		{"literature", "perseus-2018.summary.csv", []string{"perseus-2018",
			"--set=systems=[{system: etcdraft, label: etcd-3.3, prevote: false}]"}},
		{simulatedPart, "summary.csv", []string{filepath.Join(root, fidelityDir, "simulated.yaml"), "--systems=etcdraft", synchronous, faults}},
		{"scorecard", "etcdraft.faults.summary.csv", []string{"scorecard-faults", "--systems=etcdraft", tcp, synchronous, faults}},
		{"scorecard", "raft.faults.summary.csv", []string{"scorecard-faults", "--systems=raft", tcp, faults}},
		{"scorecard", "omnipaxos.faults.summary.csv", []string{"scorecard-faults", "--systems=omnipaxos", tcp, faults}},
		{"scorecard", "epaxos.faults.summary.csv", []string{"scorecard-faults", "--systems=epaxos", tcp, faults}},
		{"scorecard", "paxos.low-rate.summary.csv", cost("--systems=paxos", "--set=load.policy=leader",
			"--set=workload={name: ycsb-a, reads: 0, keys: 1000, distribution: uniform}")},
		{"scorecard", "2pc-raft.low-rate.summary.csv", cost("--systems=2pc-raft", "--set=load.policy=owner",
			"--set=workload={name: transfer-skewed, reads: 0, accounts: 20000, initial: 1000000, distribution: uniform}")},
	} {
		t.Run(c.part+"/"+c.file, func(t *testing.T) {
			dir := t.TempDir()
			args := slices.Concat([]string{"run", "--quiet", "--out", dir}, c.args)
			if out, err := exec.CommandContext(t.Context(), nines, args...).CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			published := readSummary(t, filepath.Join(root, publishedDir, c.part, c.file))
			for trial, now := range readSummary(t, filepath.Join(dir, "summary.csv")) {
				for _, name := range repeatedColumns {
					was, ok := published[trial][name]
					if !ok || !sameValue(was, now[name]) {
						t.Errorf("%s: %s is %q, but %q is published: if that is intended, run make reference PARTS=%s",
							trial, name, now[name], was, c.part)
					}
				}
			}
		})
	}
}

// sameValue allows for rounding, which differs between CPU architectures.
func sameValue(a, b string) bool {
	x, errX := strconv.ParseFloat(a, 64)
	y, errY := strconv.ParseFloat(b, 64)
	return a == b || errX == nil && errY == nil && math.Abs(x-y) <= 1e-6*math.Abs(x)
}

// readSummary returns the rows of a summary.csv by trial.
func readSummary(t *testing.T, name string) map[string]row {
	t.Helper()
	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	records, err := csv.NewReader(f).ReadAll()
	if err != nil || len(records) < 2 {
		t.Fatalf("%s: %d lines, %v", name, len(records), err)
	}
	trials := map[string]row{}
	for _, record := range records[1:] {
		cells := row{}
		for i, name := range records[0] {
			cells[results.MigrateMetric(name)] = record[i]
		}
		trials[cells["trial"]] = cells
	}
	return trials
}
