package verdict

import (
	"slices"
	"testing"

	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/golden"
)

// An invented value is a violation even on a system that guarantees nothing.
func TestIntegrity(t *testing.T) {
	messages := golden.Open(t)
	invented := func(s *recordtest.Script) { s.Read(5, 1, 7, 99) }
	one := func(kind bench.Kind, key, arg uint64) []bench.Micro {
		return []bench.Micro{{Kind: kind, Key: key, Arg: arg}}
	}
	scan := func(from uint64) func(*recordtest.Script) {
		return func(s *recordtest.Script) {
			s.Facts.Object = bench.Ranges
			s.Transact(5, 1, one(bench.Scan, from, 5), bench.Found{List: []uint64{70, 80}})
		}
	}
	for _, c := range []struct {
		name    string
		history func(*recordtest.Script)
		want    Verdict // empty if the check is not listed
	}{
		{"invented", invented, VerdictIllegal},
		{"another key's", func(s *recordtest.Script) { s.Read(5, 1, 7, 80); s.Read(6, 1, 8, 70) }, VerdictIllegal},
		{"not yet written", func(s *recordtest.Script) { s.Read(0.5, 1, 7, 70) }, VerdictIllegal},
		{"in a final read", func(s *recordtest.Script) { s.Final(9, 99) }, VerdictIllegal},
		{"found by a swap", func(s *recordtest.Script) {
			s.Op(5, 1, bench.Sample{Kind: bench.CAS, Key: 7, Expect: 70, Arg: 71, Result: 99})
		}, VerdictIllegal},
		{"in a list", func(s *recordtest.Script) { s.Append(3, 1, 9, 90); s.List(5, 1, 9, 90, 99) }, VerdictIllegal},
		{"popped", func(s *recordtest.Script) { s.Transact(5, 1, one(bench.Pop, 9, 0), bench.Found{Value: 99}) }, VerdictIllegal},
		{"scanned", scan(8), VerdictIllegal},
		{"before the corruption", func(s *recordtest.Script) { invented(s.Fault("corrupt(n1)", 6, 7)) }, VerdictIllegal},
		{"after a corruption that it survives", func(s *recordtest.Script) {
			invented(s.Fault("corrupt(n1)", 3, 4))
			s.Facts.Guarantees = s.Facts.Guarantees.With(results.Declared{Durability: "corruption"})
		}, VerdictIllegal},

		{"after the corruption", func(s *recordtest.Script) { invented(s.Fault("corrupt(n1)", 3, 4)) }, VerdictNA},
		{"turned off", func(s *recordtest.Script) { invented(s); s.Facts.Guarantees.Declared.Reads = "none" }, VerdictNA},

		{"stale", func(s *recordtest.Script) { s.Read(5, 1, 7, bench.IdleValue) }, ""},
		{"of a rejected write", func(s *recordtest.Script) { s.Write(3, 1, 7, 71).Outcome = bench.Rejected; s.Read(5, 1, 7, 71) }, ""},
		{"a correct scan", scan(6), ""},
		{"a scan that reaches the test of the write privilege", func(s *recordtest.Script) {
			s.Facts.Object = bench.Ranges
			s.Transact(5, 1, one(bench.Scan, 6, 5), bench.Found{List: []uint64{70, 80, bench.UntrackedValue}})
		}, ""},
		{"a counter", func(s *recordtest.Script) {
			s.Transact(3, 1, one(bench.Add, 9, 1))
			s.Transact(4, 1, one(bench.Add, 9, 1), bench.Found{Value: 1})
			s.Read(5, 1, 9, 2)
		}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := recordtest.NewScript(results.Guarantees{Reads: results.NotGuaranteed, Txns: results.NotGuaranteed, Survives: results.DurableNever})
			s.Write(1, 1, 7, 70)
			s.Write(1, 1, 8, 80)
			c.history(s)
			s.Final(7, 70)
			s.Final(8, 80)
			sum, got := analyze(s.Input), Check{}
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
