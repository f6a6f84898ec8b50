package assembly

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"nines/adapters/commit"
	"nines/analysis"
	"nines/bench"
	"nines/internal/testenv"
)

const (
	classicCommits  = "2pc-raft"
	parallelCommits = "{system: 2pc-raft, parallel: true}"
	transfers       = "workload: {name: bank, accounts: 300, initial: 1000000, reads: 0}\n"
)

func forBothVariants(t *testing.T, test func(t *testing.T, system string)) {
	for name, system := range map[string]string{"classic": classicCommits, "parallel": parallelCommits} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, system)
		})
	}
}

// passed analyzes a trial, which must pass the checks of a system with replicated shards.
func (r *recording) passed(t *testing.T) analysis.Summary {
	t.Helper()
	in := analysis.Input{Facts: r.Facts, Samples: r.samples, Txns: r.txns, Faults: r.Faults, Events: r.Events}
	s := analysis.Analyze(in, analysis.Options{})
	for _, name := range []string{"atomic", "agreement", "settled", "bank"} {
		ok := func(c analysis.Check) bool { return c.Name == name && c.Verdict == analysis.VerdictOK }
		if s.Verdict != analysis.VerdictOK || !slices.ContainsFunc(s.Checks, ok) {
			t.Fatalf("the verdict is %s, or the check %s did not pass: %+v", s.Verdict, name, s.Checks)
		}
	}
	return s
}

// docs/protocols.md derives these counts.
func TestCommitLatencyIsItsDelaysAndFsyncs(t *testing.T) {
	t.Parallel()
	for system, want := range map[string]struct{ delays, fsyncs time.Duration }{
		"2pc": {2, 2}, "3pc": {4, 2}, "paxoscommit": {3, 2}, classicCommits: {6, 2}, parallelCommits: {4, 1},
	} {
		for _, c := range []struct{ delay, fsync time.Duration }{{1000, 300}, {700, 500}} {
			delay := c.delay * time.Microsecond
			fsync := c.fsync * time.Microsecond
			const format = "duration: 2s\nlinks: %v\ndisk: {kind: memory, sync: %v}\nload: {arrivals: constant, rate: 11, policy: owner}\n" +
				"workload: {name: bank, accounts: 30, initial: 1000000, reads: 0, span: 3}"
			x := specOf(t, system, fmt.Sprintf(format, 2*delay, fsync))
			x.Scenario.Probes.Rate = 0
			var took []time.Duration
			for _, s := range recordSpec(t, x).samples {
				if s.Class == bench.Main && s.Due > 0 {
					took = append(took, s.Done-s.Sent)
				}
			}
			if latency := want.delays*delay + want.fsyncs*fsync; slices.Min(took) != latency || slices.Max(took) != latency {
				t.Errorf("%s, delay %v, fsync %v: %v, want %v", system, delay, fsync, took, latency)
			}
		}
	}
}

func TestReplicatedShardsAreDownForOneElection(t *testing.T) {
	testenv.Slow(t)
	faults := []string{"at(voted, kill(coordinator))", "at(decided, kill(coordinator))", "at(prepared, kill(participant))"}
	for node := range testenv.Seeds(3, 9) {
		faults = append(faults, fmt.Sprintf("kill(n%d)", node+1))
	}
	const shortest, longest = 150, 450 // the election timeout is 200 to 400 ms, from the last heartbeat
	forBothVariants(t, func(t *testing.T, system string) {
		for i, fault := range faults {
			for _, seconds := range []int{1, 3} {
				const format = "duration: %ds\nload: {rate: 50}\nfaults: [{at: 1s, for: %ds, fault: '%s'}]"
				x := specOf(t, system, transfers+fmt.Sprintf(format, 2*seconds+1, seconds, fault))
				x.Scenario.Probes.Rate = 100
				s := recordSpec(t, x).passed(t)
				e := &s.Episodes[0]
				down := e.AtWorst()
				if failedOver := *s.Changes > 0; !(down <= longest) || failedOver != (down >= shortest) {
					t.Errorf("%s for %d s: down for %v ms, with %d new leaders", fault, seconds, down, *s.Changes)
				}
				if hitsCoordinator := i < 2; !(s.InDoubt.Max <= longest) || hitsCoordinator && !(e.Orphaned.Max >= shortest) {
					t.Errorf("%s for %d s: in doubt %+v, without a coordinator %+v", fault, seconds, s.InDoubt, e.Orphaned)
				}
			}
		}
	})
}

