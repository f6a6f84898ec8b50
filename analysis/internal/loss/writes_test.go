package loss

import (
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
)

const msec = time.Millisecond

func TestWritesOfDeposedLeader(t *testing.T) {
	s := recordtest.NewScript(results.Guarantees{Reads: "primary", Survives: results.DurableOnPowerLoss, AsyncReplication: true})
	s.Fault("pause(leader)", 4, 40).Elect(25, 2, "n2", "n3").Facts.Once = true
	for key, at := range []float64{3.99, 32, 35, 40.001} {
		w := s.Write(at, 1, uint64(key), 1+uint64(key))
		if w.Class = bench.Probe; at > 4 {
			w.Done = 40*time.Second + 10*msec // the write completes when the node resumes
		}
		s.Final(uint64(key), bench.IdleValue)
	}
	s.Write(30, 2, 9, 90).Class = bench.Probe
	s.Final(9, 90)
	if got, want := *Of(record.New(s.Input)).Total(), (Writes{Acknowledged: 5, Lost: 4, Before: 1, Deposed: 3, Queued: 2}); got != want {
		t.Errorf("%+v, want %+v", got, want)
	}

	// The old primary takes its lock back in the same term, and its successor's write is lost instead.
	s.Elect(45, 2, "n1", "n2", "n3")
	s.Samples[len(s.Samples)-1].Result = bench.IdleValue
	if got, want := *Of(record.New(s.Input)).Total(), (Writes{Acknowledged: 5, Lost: 5, Before: 1, Deposed: 4, Queued: 2}); got != want {
		t.Errorf("after the old primary returned: %+v, want %+v", got, want)
	}
}

// A write counts for the fault that lost it, also if another fault begins right afterwards.
func TestLostWritesOfFaultsInQuickSuccession(t *testing.T) {
	s := recordtest.NewScript(results.Guarantees{Reads: "local", Survives: results.DurableOnPowerLoss}).Fault("kill(all)", 4, 5).Fault("slow-sync(all, 20ms)", 4.2, 5)
	s.Facts.Once = true
	s.Samples = recordtest.WrittenOnce(func(_ int, at time.Duration) (bool, bool) { return true, at < 3900*msec || at >= 4*time.Second })
	fates := Of(record.New(s.Input))
	if kill, slow := fates.OfFault(0), fates.OfFault(1); kill.Lost != 15 || slow.Lost != 0 {
		t.Errorf("kill: %+v; slow-sync: %+v", kill, slow)
	}
}
