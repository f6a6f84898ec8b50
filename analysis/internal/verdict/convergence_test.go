package verdict

import (
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

func TestAgreement(t *testing.T) {
	messages := golden.Open(t)
	up := func(node string, applied, digest uint64) results.Final {
		return results.Final{Node: node, Up: true, Applied: applied, Digest: digest}
	}
	for _, c := range []struct {
		name     string
		statuses []results.Final
		want     Verdict
	}{
		{"equal", []results.Final{up("n1", 9, 7), up("n2", 9, 7)}, VerdictOK},
		{"different at one index", []results.Final{up("n1", 9, 7), up("n2", 9, 8)}, VerdictIllegal},
		{"not converged", []results.Final{up("n1", 9, 7), up("n2", 8, 6)}, VerdictUnknown},
		{"one is down", []results.Final{up("n1", 9, 7), {Node: "n2"}}, VerdictUnknown},
		{"no digests", []results.Final{up("n1", 9, 0), up("n2", 9, 0)}, VerdictNA},
		{"neither digests nor indexes", []results.Final{up("n1", 0, 0), up("n2", 0, 0)}, VerdictNA},
		{"one says nothing", []results.Final{up("n1", 9, 7)}, VerdictUnknown},
		{"nobody says anything", nil, VerdictUnknown},
		{"different although one is down", []results.Final{up("n1", 9, 7), {Node: "n3"}, up("n2", 9, 8)}, VerdictIllegal},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := recordtest.Facts(time.Second)
			f.Statuses = c.statuses
			got := new(trial).agreement(f)
			if got.Verdict != c.want {
				t.Errorf("%s: %s, want %s", got.Verdict, got.Why, c.want)
			}
			messages.Check(t, c.name, got.Why)
			f.Guarantees.Replicated = false
			if got := new(trial).agreement(f); got.Verdict != VerdictNA {
				t.Errorf("not replicated: %+v", got)
			}
		})
	}
}

func TestReplicasAreCompared(t *testing.T) {
	messages := golden.Open(t)
	behind := func(f *results.Facts) {
		f.Replicas.Nodes[2] = results.Replica{Node: "n3", Keys: 60, Missing: 40, Different: 2, Example: 5}
		f.Statuses[2].Applied = 750
	}
	down := func(f *results.Facts) { f.Replicas.Nodes[1].Error, f.Statuses[1].Up = "refused", false }
	diverged := func(f *results.Facts) { f.Replicas.Nodes[1].Different = 1 }
	for _, c := range []struct {
		name, fault string
		change      func(*results.Facts)
		want        Verdict
		anomaly     string
	}{
		{"equal", "kill(n2)", func(*results.Facts) {}, VerdictOK, ""},
		{"stuck, although writes may be lost", "kill(n2)", behind, VerdictUnknown, AnomalyNotConverged},
		{"down", "crash(n2)", down, VerdictUnknown, AnomalyNotConverged},
		{"up, but not read", "crash(n2)", func(f *results.Facts) { f.Replicas.Nodes[1].Error = "timeout" }, VerdictUnknown, ""},
		{"refuses a corrupt file", "corrupt(n2)", down, VerdictOK, ""},
		{"another is stuck", "corrupt(n2)", func(f *results.Facts) { down(f); behind(f) }, VerdictUnknown, AnomalyNotConverged},
		{"another is down", "corrupt(n2)", func(f *results.Facts) { f.Replicas.Nodes[2].Error, f.Statuses[2].Up = "refused", false }, VerdictUnknown, AnomalyNotConverged},
		{"none can be read in an existing cluster", "crash(n2)", func(f *results.Facts) {
			f.Host, f.Replicas = results.Endpoints, &results.Replicas{Nodes: []results.Replica{{Node: "n1", Error: "denied"}, {Node: "n2", Error: "denied"}}}
		}, VerdictNA, ""},
		{"diverged", "crash(n2)", diverged, VerdictIllegal, AnomalyDiverged},
		{"the leader has diverged", "crash(n2)", func(f *results.Facts) {
			for i := 1; i < 3; i++ {
				f.Replicas.Nodes[i].Different, f.Replicas.Nodes[i].InMajority = 1, true
			}
		}, VerdictIllegal, AnomalyDiverged},
		{"diverged beyond the guarantees", "corrupt(n2)", diverged, VerdictUnknown, AnomalyDiverged},
		{"turned off", "crash(n2)", func(f *results.Facts) { behind(f); f.Guarantees.Declared.Convergence = "none" }, VerdictNA, AnomalyNotConverged},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := recordtest.NewScript(results.Guarantees{Reads: "local", Survives: results.DurableOnCrash}).Fault(c.fault, 4, 5)
			s.Faults[0].Nodes = []string{"n2"}
			s.Events = append(s.Events, bench.Event{At: recordtest.Seconds(5), Node: "n2", Kind: bench.EventFailed})
			c.change(&s.Facts)
			got := checkNamed(t, analyze(s.Input), "agreement")
			if got.Verdict != c.want || got.Anomaly != c.anomaly {
				t.Errorf("%s, %q: %s", got.Verdict, got.Anomaly, got.Why)
			}
			messages.Check(t, c.name, got.Why)
		})
	}
}

// A service that is gone fails the trial even if it guarantees nothing.
func TestServiceNeverCameBack(t *testing.T) {
	messages := golden.Open(t)
	s := recordtest.NewScript(results.Guarantees{Reads: "local", Survives: results.DurableNever}).Fault("crash(all)", 2, 3)
	s.Facts.Notes = map[string]string{results.NoteConverged: "not within 10s", results.NoteReadBackError: "no responders"}
	s.Write(1, 1, 7, 70)
	s.Final(7, 0).Outcome = bench.Rejected
	sum := analyze(s.Input)
	c := checkNamed(t, sum, "recovered")
	if sum.Verdict != VerdictUnknown || c.Anomaly != AnomalyNeverCameBack {
		t.Errorf("verdict %s: %+v", sum.Verdict, c)
	}
	recordtest.WantNumbers(t, c.Why, "67")
	messages.Check(t, "no key is readable", c.Why)

	s.Final(7, 70)
	if sum := analyze(s.Input); sum.Verdict != VerdictOK {
		t.Errorf("with a successful read: %s, %+v", sum.Verdict, sum.Checks)
	}
	s.Facts.MayLag = true
	for i := range s.Facts.Statuses {
		s.Facts.Statuses[i].Leader = ""
	}
	c = checkNamed(t, analyze(s.Input), "recovered")
	if c.Anomaly != AnomalyNeverCameBack {
		t.Errorf("without a leader: %+v", c)
	}
	messages.Check(t, "no leader", c.Why)
}
