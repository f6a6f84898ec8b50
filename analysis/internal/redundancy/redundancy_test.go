package redundancy_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/analysis/internal/number"
	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/redundancy"
	"nines/bench"
	"nines/results"
	"nines/testbed/support/property"
)

// A history says, for each time in seconds, up to which time a node has the leader's writes.
type history func(at float64) float64

// silent is the value of a history while the node does not respond.
var silent = math.Inf(-1)

func inSync(at float64) float64 { return at }

// trial returns a load of 60 s and 10 s of settling, with a reading every 100 ms. n1 leads, and n2 is in sync.
func trial(n3 history) *recordtest.Script {
	s := recordtest.NewScript(results.Guarantees{})
	s.Facts.Notes = map[string]string{results.NoteConverged: "waited"}
	position := func(upTo float64) uint64 {
		if upTo == silent {
			return 0
		}
		return uint64(math.Round(1e5 + 1000*min(upTo, 60)))
	}
	for i := range 700 {
		at := float64(i) / 10
		s.Positions = append(s.Positions, results.Positions{
			At: time.Duration(i) * 100 * time.Millisecond, Applied: []uint64{position(at), position(at), position(n3(at))}, Leaders: []string{"n1"},
		})
	}
	return s
}

func withFault(s *recordtest.Script, fault string, from, to float64) *recordtest.Script {
	s.Fault(fault, from, to)
	s.Faults[len(s.Faults)-1].Nodes = []string{"n3"}
	return s
}

func withCrash(s *recordtest.Script, from, to float64) *recordtest.Script {
	withFault(s, "crash(n3)", from, to)
	s.Faults[len(s.Faults)-1].Down = []string{"n3"}
	return s
}

func withEvents(s *recordtest.Script, kind bench.EventKind, times ...float64) *recordtest.Script {
	for _, at := range times {
		s.Events = append(s.Events, bench.Event{At: recordtest.Seconds(at), Node: "n3", Kind: kind})
	}
	return s
}

func measure(s *recordtest.Script) redundancy.Result { return redundancy.Of(recordtest.Load(s.Input)) }

// crashed is a node that is down from 5 s to 10 s, and then has another history.
func crashed(afterwards history) history {
	return func(at float64) float64 {
		switch {
		case at <= 5:
			return at
		case at < 10:
			return silent
		}
		return min(at, afterwards(at))
	}
}

// stuckUntil is a node that gets nothing new from 5 s until some time, and then everything.
func stuckUntil(end float64) history {
	return func(at float64) float64 {
		if at < end {
			return min(at, 5)
		}
		return at
	}
}

// snapshotsUntil is a node that installs a snapshot every 10 s from 20 s on, each of them 10 s old.
func snapshotsUntil(end float64) history {
	return func(at float64) float64 {
		if at >= end {
			return at
		}
		return min(at, max(5, 10*math.Floor(at/10)-10))
	}
}

func near(got number.MS, seconds, within float64) bool {
	return math.Abs(float64(got)/1000-seconds) <= within
}

// The node is down for a while, and then applies the log faster than it grows. Its polls may be slow.
func TestTimesMatchGeneratedCatchUps(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		from := rapid.Float64Range(1, 10).Draw(t, "from")
		down := rapid.Float64Range(1, 10).Draw(t, "down")
		startup := rapid.Float64Range(0, 3).Draw(t, "startup")
		speed := rapid.Float64Range(2, 50).Draw(t, "speed")
		pollEvery := rapid.IntRange(1, 10).Draw(t, "readings per poll")
		back := from + down + startup
		s := withCrash(trial(func(at float64) float64 {
			switch {
			case at < from:
				return at
			case at < back:
				return silent
			}
			return min(at, from+(at-back)*speed)
		}), from, from+down)
		for i := range s.Positions {
			polled := s.Positions[i-i%pollEvery]
			s.Positions[i].Applied[2] = polled.Applied[2]
			s.Positions[i].Age = []time.Duration{0, 0, s.Positions[i].At - polled.At}
		}

		e := measure(s).Episodes[0]
		catchUp := startup + (down+startup)/(speed-1)
		withinTolerance := 0.6 / (speed - 1) // the last half second of lag counts as in sync
		within := float64(e.Resolution)/1000 + withinTolerance + 1e-6
		if !near(e.Lacking, down+catchUp, within) || !near(e.AfterHealing, catchUp, within) || e.Censored {
			t.Errorf("got %+v, want %.2f s, of which %.2f s after healing", e, down+catchUp, catchUp)
		}
		if float64(e.Resolution) > 100*float64(pollEvery)+1e-6 || len(e.Replicas) != 1 || e.Replicas[0].Behind != nil {
			t.Errorf("got %+v, want only n3, which caught up", e)
		}
	})
}

