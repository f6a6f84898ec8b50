package analysis

import (
	"math"
	"strings"
	"testing"
	"time"

	"nines/analysis/internal/verdict"
	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

func TestAgreement(t *testing.T) {
	messages := golden.Open(t)
	up := func(node string, applied, digest uint64) results.Final {
		return results.Final{Node: node, Status: bench.Status{Up: true, Applied: applied, Digest: digest}}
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
			f := facts(time.Second)
			f.Statuses = c.statuses
			got := verdict.agreement(f)
			if got.Verdict != c.want {
				t.Errorf("%s: %s, want %s", got.Verdict, got.Why, c.want)
			}
			messages.Check(t, c.name, got.Why)
			f.Guarantees.Replicated = false
			if got := verdict.agreement(f); got.Verdict != VerdictNA {
				t.Errorf("not replicated: %+v", got)
			}
		})
	}
}

// A system is checked only against the guarantees that it claims.
func TestVerdict(t *testing.T) {
	stale := func(in *Input) { // a final read finds nothing
		in.Samples[len(in.Samples)-1].Result = bench.IdleValue
	}
	for _, c := range []struct {
		name          string
		change        func(*Input)
		want          Verdict
		valid         bool
		linear, stays Verdict
	}{
		{"ok", func(*Input) {}, VerdictOK, true, VerdictOK, VerdictOK},
		{"a lost write", stale, VerdictIllegal, false, VerdictIllegal, VerdictIllegal},
		{"local reads claim no linearizability", func(in *Input) { in.Facts.Guarantees.Reads = "local" }, VerdictOK, true, VerdictNA, VerdictOK},
		{"but durability", func(in *Input) { in.Facts.Guarantees.Reads = "local"; stale(in) }, VerdictIllegal, false, VerdictNA, VerdictIllegal},
		{"a lost write, if nodes had caught up", func(in *Input) {
			in.Facts.Guarantees.Reads, in.Facts.MayLag = "local", true
			stale(in)
		}, VerdictUnknown, true, VerdictNA, VerdictUnknown},
		{"who reads linearizably may not lag", func(in *Input) { in.Facts.MayLag = true; stale(in) }, VerdictIllegal, false, VerdictIllegal, VerdictIllegal},
		{"a lost write in a record with holes", func(in *Input) { in.Facts.Cut = true; stale(in) }, VerdictUnknown, true, VerdictUnknown, VerdictUnknown},
		{"claims nothing", func(in *Input) {
			stale(in)
			in.Facts.Guarantees = results.Guarantees{Reads: "none", Durability: "none"}
		}, VerdictNA, true, VerdictNA, VerdictNA},
		{"says nothing", func(in *Input) { in.Facts.Guarantees.Reads = "" }, VerdictUnknown, true, VerdictUnknown, VerdictOK},
		{"not read back", func(in *Input) { in.Samples = in.Samples[:len(in.Samples)-1] }, VerdictUnknown, true, VerdictOK, VerdictUnknown},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := stallTrial()
			c.change(&in)
			s := Analyze(in, Options{})
			if s.Verdict != c.want || s.Valid != c.valid || s.Checks[0].Verdict != c.linear || s.Checks[1].Verdict != c.stays {
				t.Errorf("verdict %s, valid %v, checks %+v; want %s, %v, %s, %s", s.Verdict, s.Valid, s.Checks, c.want, c.valid, c.linear, c.stays)
			}
		})
	}
}

