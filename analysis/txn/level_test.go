package txn

import (
	"math/rand/v2"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/testenv"
)

// Each history satisfies a level and all weaker ones. The next stronger level reports the anomaly.
func TestLevels(t *testing.T) {
	for name, c := range map[string]struct {
		st        testHistory
		strongest Level // empty if it satisfies none
		anomaly   string
	}{
		"stale read": {historyOf(at(0, 1, 1, app(1, 7)), at(2, 3, 2, list(1))), Serializable, ReadSkew + ofRealTime},
		"write skew": {historyOf(at(0, 9, 1, list(1), app(2, 7)), at(0, 9, 2, list(2), app(1, 8))), SnapshotIsolation, WriteSkew},
		"long fork": {historyOf(at(0, 9, 1, write(1, 7)), at(0, 9, 2, write(2, 8)), at(0, 9, 3, read(1, 7), read(2, 0)), at(0, 9, 4, read(1, 0), read(2, 8))),
			ReadCommitted, NonAdjacent},
		"write skew of two writers of one key": {historyOf(at(0, 9, 1, list(1), app(2, 7), app(3, 7)), at(0, 9, 2, list(2), app(1, 8), app(3, 8))), ReadCommitted, NoOrder},
		"read skew":                            {historyOf(at(0, 9, 1, app(1, 7), app(2, 7)), at(0, 9, 2, list(1, 7), list(2))), ReadCommitted, ReadSkew},
		"lost update":                          {historyOf(at(0, 9, 1, read(1, 0), write(1, 7)), at(0, 9, 2, read(1, 0), write(1, 8))), ReadCommitted, LostUpdate},
		"non-repeatable read":                  {historyOf(at(0, 9, 1, write(1, 7)), at(0, 9, 2, read(1, 0), read(1, 7))), ReadCommitted, Internal},
		"circular flow":                        {historyOf(at(0, 9, 1, app(1, 7), list(2), list(2, 8)), at(0, 9, 2, app(2, 8), list(1, 7))), "", Circular},
		"intermediate read":                    {historyOf(at(0, 9, 1, write(1, 7), write(1, 8)), at(0, 9, 2, read(1, 7))), "", Intermediate},
	} {
		t.Run(name, func(t *testing.T) {
			satisfied, anomaly := false, ""
			for _, level := range Levels() {
				satisfied = satisfied || level == c.strongest
				got := Check(t.Context(), c.st.samples, c.st.records, Options{Level: level})
				if got.Verdict != map[bool]Verdict{true: OK, false: Illegal}[satisfied] {
					t.Fatalf("%s: %s: %s", level, got.Verdict, got.Why)
				}
				if !satisfied {
					anomaly = got.Anomalies[0].Name
				}
			}
			if anomaly != c.anomaly {
				t.Errorf("the anomaly is %s, want %s", anomaly, c.anomaly)
			}
		})
	}
}

// Long histories of a correct snapshot-isolated system get a verdict, even with blind writes and without
// final reads.
func TestLongSnapshotHistories(t *testing.T) {
	for name, kinds := range map[string][2]bench.Kind{"lists": {bench.List, bench.Append}, "registers": {bench.Read, bench.Write}} {
		for seed := range testenv.Seeds[uint64](1, 5) {
			r := rand.New(rand.NewPCG(seed, 2))
			var st testHistory
			for i := range 1000 {
				// A transaction is in flight for at least as long as its snapshot can be old.
				commit := time.Duration(10*i + 100)
				s := bench.Sample{Sent: commit - time.Duration(70+r.IntN(20)), Done: commit + time.Duration(r.IntN(30)), Session: uint64(i), Arg: uint64(i + 1),
					Kind: bench.Transact, Outcome: bench.OK, Class: bench.Main}
				txn := &bench.Txn{}
				for j := range 1 + r.IntN(4) {
					txn.Micros = append(txn.Micros, bench.Micro{Kind: kinds[r.IntN(2)], Key: uint64(i/50 + r.IntN(8)), Arg: uint64(4*i + j + 1)})
				}
				st.samples, st.records = append(st.samples, s), append(st.records, bench.TxnRecord{ID: s.Arg, Txn: txn})
			}
			st.playWeakly(r, SnapshotIsolation, 3, true)
			if got := Check(t.Context(), st.samples, st.records, Options{Level: SnapshotIsolation}); got.Verdict != OK {
				t.Errorf("%s, seed %d: %s: %s", name, seed, got.Verdict, got.Why)
			}
			if got := Check(t.Context(), st.samples, st.records, Options{Level: Serializable}); got.Verdict != Illegal {
				t.Errorf("%s, seed %d: the history has no write skew: %s", name, seed, got.Why)
			}
		}
	}
}
