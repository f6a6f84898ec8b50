package cmd

import (
	"path/filepath"
	"testing"

	"nines/analysis"
	"nines/bench"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/results"
	"nines/testbed/support/clitest"
)

// A transactional run records each transaction, and its checks reach a verdict. In a sharded system,
// every node probes every shard.
func TestRunOfTransactions(t *testing.T) {
	clitest.Slow(t)
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "steady", "--systems", "2pc", "--systems", "paxos", "--time", "virtual", "--duration", "6s",
		"--set", "workload={name: bank, accounts: 30, initial: 50}", "--set", "load.rate=200", "--set", "probes.rate=20", "--set", "warmup=1s", "--out", dir)
	if code != exit.OK {
		t.Fatalf("exit code %d:\n%s", code, errs)
	}
	for name, owners := range map[string]uint64{"2pc-1": 3, "paxos-1": 1} {
		f := clitest.TrialFacts(t, dir, name)
		if !f.Txns || f.Bank == nil || *f.Bank != (results.Bank{Accounts: 30, Total: 1500}) || f.Guarantees.Txns == "" {
			t.Errorf("%s: transactions: %v, bank %+v, guarantees %+v", name, f.Txns, f.Bank, f.Guarantees)
		}
		ids := make(map[uint64]bool)
		for r, err := range results.ReadTxns(filepath.Join(resultdir.TrialPath(dir, name), results.TxnsFile)) {
			if err != nil {
				t.Fatal(err)
			}
			ids[r.ID] = r.Reply != nil
		}
		samples, err := results.ReadSamples(filepath.Join(resultdir.TrialPath(dir, name), results.SamplesFile))
		if err != nil {
			t.Fatal(err)
		}
		probed := make(map[[2]uint64]bool)
		txns := 0
		for _, s := range samples {
			switch {
			case s.Class == bench.Probe:
				probed[[2]uint64{uint64(s.Node), s.Key >> 16 & 0xffff}] = true
			case s.Kind == bench.Transact:
				txns++
				if ok, found := ids[s.Arg]; !found || ok != (s.Outcome == bench.OK) {
					t.Fatalf("%s: %+v is recorded: %v, with an answer: %v", name, s, found, ok)
				}
			}
		}
		if txns < 1000 || len(ids) != txns || len(probed) != 3*int(owners) {
			t.Errorf("%s: %d transactions, %d recorded; %d pairs of nodes and owners probed", name, txns, len(ids), len(probed))
		}
		if s := recordedSummary(t, dir, name); s.Verdict != analysis.VerdictOK {
			t.Errorf("%s: verdict %v", name, s.Verdict)
		}
	}
}