func TestNeverCaughtUpNeedsEvidence(t *testing.T) {
	const never, maybe, caughtUp = "never", "still behind", "caught up"
	everyTen := []float64{20, 30, 40, 50}
	losing := func(at float64) float64 {
		if at > 62 {
			return at
		}
		return 5 + (at-10)/2
	}
	gaining := func(at float64) float64 { return 5 + (at-10)*1.05 }
	gainingAfterTwoSnapshots := func(at float64) float64 {
		if at < 30 {
			return snapshotsUntil(30)(at)
		}
		return 20 + (at-30)*1.2
	}
	for _, c := range []struct {
		name      string
		n3        history
		kind      bench.EventKind
		transfers []float64
		want      string
	}{
		{"one snapshot", stuckUntil(20), bench.EventInstalled, []float64{20}, caughtUp},
		{"four snapshots, and then in sync", snapshotsUntil(50), bench.EventInstalled, everyTen, caughtUp},
		{"snapshots until the load ends", snapshotsUntil(63), bench.EventInstalled, append(everyTen, 59.95), never},
		{"the same without events", snapshotsUntil(63), "", nil, never},
		{"transfers that all fail", stuckUntil(63), bench.EventReceiving, everyTen, never},
		{"a second attempt is under way", stuckUntil(63), bench.EventReceiving, []float64{11, 50}, maybe},
		{"one long transfer", stuckUntil(63), bench.EventReceiving, []float64{11}, maybe},
		{"stuck even without load", stuckUntil(100), "", nil, never},
		{"still advancing without load", func(at float64) float64 { return max(5, at-58) }, "", nil, maybe},
		{"one large batch", func(at float64) float64 { return max(stuckUntil(63)(at), min(stuckUntil(15)(at), 6)) }, "", nil, never},
		{"slower than the writes", losing, "", nil, never},
		{"a little faster than the writes", gaining, "", nil, maybe},
		{"gaining after two snapshots", gainingAfterTwoSnapshots, bench.EventInstalled, []float64{20, 30}, maybe},
	} {
		e := measure(withEvents(withCrash(trial(crashed(c.n3)), 5, 10), c.kind, c.transfers...)).Episodes[0]
		got := caughtUp
		if b := e.Replicas[0].Behind; b != nil {
			got = map[bool]string{true: never, false: maybe}[b.Never]
		}
		if got != c.want || e.Censored != (c.want != caughtUp) || *e.Transfers != len(c.transfers) {
			t.Errorf("%s: %s, censored %t, %d transfers; want %s", c.name, got, e.Censored, *e.Transfers, c.want)
		}
	}
}

func TestLoopThatAnotherHealingEnds(t *testing.T) {
	s := withCrash(withFault(trial(crashed(snapshotsUntil(56))), "rate(n1 -> n3, 1MB/s)", 1, 55), 5, 10)
	all := measure(withEvents(s, bench.EventInstalled, 20, 30, 40, 50, 56)).Episodes
	if all[0].Lacking != 0 || *all[0].Transfers != 0 {
		t.Errorf("the limit alone set nothing back, but has %+v", all[0])
	}
	b := all[1].Replicas[0].Behind
	if b == nil || !b.Never || b.Healed != "rate(n1 -> n3, 1MB/s)" || b.Transfers != 4 || b.CaughtUp != 56000 || !near(b.Lag, 15, 0.2) {
		t.Errorf("got %+v", b)
	}
	if e := all[1]; e.Lacking != 51000 || e.AfterHealing != 46000 || e.Censored || *e.Transfers != 5 {
		t.Errorf("got %+v", e)
	}
}

