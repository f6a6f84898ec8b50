package unfinished

import (
	"math/rand/v2"
	"testing"
	"time"

	"nines/bench"
	"nines/internal/testenv"
)

// nearestPeer searches from one request in a direction, as the definition of a peer says.
func nearestPeer(all []bench.Sample, from, step int, reach time.Duration) peerResult {
	r := &all[from]
	for i := from + step; 0 <= i && i < len(all) && (all[i].Due-r.Due).Abs() <= reach; i += step {
		s := &all[i]
		switch {
		case Is(s, false), LaneOf(s, 0) != LaneOf(r, 0), s.Done-s.Sent < r.Done-r.Sent:
		case s.Outcome == bench.OK:
			return peerSucceeded
		default:
			return peerFailed
		}
	}
	return noPeer
}

func TestPeersAreTheNearestThatWaitedAsLong(t *testing.T) {
	const timeout = 100 * time.Millisecond
	for seed := range testenv.SeedRange(20, 500) {
		random := rand.New(rand.NewPCG(seed, 1))
		peers := NewPeers(timeout)
		all := make([]bench.Sample, 500)
		evidence := make(map[int]*Evidence)
		for i := range all {
			due := time.Duration(i) * 5 * time.Millisecond
			s := &all[i]
			*s = bench.Sample{Due: due, Sent: due, Done: due + time.Duration(1+random.IntN(20))*timeout/20, Node: uint16(random.IntN(2)), Outcome: bench.Unknown}
			switch random.IntN(3) {
			case 0:
				s.SetReason(bench.ReasonCanceled)
				evidence[i] = peers.AddUnfinished(LaneOf(s, 0), s)
				continue
			case 1:
				s.Outcome, s.Result = bench.OK, 4
			}
			peers.AddFinished(LaneOf(s, 0), s, s.Outcome != bench.OK)
		}
		for i, e := range evidence {
			before, after := nearestPeer(all, i, -1, 2*timeout), nearestPeer(all, i, 1, 2*timeout)
			if e.before != before || e.after != after {
				t.Fatalf("seed %d, request %d: got %+v, want the peers %d and %d", seed, i, e, before, after)
			}
		}
	}
}

func TestPeersForgetWhatIsOutOfReach(t *testing.T) {
	peers := NewPeers(time.Second)
	for due := time.Duration(0); due < time.Hour; due += time.Second {
		peers.AddUnfinished(Lane{}, &bench.Sample{Due: due, Sent: due, Done: due + 1, Outcome: bench.Unknown})
	}
	if n := len(peers.lanes[Lane{}].unmatched); n > 10 {
		t.Errorf("%d requests are kept", n)
	}
}
