package calvin

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"nines/adapters/protocol/twopcraft"
	"nines/bench"
	"nines/testbed/support/localtrial"
)

// transfers runs a trial in virtual time, in which no account can be overdrawn, and returns the measured requests.
func transfers(t *testing.T, system string, accounts int, fields string) []bench.Sample {
	t.Helper()
	const format = "{systems: [%s], time: virtual, disk: {kind: memory, sync: 1ms}, timing: {heartbeat: 300ms}, probes: {rate: 0}, " +
		"warmup: 2s, workload: {name: bank, accounts: %d, reads: 0, initial: 1000000}, %s}"
	return localtrial.Requests(t, fmt.Sprintf(format, system, accounts, fields), System(), twopcraft.System())
}

// A request takes what the package comment derives, after a wait of up to one epoch.
func TestLatency(t *testing.T) {
	const (
		regions      = "links: [[0ms, 40ms, 60ms], [40ms, 0ms, 80ms], [60ms, 80ms, 0ms]]"
		unreplicated = "nodes: 3, links: 40ms"
		restart      = ", faults: [{at: 1s, for: 1234ms, fault: kill(n2)}]"
		epoch        = 10 * ms
		fsync        = ms
		tolerance    = ms / 2
	)
	for _, c := range []struct {
		name, system, fields, client string
		want                         time.Duration
	}{
		{"leaders in the client's region", "calvin", regions + ", leader: n1", "n1", 40*ms + fsync},
		{"leaders in another region", "calvin", regions + ", leader: n1", "n3", 30*ms + 40*ms + fsync + 30*ms},
		{"a leader in each region", "calvin", regions, "n1", 60*ms + fsync + 30*ms},
		{"batch and result", "{system: calvin, replicas: 1}", unreplicated, "n1", fsync + 20*ms + 20*ms},
		{"epochs realign after a restart", "{system: calvin, replicas: 1}", unreplicated + restart, "n1", fsync + 20*ms + 20*ms},
	} {
		t.Run(c.name, func(t *testing.T) {
			samples := transfers(t, c.system, 4000, fmt.Sprintf("%s, duration: 7s, load: {rate: 200, policy: pinned(%s)}", c.fields, c.client))
			var took []time.Duration
			for _, s := range samples[len(samples)-600:] {
				took = append(took, s.Done-s.Sent)
			}
			// The others have only keys of the sequencer's own shard, or meet a conflict.
			outside := slices.DeleteFunc(slices.Clone(took), func(d time.Duration) bool {
				return d > c.want-tolerance && d < c.want+epoch+tolerance
			})
			slices.Sort(took)
			median := took[len(took)/2]
			if len(outside) > len(took)/5 || (median-c.want-epoch/2).Abs() > 2*tolerance {
				t.Errorf("the median is %v, and %d requests are outside one epoch from %v", median, len(outside), c.want)
			}
		})
	}
}

func TestContention(t *testing.T) {
	commits := func(system string, accounts int) (committed float64, failed int) {
		for _, s := range transfers(t, system, accounts, "links: 3-region, duration: 4s, load: {arrivals: closed, sessions: 64}") {
			if s.Outcome == bench.OK {
				committed++
			} else {
				failed++
			}
		}
		return committed, failed
	}
	uncontended, _ := commits("calvin", 2000)
	contended, failed := commits("calvin", 6)
	if failed > 0 {
		t.Errorf("%d transfers failed, want none", failed)
	}
	locksUncontended, _ := commits("2pc-raft", 2000)
	locksContended, _ := commits("2pc-raft", 6)
	t.Logf("calvin falls from %v to %v commits, and 2pc-raft from %v to %v", uncontended, contended, locksUncontended, locksContended)
	if contended < 0.9*uncontended || locksContended > 0.5*locksUncontended {
		t.Error("want calvin to keep 90% of its throughput, and 2pc-raft to lose half")
	}
}

func TestEpochSetting(t *testing.T) {
	for text, valid := range map[string]bool{"100us": true, "1s": true, "0s": false, "-1ms": false, "2s": false, "fast": false} {
		s := System()
		if _, err := s.With(map[string]string{"epoch": text}); (err == nil) != valid {
			t.Errorf("%s: got the error %v", text, err)
		}
	}
}