func TestLagUnderAnActiveFaultIsNoFailureToCatchUp(t *testing.T) {
	for _, healed := range []float64{40, 60} {
		slow := func(at float64) float64 {
			if at > healed+1 {
				return at
			}
			return min(at, 5+(at-5)/2)
		}
		e := measure(withFault(trial(slow), "rate(n1 -> n3, 1KB/s)", 5, healed)).Episodes[0]
		if e.Replicas[0].Behind != nil || !near(e.Lacking, min(healed+1, 60)-5, 0.8) {
			t.Errorf("healed at %v s: %+v", healed, e)
		}
		if unhealed := healed == 60; e.Censored != unhealed || !e.Slow() || math.IsNaN(float64(e.AfterHealing)) != unhealed {
			t.Errorf("healed at %v s: %+v", healed, e)
		}
	}
}

func TestLapseBelongsToTheFaultThatBeganIt(t *testing.T) {
	harmless := withFault(withCrash(trial(crashed(stuckUntil(30))), 5, 10), "delay(n3, 1ms)", 8, 20)
	if all := measure(harmless).Episodes; all[0].Lacking != 25000 || all[0].Censored || all[1].Lacking != 0 {
		t.Errorf("with a harmless fault in between: %+v and %+v", all[0], all[1])
	}
	for _, again := range []float64{8, 15} { // while it is down, and while it catches up
		all := measure(withCrash(withCrash(trial(crashed(stuckUntil(30))), 5, 10), again, 20)).Episodes
		if !near(all[0].Lacking, again-5, 0) || !all[0].Censored || !near(all[1].Lacking, 30-again, 0) || all[1].AfterHealing != 10000 {
			t.Errorf("with another crash at %v s: %+v and %+v", again, all[0], all[1])
		}
	}
}

func TestFaultsOfOtherNodesGetNoBlame(t *testing.T) {
	s := withFault(trial(snapshotsUntil(56)), "rate(n1 -> n3, 1MB/s)", 5, 54)
	for _, at := range []float64{5.3, 53} { // before the lag of n3 is over the tolerance, and just before it catches up
		s.Fault("delay(n2, 1ms)", at, at+2)
		s.Faults[len(s.Faults)-1].Nodes = []string{"n2"}
	}
	all := measure(withEvents(s, bench.EventInstalled, 20, 30, 40, 50, 56)).Episodes
	if !near(all[0].Lacking, 51, 0.2) || all[1].Lacking != 0 || all[0].Replicas[0].Behind.Healed != "rate(n1 -> n3, 1MB/s)" {
		t.Errorf("got %+v and %+v", all[0], all[1])
	}
}

func TestReplicaThatWasNeverSetBack(t *testing.T) {
	for name, n3 := range map[string]history{
		"in sync":             inSync,
		"distant":             func(at float64) float64 { return at - 0.9 },
		"told once a second":  math.Floor,
		"missing a few polls": silentIn(7, 7.4),
	} {
		got := measure(withFault(trial(n3), "delay(n3, 1ms)", 5, 10))
		if e := got.Episodes[0]; e.Lacking != 0 || !math.IsNaN(float64(e.AfterHealing)) || !e.Unaffected() || got.Lag != nil {
			t.Errorf("%s: %+v", name, e)
		}
	}
}

// n3 had committed one write more than the others knew of, and they needed 8 s to elect its successor.
func TestFollowersAreNotBehindDuringAnElection(t *testing.T) {
	s := withCrash(trial(inSync), 5, 7)
	for i := range s.Positions {
		p := &s.Positions[i]
		switch {
		case p.At <= 5*time.Second:
			p.Leaders = []string{"n3"}
			p.Applied = []uint64{p.Applied[0] - 1, p.Applied[0] - 1, p.Applied[0]}
		case p.At < 13*time.Second:
			p.Leaders = nil
			p.Applied = []uint64{104999, 104999, 105000}
		case p.At < 13200*time.Millisecond:
			p.Applied[1] = 104999
		}
	}
	if e := measure(s).Episodes[0]; e.Lacking != 2000 || len(e.Replicas) != 1 {
		t.Errorf("got %+v", e)
	}
}

