package analysis

import (
	"slices"
	"testing"

	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

// transact adds a successful transaction. found has the results of its first micro-operations.
func (s *script) transact(at float64, node int, micros []bench.Micro, found ...bench.Found) *bench.Sample {
	id := uint64(1000 + len(s.Txns))
	found = append(found, make([]bench.Found, len(micros)-len(found))...)
	s.Facts.Txns = true
	s.Txns = append(s.Txns, bench.TxnRecord{ID: id, Txn: &bench.Txn{Micros: micros}, Reply: &bench.TxnReply{Found: found}})
	return s.op(at, node, bench.Sample{Kind: bench.Transact, Class: bench.Main, Key: micros[0].Key, Arg: id})
}

func (s *script) append(at float64, node int, key, element uint64) *bench.Sample {
	return s.transact(at, node, []bench.Micro{{Kind: bench.Append, Key: key, Arg: element}})
}

func (s *script) list(at float64, node int, key uint64, elements ...uint64) *bench.Sample {
	return s.transact(at, node, []bench.Micro{{Kind: bench.List, Key: key}}, bench.Found{List: elements})
}

// abandon turns the last transaction into one without a response.
func (s *script) abandon() {
	s.Samples[len(s.Samples)-1].Outcome, s.Txns[len(s.Txns)-1].Reply = bench.Unknown, nil
}

// An invented value is a violation even on a system that guarantees nothing.
func TestIntegrity(t *testing.T) {
	messages := golden.Open(t)
	invented := func(s *script) { s.read(5, 1, 7, 99) }
	one := func(kind bench.Kind, key, arg uint64) []bench.Micro {
		return []bench.Micro{{Kind: kind, Key: key, Arg: arg}}
	}
	scan := func(from uint64) func(*script) {
		return func(s *script) {
			s.Facts.Object = bench.Ranges
			s.transact(5, 1, one(bench.Scan, from, 5), bench.Found{List: []uint64{70, 80}})
		}
	}
	for _, c := range []struct {
		name    string
		history func(*script)
		want    Verdict // empty if the check is not listed
	}{
		{"invented", invented, VerdictIllegal},
		{"another key's", func(s *script) { s.read(5, 1, 7, 80); s.read(6, 1, 8, 70) }, VerdictIllegal},
		{"not yet written", func(s *script) { s.read(0.5, 1, 7, 70) }, VerdictIllegal},
		{"in a final read", func(s *script) { s.final(9, 99) }, VerdictIllegal},
		{"found by a swap", func(s *script) { s.op(5, 1, bench.Sample{Kind: bench.CAS, Key: 7, Expect: 70, Arg: 71, Result: 99}) }, VerdictIllegal},
		{"in a list", func(s *script) { s.append(3, 1, 9, 90); s.list(5, 1, 9, 90, 99) }, VerdictIllegal},
		{"popped", func(s *script) { s.transact(5, 1, one(bench.Pop, 9, 0), bench.Found{Value: 99}) }, VerdictIllegal},
		{"scanned", scan(8), VerdictIllegal},
		{"before the corruption", func(s *script) { invented(s.fault("corrupt(n1)", 6, 7)) }, VerdictIllegal},
		{"after a corruption that it survives", func(s *script) {
			invented(s.fault("corrupt(n1)", 3, 4))
			s.Facts.Guarantees = s.Facts.Guarantees.With(results.Declared{Durability: "corruption"})
		}, VerdictIllegal},

		{"after the corruption", func(s *script) { invented(s.fault("corrupt(n1)", 3, 4)) }, VerdictNA},
		{"turned off", func(s *script) { invented(s); s.Facts.Guarantees.Declared.Reads = "none" }, VerdictNA},

		{"stale", func(s *script) { s.read(5, 1, 7, bench.IdleValue) }, ""},
		{"of a rejected write", func(s *script) { s.write(3, 1, 7, 71).Outcome = bench.Rejected; s.read(5, 1, 7, 71) }, ""},
		{"a correct scan", scan(6), ""},
		{"a counter", func(s *script) {
			s.transact(3, 1, one(bench.Add, 9, 1))
			s.transact(4, 1, one(bench.Add, 9, 1), bench.Found{Value: 1})
			s.read(5, 1, 9, 2)
		}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(results.Guarantees{Reads: results.NotGuaranteed, Txns: results.NotGuaranteed, Survives: results.DurableNever})
			s.write(1, 1, 7, 70)
			s.write(1, 1, 8, 80)
			c.history(s)
			s.final(7, 70)
			s.final(8, 80)
			sum, got := s.analyze(), Check{}
			if i := slices.IndexFunc(sum.Checks, func(c Check) bool { return c.Name == "integrity" }); i >= 0 {
				got = sum.Checks[i]
			}
			if got.Verdict != c.want || (len(got.Witness) > 0) != (c.want != "") {
				t.Errorf("%q with %d operations: %s; want %q", got.Verdict, len(got.Witness), got.Why, c.want)
			}
			if c.want != "" {
				messages.Check(t, c.name, got.Why)
			}
			if (sum.Verdict == VerdictIllegal) != (c.want == VerdictIllegal) {
				t.Errorf("the trial's verdict is %s", sum.Verdict)
			}
		})
	}
}

// Synchronous Patroni may show a commit that was canceled, and lose it in a failover.
func TestUnacknowledgedReads(t *testing.T) {
	canceled := func(s *script) {
		s.append(4, 1, 7, 71)
		s.abandon()
		s.list(5, 1, 7, 70, 71)
	}
	failover := func(s *script) { canceled(s.elect(20, 2, "n2", "n3")) }
	for _, c := range []struct {
		name    string
		history func(*script)
		want    Verdict
		anomaly string
	}{
		{"documented", failover, VerdictNA, "incompatible-order"},
		{"not documented", func(s *script) { failover(s); s.Facts.Guarantees.UnacknowledgedReads = false }, VerdictIllegal, "incompatible-order"},
		{"declared", func(s *script) { failover(s); s.Facts.Guarantees.Declared.Isolation = "read-committed" }, VerdictIllegal, "incompatible-order"},
		{"without a failover", canceled, VerdictIllegal, "incompatible-order"},
		{"an acknowledged commit saw it", func(s *script) {
			failover(s)
			s.transact(6, 1, []bench.Micro{{Kind: bench.List, Key: 7}, {Kind: bench.Append, Key: 8, Arg: 80}}, bench.Found{List: []uint64{70, 71}})
			s.list(70, 2, 8, 80).Class = bench.Final
		}, VerdictIllegal, "incompatible-order"},
		{"beside another anomaly", func(s *script) { failover(s); s.list(30, 2, 7, 72, 70) }, VerdictIllegal, "incompatible-order"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(results.Guarantees{Reads: "primary", Txns: "read-committed", Survives: results.DurableOnPowerLoss, UnacknowledgedReads: true})
			s.fault("isolate(leader)", 3, 29).append(1, 1, 7, 70)
			c.history(s)
			s.append(21, 2, 7, 72)
			s.list(70, 2, 7, 70, 72).Class = bench.Final
			if got := checkNamed(t, s.analyze(), "isolated"); got.Verdict != c.want || got.Anomaly != c.anomaly {
				t.Errorf("%s, %q: %s", got.Verdict, got.Anomaly, got.Why)
			}
		})
	}
}
