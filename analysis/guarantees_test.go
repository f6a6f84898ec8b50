package analysis

import (
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/bench"
	"nines/internal/test/golden"
	"nines/results"
)

// A script builds the history of a trial on three servers, in which n1 is the first leader.
type script struct{ Input }

func newScript(g results.Guarantees) *script {
	s := &script{Input{Facts: facts(time.Minute)}}
	g.Replicated, g.Source = true, "https://example.org/guarantees"
	s.Facts.Nodes, s.Facts.Guarantees = []string{"n1", "n2", "n3"}, g.WithDurability(g.Survives, g.AsyncReplication)
	s.Facts.Replicas = &results.Replicas{Reference: "n1", Waited: 20 * time.Second}
	for _, n := range s.Facts.Nodes {
		s.Facts.Replicas.Nodes = append(s.Facts.Replicas.Nodes, results.Replica{Node: n, Keys: 100})
		s.Facts.Statuses = append(s.Facts.Statuses, results.Final{Node: n, Status: bench.Status{Up: true, Leader: "n1", Term: 1, Applied: 1424}})
	}
	return s.elect(-5, 1, "n1", "n2", "n3")
}

func seconds(s float64) time.Duration { return time.Duration(s * float64(time.Second)) }

// elect makes the first node the leader, and the others its followers.
func (s *script) elect(at float64, term uint64, leader string, followers ...string) *script {
	s.Events = append(s.Events, bench.Event{At: seconds(at), Node: leader, Kind: bench.EventLeader, Term: term})
	for _, n := range followers {
		s.Events = append(s.Events, bench.Event{At: seconds(at), Node: n, Kind: bench.EventFollows, Detail: leader, Term: term})
	}
	return s
}

func (s *script) fault(text string, from, to float64) *script {
	s.Faults = append(s.Faults, bench.Interval{Fault: text, Start: seconds(from), Injected: seconds(from), HealFrom: seconds(to), End: seconds(to), Evidence: "done"})
	return s
}

// op adds a successful operation at node n1, n2 or n3, which the caller may still change.
func (s *script) op(at float64, node int, op bench.Sample) *bench.Sample {
	op.Due, op.Sent, op.Done = seconds(at), seconds(at), seconds(at)+msec
	op.Node, op.Session, op.Outcome = uint16(node-1), uint64(len(s.Samples)+1), bench.OK
	s.Samples = append(s.Samples, op)
	return &s.Samples[len(s.Samples)-1]
}

func (s *script) write(at float64, node int, key, value uint64) *bench.Sample {
	return s.op(at, node, bench.Sample{Kind: bench.Write, Class: bench.Main, Key: key, Arg: value})
}

func (s *script) read(at float64, node int, key, value uint64) *bench.Sample {
	return s.op(at, node, bench.Sample{Kind: bench.Read, Class: bench.Main, Key: key, Result: value})
}

func (s *script) final(key, value uint64) *bench.Sample {
	return s.op(70, 1, bench.Sample{Kind: bench.Read, Class: bench.Final, Key: key, Result: value})
}

func (s *script) analyze() Summary { return Analyze(s.Input, Options{}) }

func checkNamed(t *testing.T, s Summary, name string) Check {
	t.Helper()
	i := slices.IndexFunc(s.Checks, func(c Check) bool { return c.Name == name })
	if i < 0 {
		t.Fatalf("no check %q in %+v", name, s.Checks)
	}
	return s.Checks[i]
}

