package txn

import (
	"math/rand/v2"
	"slices"
	"testing"

	"nines/bench"
	"nines/internal/testenv"
)

// An attempt is a transaction that may have committed. found is nil if it was not answered.
type attempt struct {
	micros []bench.Micro
	found  []bench.Found
}

func attemptsOf(st testHistory) (all []attempt) {
	for _, s := range st.samples {
		if s.Outcome != bench.OK && s.Outcome != bench.Unknown {
			continue
		}
		a := attempt{[]bench.Micro{{Kind: s.Kind, Key: s.Key, Arg: s.Arg, Expect: s.Expect}}, []bench.Found{{Value: s.Result}}}
		switch {
		case s.Kind == bench.Transact:
			r := st.records[slices.IndexFunc(st.records, func(r bench.TxnRecord) bool { return r.ID == s.Arg })]
			if a.micros = r.Txn.Micros; r.Reply != nil {
				a.found = r.Reply.Found
			}
		case s.Kind == bench.CAS && s.Outcome == bench.OK && s.Result != s.Expect:
			a.micros[0].Kind = bench.Read
		}
		if s.Outcome != bench.OK {
			a.found = nil
		}
		all = append(all, a)
	}
	return all
}

// A commitLog is a sequence of commits: the state before the first and after each, and what each wrote.
type commitLog struct {
	states  []store
	written [][]bench.Micro
}

func writesKey(micros []bench.Micro, key uint64) bool {
	return slices.ContainsFunc(micros, func(m bench.Micro) bool { return m.Key == key && writes(m) })
}

// withWrites returns a state with the writes among micros applied.
func withWrites(state store, micros []bench.Micro) store {
	t := &bench.Txn{}
	for _, m := range micros {
		if m.Kind == bench.CAS && writes(m) {
			m.Kind = bench.Write
		}
		if writes(m) {
			t.Micros = append(t.Micros, m)
		}
	}
	after, _, _ := state.apply(t, true)
	return after
}

// explainedBy reports whether micro-operation i fits a state with the transaction's earlier writes on top.
func (a attempt) explainedBy(state store, i int) bool {
	m, state := a.micros[i], withWrites(state, a.micros[:i])
	if m.Kind == bench.CAS && state.value(m.Key) != m.Expect {
		return false
	}
	return a.found == nil || found(&m, &a.found[i], state[m.Key], state.value(m.Key))
}

// allows reports whether a transaction can commit next. It follows the state-based definitions of Crooks
// et al., "Seeing is Believing", PODC 2017, which use no dependency graph.
func (c commitLog) allows(a attempt, level Level) bool {
	latest := len(c.states) - 1
	if level == ReadCommitted {
		for i, m := range a.micros {
			states := c.states
			if writesKey(a.micros[:i], m.Key) {
				states = states[latest:]
			}
			if !slices.ContainsFunc(states, func(s store) bool { return a.explainedBy(s, i) }) {
				return false
			}
		}
		return true
	}
	for snapshot := latest; snapshot >= 0; snapshot-- {
		if snapshot < latest && slices.ContainsFunc(a.micros, func(m bench.Micro) bool { return writes(m) && writesKey(c.written[snapshot], m.Key) }) {
			return false
		}
		fits := true
		for i := range a.micros {
			fits = fits && a.explainedBy(c.states[snapshot], i)
		}
		if fits {
			return true
		}
	}
	return false
}

// then returns the log with one more commit.
func (c commitLog) then(a attempt) commitLog {
	after := withWrites(c.states[len(c.states)-1], a.micros)
	return commitLog{append(slices.Clip(c.states), after), append(slices.Clip(c.written), a.micros)}
}

// satisfies is the oracle for snapshot isolation and read committed. It tries every commit order.
func satisfies(c commitLog, left []attempt, level Level) bool {
	if !slices.ContainsFunc(left, func(a attempt) bool { return a.found != nil }) {
		return true
	}
	for i, a := range left {
		if c.allows(a, level) && satisfies(c.then(a), slices.Delete(slices.Clone(left), i, i+1), level) {
			return true
		}
	}
	return false
}