func TestIsolatedReplicaIsMissingWithoutWrites(t *testing.T) {
	s := withFault(trial(inSync), "isolate(n3)", 5, 10)
	s.Faults[0].Sides = [][]string{{"n3"}, {"n1", "n2"}}
	for i := range s.Positions {
		s.Positions[i].Applied = []uint64{7, 7, 7}
	}
	if e := measure(s).Episodes[0]; e.Lacking != 5000 || e.AfterHealing != 0 || e.Replicas[0].Node != "n3" {
		t.Errorf("got %+v", e)
	}
}

// With asynchronous replication, n1 takes over with less than n3 had, which goes on alone until it is resynchronized.
func TestDeposedLeaderWithWritesOfItsOwn(t *testing.T) {
	s := withFault(trial(inSync), "delay(n3, 5s)", 5, 10)
	for i := range s.Positions {
		p := &s.Positions[i]
		switch own := p.Applied[2]; {
		case p.At < 8*time.Second:
			p.Leaders = []string{"n3"}
			p.Applied = []uint64{min(own, 105000), min(own, 105000), own}
		case p.At < 20*time.Second:
			p.Applied = []uint64{own - 3000, own - 3000, own}
		default:
			p.Applied = []uint64{own - 3000, own - 3000, own - 3000}
		}
	}
	e := measure(s).Episodes[0]
	if !near(e.Lacking, 15, 0.2) || e.Censored || !near(e.Replicas[0].Lacking, 3, 0.2) {
		t.Errorf("got %+v, want the followers behind until 8 s, and n3 out of sync until 20 s", e)
	}
}

func TestDivergedReplicaIsNotInSyncWhenTheLeaderPassesIt(t *testing.T) {
	s := withCrash(trial(crashed(inSync)), 5, 10)
	for i := range s.Positions {
		if p := &s.Positions[i]; p.At >= 10*time.Second {
			p.Applied = []uint64{p.Applied[0] / 2000 * 2000, p.Applied[0] / 2000 * 2000, 129_000}
		}
	}
	if e := measure(s).Episodes[0]; e.Lacking != 55000 || len(e.NeverCaughtUp()) != 1 {
		t.Errorf("got %+v", e)
	}
}

func TestLagOfARestartedNodeCountsFromItsCrash(t *testing.T) {
	replaysItsLog := func(at float64) float64 { return -50 + (at-10)*31 }
	lag := measure(withCrash(trial(crashed(replaysItsLog)), 5, 10)).Lag
	highest := number.MS(slices.Max(lag.Nodes[2].MS))
	if !near(highest, 6.8, 0.2) || slices.Max(lag.Nodes[1].MS) != 0 || number.MS(len(lag.Nodes[2].MS))*lag.Step != 60000 {
		t.Errorf("got %+v", lag)
	}
}

func TestWhatIsUnknownHasNoValue(t *testing.T) {
	s := withCrash(trial(crashed(inSync)), 5, 10)
	s.Facts.Host = "sandbox"
	if e := measure(s).Episodes[0]; e.Transfers != nil {
		t.Errorf("a server that reported no transfer has %d", *e.Transfers)
	}
	s.Positions = nil
	if got := measure(s); got.Episodes[0] != nil || got.Lag != nil {
		t.Errorf("without positions: %+v", got)
	}
}

func TestRequestsDuringTheCatchUp(t *testing.T) {
	s := withCrash(trial(crashed(stuckUntil(20))), 5, 10)
	for at := range 60 {
		if write := s.Write(float64(at)+0.5, 1, 1, uint64(at+1)); at == 15 {
			write.Done += time.Second
		}
	}
	if e := measure(s).Episodes[0]; e.Requests.Due != 10 || e.Requests.Good != 9 || e.Latency.Max != 1001 {
		t.Errorf("got %+v and %+v", e.Requests, e.Latency)
	}
}
