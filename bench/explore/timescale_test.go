package explore

import (
	"strings"
	"testing"
	"time"

	"nines/bench/run/protocols"
)

// The search is not told the election timeout, and must find it within a factor of two.
func TestMeasuredTimeScale(t *testing.T) {
	for _, election := range []time.Duration{300 * time.Millisecond, 2 * time.Second, 12 * time.Second} {
		space := spaceOf(t, "raft", "timing: {election: "+election.String()+"}")
		s := &Search{Space: space, Runner: NewMemory(protocols.All(), nil), Dir: t.TempDir()}
		failover, err := s.measureFailover(t.Context())
		if unit := timeScaleOf(failover); err != nil || failover < election/2 || unit < election/2 || unit > 2*election {
			t.Errorf("with a timeout of %v, a failover took %v, and the time scale is %v: %v", election, failover, unit, err)
		}
	}
}

func TestTypicalFailover(t *testing.T) {
	const ms = time.Millisecond
	for want, all := range map[time.Duration][]time.Duration{
		300 * ms:  {290 * ms, 700 * ms, 300 * ms}, // a split vote
		3000 * ms: {20 * ms, 3000 * ms, 40 * ms},  // two episodes hit followers
		30 * ms:   {20 * ms, 30 * ms, 40 * ms},    // no leader
	} {
		if got := typicalFailover(all); got != want {
			t.Errorf("%v: %v, want %v", all, got, want)
		}
	}
}

func TestOnlyUnknownTimeoutsAreMeasured(t *testing.T) {
	const node = `{system: node.yaml, definition: "{format: 1, name: node, processes: [{command: ./node}], client: {protocol: maelstrom}}"}`
	for text, want := range map[string]bool{node: true, node + "]\nnodes: 1 #": false, "etcd": false, "raft": false} {
		if got := spaceOf(t, text).MeasuresTimeScale(); got != want {
			t.Errorf("%s: %t", text, got)
		}
	}
}

// Apart from their lengths, the first trials are the same at any time scale, and are short for a fast system.
func TestTrialsFollowTheTimeScale(t *testing.T) {
	fast, slow := spaceOf(t, "etcd"), spaceOf(t, "etcd")
	fast.setTimeScale(leastTimeScale)
	for n := uint64(1); n <= classicTrials; n++ {
		a, b := scheduleOf(fast, 1, n), scheduleOf(slow, 1, n)
		if n == snapshotTrial { // the missed writes and the slow fsyncs take as long at any time scale
			fixed := a.Faults[1].For + a.Faults[0].Stages[1].For
			a.Duration -= fixed
			b.Duration -= fixed
		}
		longest := 10 * time.Second
		if strings.Contains(fast.Scenario(a), "read-keys") { // rounds have up to twelve elections
			longest *= 2
		}
		if a.Duration > longest || a.Duration > b.Duration/2 || a.Seed != b.Seed || !strings.Contains(fast.Scenario(a), "new-leader") {
			t.Errorf("trial %d:\n%s\n%s", n, fast.Scenario(a), slow.Scenario(b))
		}
	}
}
