package analysis

import (
	"testing"

	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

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
		{"diverged beyond the guarantees", "corrupt(n2)", diverged, VerdictUnknown, AnomalyDiverged},
		{"turned off", "crash(n2)", func(f *results.Facts) { behind(f); f.Guarantees.Declared.Convergence = "none" }, VerdictNA, AnomalyNotConverged},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(results.Guarantees{Reads: "local", Survives: results.DurableOnCrash}).fault(c.fault, 4, 5)
			s.Faults[0].Nodes = []string{"n2"}
			s.Events = append(s.Events, bench.Event{At: seconds(5), Node: "n2", Kind: bench.EventFailed})
			c.change(&s.Facts)
			got := checkNamed(t, s.analyze(), "agreement")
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
	s := newScript(results.Guarantees{Reads: "local", Survives: results.DurableNever}).fault("crash(all)", 2, 3)
	s.Facts.Notes = map[string]string{results.NoteConverged: "not within 10s", results.NoteReadBackError: "no responders"}
	s.write(1, 1, 7, 70)
	s.final(7, 0).Outcome = bench.Rejected
	sum := s.analyze()
	c := checkNamed(t, sum, "recovered")
	if sum.Verdict != VerdictUnknown || c.Anomaly != AnomalyNeverCameBack {
		t.Errorf("verdict %s: %+v", sum.Verdict, c)
	}
	wantNumbers(t, c.Why, "67")
	messages.Check(t, "no key is readable", c.Why)

	s.final(7, 70)
	if sum := s.analyze(); sum.Verdict != VerdictOK {
		t.Errorf("with a successful read: %s, %+v", sum.Verdict, sum.Checks)
	}
	s.Facts.MayLag = true
	for i := range s.Facts.Statuses {
		s.Facts.Statuses[i].Leader = ""
	}
	c = checkNamed(t, s.analyze(), "recovered")
	if c.Anomaly != AnomalyNeverCameBack {
		t.Errorf("without a leader: %+v", c)
	}
	messages.Check(t, "no leader", c.Why)
}
