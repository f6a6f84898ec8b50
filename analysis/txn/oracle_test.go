package txn

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"nines/bench"
	"nines/internal/testenv"
)

// serializable is the oracle, for at most 20 transactions. It tries every order against the simplest
// possible model.
func serializable(st testHistory, strict bool) bool {
	type work struct {
		s     bench.Sample
		txn   *bench.Txn
		found []bench.Found
	}
	var all []work
	byID := map[uint64]bench.TxnRecord{}
	for _, r := range st.records {
		byID[r.ID] = r
	}
	for _, s := range st.samples {
		if s.Outcome == bench.Rejected || s.Outcome == bench.Dropped {
			continue
		}
		w := work{s: s}
		if s.Kind == bench.Transact {
			w.txn = byID[s.Arg].Txn
			if s.Outcome == bench.OK {
				w.found = byID[s.Arg].Reply.Found
			}
		} else {
			w.txn = &bench.Txn{Micros: []bench.Micro{{Kind: s.Kind, Key: s.Key, Arg: s.Arg, Expect: s.Expect}}}
			w.found = []bench.Found{{Value: s.Result}}
		}
		all = append(all, w)
	}
	precedes := func(a, b bench.Sample) bool {
		session := a.Session == b.Session && a.Done <= b.Sent && (a.Sent < b.Sent || a.Done < b.Done)
		return strict && a.Outcome == bench.OK && (a.Done < b.Sent || session)
	}
	seen := map[string]bool{}
	var try func(taken uint32, w store) bool
	try = func(taken uint32, w store) bool {
		state := fmt.Sprint(taken, w)
		if seen[state] {
			return false
		}
		seen[state] = true
		complete := true
	next:
		for i, x := range all {
			if taken>>i&1 == 1 {
				continue
			}
			complete = complete && x.s.Outcome != bench.OK
			for j, y := range all {
				if taken>>j&1 == 0 && precedes(y.s, x.s) {
					continue next
				}
			}
			after, found, ok := w.apply(x.txn, x.s.Kind == bench.Transact)
			if !ok {
				continue
			}
			if x.s.Outcome == bench.OK {
				for m := range found {
					if x.txn.Micros[m].Kind == bench.Write || x.txn.Micros[m].Kind == bench.Append {
						continue
					}
					if found[m].Value != x.found[m].Value || !slices.Equal(found[m].List, x.found[m].List) {
						continue next
					}
				}
			}
			if try(taken|1<<i, after) {
				return true
			}
		}
		return complete
	}
	return try(0, store{})
}

// TestOracle compares Check with the oracle on small random histories. Check must reject exactly the
// illegal ones, and always reach a verdict.
func TestOracle(t *testing.T) {
	kinds := []struct {
		name  string
		shape shape
		n     int
	}{
		{"few", shape{txns: 5, micros: 3, registers: 0.7, mutation: 1}, 40_000},
		{"lists", shape{txns: 7, micros: 4, mutation: 0.9}, 20_000},
		{"more transactions", shape{txns: 10, micros: 3, mutation: 0.9}, 5_000},
		{"registers", shape{txns: 7, micros: 3, registers: 1, plain: 0.2, mutation: 0.9}, 25_000},
		{"repeated values", shape{txns: 7, micros: 3, registers: 0.7, plain: 0.1, mutation: 0.9, repeats: true}, 10_000},
		{"both", shape{txns: 7, micros: 4, registers: 0.4, plain: 0.1, mutation: 0.9}, 10_000},
	}
	names := map[string]int{}
	for _, k := range kinds {
		t.Run(k.name, func(t *testing.T) {
			n := testenv.Seeds(k.n/20, k.n)
			var mu sync.Mutex
			illegal, rejected, legal := 0, 0, 0
			var wg sync.WaitGroup
			const workers = 2
			for w := range workers {
				wg.Go(func() {
					for seed := w; seed < n && !t.Failed(); seed += workers {
						st := random(rand.New(rand.NewPCG(uint64(seed), uint64(k.n))), k.shape).shared()
						ok, got := compareWithOracle(t, st)
						mu.Lock()
						if ok {
							legal++
						} else {
							illegal++
						}
						if got.Verdict == Illegal {
							rejected++
							for _, a := range got.Anomalies {
								names[a.Name]++
							}
						}
						mu.Unlock()
					}
				})
			}
			wg.Wait()
			t.Logf("%d legal, %d illegal, %d rejected", legal, illegal, rejected)
			if share := float64(legal) / float64(n); share < 0.2 || share > 0.9 {
				t.Errorf("%.2f of the histories are legal: want plenty of both", share)
			}
		})
	}
	t.Log(names)
}

// shared removes the plain operations on keys that no transaction uses, which another checker handles.
func (st testHistory) shared() testHistory {
	used := map[uint64]bool{}
	for _, r := range st.records {
		for _, m := range r.Txn.Micros {
			used[m.Key] = true
		}
	}
	st.samples = slices.DeleteFunc(st.samples, func(s bench.Sample) bool { return s.Kind != bench.Transact && !used[s.Key] })
	return st
}

// compareWithOracle checks one history at both levels, and each witness by itself.
func compareWithOracle(t *testing.T, st testHistory) (legal bool, got Result) {
	strict := serializable(st, true)
	got = Check(context.Background(), st.samples, st.records, Options{})
	if got.Verdict == Unknown {
		t.Errorf("no verdict: %s\n%v", got.Why, st)
	}
	if strict && got.Verdict != OK {
		t.Errorf("a legal history is %s: %s\n%v", got.Verdict, got.Why, st)
	}
	if !strict && got.Verdict == OK {
		t.Errorf("an illegal history is %s: %s\n%v", got.Verdict, got.Why, st)
	}
	weak := Check(context.Background(), st.samples, st.records, Options{Level: Serializable})
	if weak.Verdict == Illegal {
		if got.Verdict != Illegal {
			t.Errorf("not serializable, but strict-serializable: %s\n%v", weak.Why, st)
		}
		if strict || serializable(st, false) {
			t.Errorf("a serializable history is %s: %s\n%v", weak.Verdict, weak.Why, st)
		}
	}
	for _, a := range got.Anomalies {
		if len(a.Bad) == 0 || len(a.Bad) != len(a.Picture.Nodes) || a.Why == "" {
			t.Errorf("anomaly %+v\n%v", a, st)
		}
	}
	return strict, got
}

// Check backtracks only on long histories, so this compares the backtracking search with the oracle
// directly.
func TestBacktrackAgreesWithOracle(t *testing.T) {
	seen := map[bool]int{}
	for seed := range testenv.Seeds[uint64](1500, 5000) {
		st := random(rand.New(rand.NewPCG(seed, 3)), shape{txns: 8, micros: 3, registers: 1, mutation: 0.9})
		h, why := newHistory(st.samples, st.records, Options{})
		if why != "" {
			t.Fatal(why)
		}
		h.readRegisters()
		h.link()
		if h.cycles(); len(h.anomalies) > 0 {
			continue
		}
		want := serializable(st, true)
		if got := newSerial(h).backtrack(); got != want {
			t.Fatalf("seed %d: found an order: %v, want %v\n%v", seed, got, want, st)
		}
		seen[want]++
	}
	if seen[false] < 10 || seen[true] < 10 {
		t.Errorf("want plenty of legal and illegal histories: %v", seen)
	}
}