// That holds for the clients of n3 too, which is all that is left of the shard s1.
func TestOtherShardsGoOnWithoutOne(t *testing.T) {
	forBothVariants(t, func(t *testing.T, system string) {
		r := record(t, system, transfers+"duration: 7s\nload: {rate: 60}\nfaults: [{at: 1s, for: 5s, fault: 'kill({n1, n2})'}]")
		r.passed(t)
		micros := map[uint64][]bench.Micro{}
		for _, txn := range r.txns {
			micros[txn.ID] = txn.Txn.Micros
		}
		needsShard := func(s bench.Sample) bool {
			return slices.ContainsFunc(micros[s.Arg], func(m bench.Micro) bool { return commit.Owner(m.Key, 3) == 0 })
		}
		mayWaitForShard := func(s bench.Sample) bool {
			return slices.ContainsFunc(r.samples, func(other bench.Sample) bool {
				return needsShard(other) && other.Sent <= s.Done && (other.Done >= s.Sent || other.Outcome == bench.Unknown) &&
					shareKey(micros[s.Arg], micros[other.Arg])
			})
		}
		committedAt := map[uint16]bool{}
		for _, s := range r.samples {
			switch {
			case s.Class != bench.Main || s.Sent < time.Second || s.Sent > 5*time.Second || s.Node < 2:
			case s.Outcome == bench.OK && s.Done < 6*time.Second:
				committedAt[s.Node] = true
				if needsShard(s) {
					t.Errorf("committed without a majority: %+v", s)
				}
			case !needsShard(s) && !mayWaitForShard(s):
				t.Errorf("failed without a reason: %+v", s)
			}
		}
		if len(committedAt) != 7 {
			t.Errorf("only the clients of these nodes committed: %v", committedAt)
		}
	})
}

func shareKey(a, b []bench.Micro) bool {
	return slices.ContainsFunc(a, func(m bench.Micro) bool {
		return slices.ContainsFunc(b, func(other bench.Micro) bool { return m.Key == other.Key })
	})
}

func TestTransferOfAShardLeavesNoOutcomeUnknown(t *testing.T) {
	forBothVariants(t, func(t *testing.T, system string) {
		const faults = "faults: [{at: 500ms, every: 500ms, for: 100ms, fault: transfer-leader(follower)}]"
		s := record(t, system, transfers+"duration: 3s\nlinks: 2ms\nload: {rate: 400}\n"+faults).passed(t)
		if *s.Changes != 5 || s.Counts.Unknown > 0 {
			t.Errorf("%d new leaders, %+v", *s.Changes, s.Counts)
		}
	})
}

func TestLeadersOfShardsStartInOneRegion(t *testing.T) {
	for seed := range 3 {
		s := summaryOf(t, classicCommits, fmt.Sprintf("seed: %d\nleader: central\nlinks: [[0s, 4ms, 9ms], [4ms, 0s, 6ms], [9ms, 6ms, 0s]]", seed))
		for node, r := range s.Roles {
			if leads := r.Spans[0].Role == analysis.RoleLeads; leads != (node%3 == 1) {
				t.Errorf("seed %d: %+v, %+v", seed, r, s.Facts.Placement)
			}
		}
		if len(s.ByRegion) != 3 {
			t.Errorf("%d regions, want one for each row", len(s.ByRegion))
		}
	}
}