// TestGates breaks a valid trial in several ways, each of which fails its own check.
func TestGates(t *testing.T) {
	late := func(class bench.Class, by time.Duration, share int) func(*Input) {
		return func(in *Input) {
			for i := range in.Samples {
				if s := &in.Samples[i]; s.Class == class && i%share == 0 {
					s.Sent += by
					s.Done += by
				}
			}
		}
	}
	// warmup delays two thirds of the warm-up's requests.
	warmup := func(by time.Duration) func(*Input) {
		return func(in *Input) {
			for i := range in.Samples {
				if s := &in.Samples[i]; s.Class == bench.Main && s.Due < 0 && i%3 > 0 {
					s.Sent += by
					s.Done += by
				}
			}
		}
	}
	for _, c := range []struct {
		gate   string
		change func(*Input)
	}{
		{"", func(*Input) {}},
		{"", late(bench.Main, 9*msec, 1)},
		{"", late(bench.Main, 11*msec, 101)},
		{"generator lag", late(bench.Main, 11*msec, 50)},
		{"", warmup(9 * msec)},
		{"generator lag", warmup(11 * msec)},
		{"probe lag", late(bench.Probe, 11*msec, 50)},
		{"finished", func(in *Input) { in.Facts.Failure = "panic: at the disco" }},
		{"accounting", func(in *Input) { in.Facts.Offered++ }},
		{"fault 1 stall", func(in *Input) { in.Faults[0].Evidence = "" }},
		{"fault 1 stall", func(in *Input) { in.Faults[0].Error = "no such node" }},
		{"", func(in *Input) { in.Faults[0].Evidence, in.Faults[0].NA = "", "one node" }},
		{"healthy baseline", func(in *Input) { in.Faults[0].Start = 999 * msec }},
		{"healthy baseline", func(in *Input) {
			for i := range in.Samples {
				if s := &in.Samples[i]; s.Class == bench.Main && s.Due >= 0 && s.Due < 51*msec {
					s.Outcome = bench.Rejected
				}
			}
		}},
		{"enough operations", func(in *Input) {
			kept := in.Samples[:0]
			for i, s := range in.Samples {
				if s.Class != bench.Main || i%32 == 0 {
					kept = append(kept, s)
				}
			}
			in.Samples = kept
			in.Facts.Offered = 312
		}},
		{"correct history", func(in *Input) { in.Facts.Statuses[0].Digest++ }},
	} {
		t.Run(c.gate, func(t *testing.T) {
			in := stallTrial()
			c.change(&in)
			in.Samples = readBack(in.Samples)
			s := Analyze(in, Options{})
			var failed []string
			for _, g := range s.Gates {
				if !g.Pass {
					failed = append(failed, g.Name)
				}
			}
			if got := strings.Join(failed, ", "); got != c.gate || s.Valid != (c.gate == "") {
				t.Errorf("failed: %q, want %q; %v", got, c.gate, reasons(&s))
			}
		})
	}
}

func TestPerOp(t *testing.T) {
	s := Analyze(uncheckedTrial(), Options{})
	// There are 10,000 operations and 2,000 probes, minus the few that are due in the last millisecond
	// and complete at 10 s.
	n := 12000.0
	if p := s.PerOp; p.CPU < 12e6/n || p.CPU > 12e6/(n-3) || p.Messages < 2 || p.Messages > 2.001 || p.Bytes < 200 || p.Bytes > 200.1 || p.Syncs < 0.5 || p.Syncs > 0.501 {
		t.Errorf("%+v, want 1000 µs, 2 messages, 200 bytes, half a sync", p)
	}
	for _, host := range []string{"endpoints", "kubernetes"} { // the load generator's CPU time alone is not a metric of the system
		in := uncheckedTrial()
		in.Facts.Host = host
		if p := Analyze(in, Options{}).PerOp; !math.IsNaN(p.CPU) {
			t.Errorf("on %s an operation takes %v µs", host, p.CPU)
		}
	}
}

// A history without responses, or without reads, does not count as correct.
func TestNothingToCheck(t *testing.T) {
	write := bench.Sample{Session: 1, Key: 1, Arg: 1, Kind: bench.Write, Class: bench.Main, Done: msec, Outcome: bench.OK}
	silent := write
	silent.Outcome, silent.Done = bench.Unknown, bench.Never
	read := bench.Sample{Session: 1, Key: 1, Result: 1, Kind: bench.Read, Class: bench.Final, Sent: 2 * msec, Done: 3 * msec, Outcome: bench.OK}
	for _, c := range []struct {
		name                  string
		ops                   []bench.Sample
		linearizable, durable Verdict
	}{
		{"nothing answered", []bench.Sample{silent}, VerdictNA, VerdictNA},
		{"nothing read", []bench.Sample{write}, VerdictNA, VerdictUnknown},
		{"read back", []bench.Sample{write, read}, VerdictOK, VerdictOK},
	} {
		in := Input{Facts: facts(time.Second), Samples: c.ops}
		got := Analyze(in, Options{}).Checks
		if got[0].Verdict != c.linearizable || got[1].Verdict != c.durable {
			t.Errorf("%s: %+v", c.name, got[:2])
		}
	}
}