// A lost write is always found. It is a violation if the guarantees cover what really happened.
func TestLossAgainstGuarantees(t *testing.T) {
	messages := golden.Open(t)
	const async, sync = true, false
	for _, c := range []struct {
		name     string
		survives results.DurabilityLevel
		async    bool
		declared string
		fault    string
		failover bool
		want     Verdict // ok if the loss is waived
	}{
		{"fsync always, no failover", results.DurableOnPowerLoss, async, "", "kill(all)", false, VerdictIllegal},
		{"fsync always, failover", results.DurableOnPowerLoss, async, "", "kill(leader)", true, VerdictOK},
		{"synchronous failover", results.DurableOnPowerLoss, sync, "", "isolate(leader)", true, VerdictIllegal},
		{"no fsync, crash", results.DurableOnCrash, sync, "", "crash(all)", true, VerdictIllegal},
		{"no fsync, power loss", results.DurableOnCrash, sync, "", "kill(n2)", true, VerdictOK},
		{"in memory, no restart", results.DurableUntilRestart, async, "", "isolate(follower)", false, VerdictIllegal},
		{"in memory, crash", results.DurableUntilRestart, async, "", "crash(all)", false, VerdictOK},
		{"damaged files", results.DurableOnPowerLoss, sync, "", "corrupt(n1)", false, VerdictOK},
		{"declared stronger", results.DurableNever, async, "crash", "crash(leader)", true, VerdictIllegal},
		{"declared weaker", results.DurableOnPowerLoss, sync, "crash", "kill(all)", false, VerdictOK},
		{"turned off", results.DurableOnPowerLoss, sync, "none", "isolate(n3)", false, VerdictOK},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(results.Guarantees{Reads: "local", Survives: c.survives, AsyncReplication: c.async}).fault(c.fault, 4, 8)
			s.Facts.Guarantees = s.Facts.Guarantees.With(results.Declared{Durability: c.declared})
			s.Faults = append(s.Faults, bench.Interval{Fault: "corrupt(all)", NA: "not supported"}) // an unsupported fault is never injected, so it must not count
			if c.failover {
				s.elect(6, 2, "n2", "n3")
			}
			s.write(3, 1, 7, 70)
			s.final(7, bench.IdleValue)
			sum := s.analyze()
			got := checkNamed(t, sum, "durable")
			if got.Anomaly != AnomalyLostWrite || got.Keys != 1 || len(got.Witness) != 2 {
				t.Errorf("the loss is not reported: %+v", got)
			}
			if sum.Verdict != c.want {
				t.Errorf("verdict %s, want %s: %+v", sum.Verdict, c.want, got)
			}
			if c.want == VerdictOK {
				if got.Observed != VerdictIllegal || got.Waiver == "" {
					t.Errorf("the loss is not waived: %+v", got)
				}
				messages.Check(t, c.name, got.Waiver)
			}
		})
	}
}

func TestDurabilityNeeded(t *testing.T) {
	for _, c := range []struct {
		fault, picked string
		want          results.DurabilityLevel
	}{
		{"isolate(leader)", "", results.DurableUntilRestart},
		{"pause(n1) + host-down(random(2))", "", results.DurableOnCrash},
		{"host-down(n1) + kill(n1)", "", results.DurableOnPowerLoss},
		{"restart(rolling)", "", results.DurableOnPowerLoss},
		{"restart(rolling, graceful)", "", results.DurableOnCrash},
		{`mark("kill(all) \" corrupt(n1)")`, "", results.DurableUntilRestart},
		{"one-of(kill(random(2)), crash(n1))", "crash(n1)", results.DurableOnCrash},
		{"one-of(pause(n1), crash(n1)) + kill(n2)", "pause(n1)", results.DurableOnPowerLoss},
	} {
		if got := record.DurabilityNeeded(&bench.Interval{Fault: c.fault, Picked: c.picked}); got != c.want {
			t.Errorf("%s, picked %q: %s, want %s", c.fault, c.picked, got, c.want)
		}
	}
}

// Two lock holders follow from a lost write, so they are a violation exactly if that is one.
func TestTwoHoldersAfterFailover(t *testing.T) {
	for failover, want := range map[bool]Verdict{true: VerdictNA, false: VerdictIllegal} {
		s := newScript(results.Guarantees{Reads: "local", Survives: results.DurableUntilRestart, AsyncReplication: true}).fault("isolate(leader)", 3, 9)
		if failover {
			s.elect(4, 2, "n2", "n3")
		}
		s.Facts.Object, s.Facts.Lease = bench.Locks, 10*time.Second
		for node, token := range []uint64{1, 3} {
			if !bench.Held(token) {
				t.Fatalf("%d is not a token", token)
			}
			s.op(5+float64(node), 1+node, bench.Sample{Kind: bench.CAS, Class: bench.Main, Arg: token})
		}
		s.final(0, 3)
		if got := checkNamed(t, s.analyze(), "exclusive"); got.Verdict != want || got.Anomaly != "two lock holders" || len(got.Witness) != 2 {
			t.Errorf("failover %t: %+v, want %s", failover, got, want)
		}
	}
}

// An explicit guarantee of reads holds even where writes may be lost, and none turns it off.
func TestDeclaredReads(t *testing.T) {
	for _, c := range []struct {
		reads, declared string
		want            Verdict
	}{{"local", "", VerdictNA}, {"local", "linearizable", VerdictIllegal}, {"linearizable", "none", VerdictNA}} {
		s := newScript(results.Guarantees{Reads: c.reads, Survives: results.DurableNever})
		s.Facts.Guarantees = s.Facts.Guarantees.With(results.Declared{Reads: c.declared})
		s.write(1, 1, 7, 70)
		s.read(2, 2, 7, bench.IdleValue)
		s.final(7, 70)
		if got := checkNamed(t, s.analyze(), "linearizable"); got.Verdict != c.want || got.Reads == nil || *got.Reads != (ReadAnomalies{Stale: 1}) {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
