package analysis

import (
	"strings"
	"testing"

	"nines/bench"
	"nines/results"
)

func TestReplicasAreCompared(t *testing.T) {
	behind := func(f *results.Facts) {
		f.Replicas.Nodes[2] = results.Replica{Node: "n3", Keys: 60, Missing: 40, Different: 2, Example: 5}
		f.Statuses[2].Applied = 750
	}
	down := func(f *results.Facts) { f.Replicas.Nodes[1].Error, f.Statuses[1].Up = "refused", false }
	diverged := func(f *results.Facts) { f.Replicas.Nodes[1].Different = 1 }
	for _, c := range []struct {
		name, fault  string
		change       func(*results.Facts)
		want         Verdict
		anomaly, why string
	}{
		{"equal", "kill(n2)", func(*results.Facts) {}, VerdictOK, "", "3 replicas hold the same 100 keys"},
		{"stuck, although writes may be lost", "kill(n2)", behind, VerdictUnknown, AnomalyNotConverged,
			"n3 differs from the leader n1: it lacks 40 of its 100 keys and has another value for 2 keys (such as key 5), and is at log position 750 of 1424"},
		{"down", "crash(n2)", down, VerdictUnknown, AnomalyNotConverged, "n2 is down"},
		{"up, but not read", "crash(n2)", func(f *results.Facts) { f.Replicas.Nodes[1].Error = "timeout" }, VerdictUnknown, "", "not all replicas were compared: n2 could not be read (timeout)"},
		{"refuses a corrupt file", "corrupt(n2)", down, VerdictOK, "", "2 replicas hold the same 100 keys; n2 refused to run with a file that nines had corrupted"},
		{"another is stuck", "corrupt(n2)", func(f *results.Facts) { down(f); behind(f) }, VerdictUnknown, AnomalyNotConverged, "n3 differs"},
		{"another is down", "corrupt(n2)", func(f *results.Facts) { f.Replicas.Nodes[2].Error, f.Statuses[2].Up = "refused", false }, VerdictUnknown, AnomalyNotConverged, "n3 is down"},
		{"none can be read in an existing cluster", "crash(n2)", func(f *results.Facts) {
			f.Host, f.Replicas = results.Endpoints, &results.Replicas{Nodes: []results.Replica{{Node: "n1", Error: "denied"}, {Node: "n2", Error: "denied"}}}
		}, VerdictNA, "", "no replica could be read: denied"},
		{"diverged", "crash(n2)", diverged, VerdictIllegal, AnomalyDiverged, "both are at log position 1424"},
		{"diverged beyond the guarantees", "corrupt(n2)", diverged, VerdictUnknown, AnomalyDiverged, "whether corrupt(n2) may cause this"},
		{"turned off", "crash(n2)", func(f *results.Facts) { behind(f); f.Guarantees.Declared.Convergence = "none" }, VerdictNA, AnomalyNotConverged, "lacks 40"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(results.Guarantees{Reads: "local", Survives: results.DurableOnCrash}).fault(c.fault, 4, 5)
			s.Faults[0].Nodes = []string{"n2"}
			s.Events = append(s.Events, bench.Event{At: seconds(5), Node: "n2", Kind: bench.EventFailed})
			c.change(&s.Facts)
			if got := checkNamed(t, s.analyze(), "agreement"); got.Verdict != c.want || got.Anomaly != c.anomaly || !strings.Contains(got.Why, c.why) {
				t.Errorf("%s, %q: %s", got.Verdict, got.Anomaly, got.Why)
			}
		})
	}
}

// A service that is gone fails the trial even if it guarantees nothing.
func TestServiceNeverCameBack(t *testing.T) {
	s := newScript(results.Guarantees{Reads: "local", Survives: results.DurableNever}).fault("crash(all)", 2, 3)
	s.Facts.Notes = map[string]string{results.NoteConverged: "not within 10s", results.NoteReadBackError: "no responders"}
	s.write(1, 1, 7, 70)
	s.final(7, 0).Outcome = bench.Rejected
	sum := s.analyze()
	const why = `no key could be read, even 67 s after crash(all) was healed; clients got the error "no responders"`
	if c := checkNamed(t, sum, "recovered"); sum.Verdict != VerdictUnknown || c.Anomaly != AnomalyNeverCameBack || c.Why != why {
		t.Errorf("verdict %s: %+v", sum.Verdict, c)
	}

	s.final(7, 70)
	if sum := s.analyze(); sum.Verdict != VerdictOK {
		t.Errorf("with a successful read: %s, %+v", sum.Verdict, sum.Checks)
	}
	s.Facts.MayLag = true
	for i := range s.Facts.Statuses {
		s.Facts.Statuses[i].Leader = ""
	}
	if c := checkNamed(t, s.analyze(), "recovered"); !strings.Contains(c.Why, "had no leader") {
		t.Errorf("without a leader: %+v", c)
	}
}