// playWeakly runs the transactions of a history in order at a weak level, and records their results. A
// read sees a state that is up to lag commits old.
func (st *testHistory) playWeakly(r *rand.Rand, level Level, lag int, detectConflicts bool) {
	c := commitLog{states: []store{{}}}
	for i := range st.samples {
		s, rec := &st.samples[i], &st.records[i]
		if s.Outcome == bench.Rejected {
			continue
		}
		latest := len(c.states) - 1
		a, snapshot := attempt{micros: rec.Txn.Micros}, max(0, latest-r.IntN(lag+1))
		for j := range a.micros {
			m := &a.micros[j]
			if level == ReadCommitted {
				if snapshot = max(0, latest-r.IntN(lag+1)); writesKey(a.micros[:j], m.Key) {
					snapshot = latest
				}
			}
			state := withWrites(c.states[snapshot], a.micros[:j])
			f := bench.Found{Value: state.value(m.Key)}
			switch m.Kind {
			case bench.CAS:
				m.Expect = f.Value
			case bench.List:
				f = bench.Found{List: state[m.Key]}
			}
			a.found = append(a.found, f)
		}
		if detectConflicts && !c.allows(a, level) {
			s.Outcome = bench.Rejected
			continue
		}
		c = commitLog{append(c.states, withWrites(c.states[latest], a.micros)), append(c.written, a.micros)}
		if s.Outcome == bench.OK {
			rec.Reply = &bench.TxnReply{Found: a.found}
		}
	}
}

// TestWeakOracle compares Check with the oracle on small random histories, which come from systems with
// weak isolation or from a serializable one, and may be damaged.
func TestWeakOracle(t *testing.T) {
	n := testenv.Seeds(600, 6000)
	for name, sh := range map[string]shape{
		"lists":           {txns: 6, micros: 4, mutation: 0.9},
		"registers":       {txns: 6, micros: 3, registers: 1, mutation: 0.9},
		"both":            {txns: 6, micros: 4, registers: 0.4, mutation: 0.9},
		"repeated values": {txns: 5, micros: 3, registers: 0.7, mutation: 0.9, repeats: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			strongest := map[Level]int{}
			for seed := 0; seed < n && !t.Failed(); seed++ {
				st := randomWeak(rand.New(rand.NewPCG(uint64(seed), 1)), sh)
				best := Level("none")
				for _, level := range []Level{ReadCommitted, SnapshotIsolation} {
					legal := satisfies(commitLog{states: []store{{}}}, attemptsOf(st), level)
					got := Check(t.Context(), st.samples, st.records, Options{Level: level})
					if (got.Verdict != Unknown || !sh.repeats) && got.Verdict != map[bool]Verdict{true: OK, false: Illegal}[legal] {
						t.Errorf("seed %d, %s: the oracle says legal=%v, but the verdict is %s: %s\n%v", seed, level, legal, got.Verdict, got.Why, st)
					}
					if legal {
						best = level
					}
				}
				if best == SnapshotIsolation && serializable(st, false) {
					best = Serializable
				}
				strongest[best]++
			}
			t.Log(strongest)
			if len(strongest) < 4 {
				t.Errorf("the histories do not tell all levels apart: %v", strongest)
			}
		})
	}
}

func randomWeak(r *rand.Rand, sh shape) testHistory {
	if r.IntN(4) == 0 {
		sh.plain = 0.2
		return random(r, sh).shared()
	}
	st, _ := schedule(r, sh)
	st.playWeakly(r, []Level{SnapshotIsolation, SnapshotIsolation, ReadCommitted}[r.IntN(3)], 3, r.IntN(2) == 0)
	for range r.IntN(3) {
		st.mutate(r)
	}
	return st
}
