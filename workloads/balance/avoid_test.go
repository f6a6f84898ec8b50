package balance

import (
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
)

// shares returns each node's fraction of the operations due in [from, to), and the fraction that
// succeeded.
func (s samples) shares(from, to time.Duration) (nodes [3]float64, good float64) {
	n := 0.0
	for _, x := range s {
		if x.Due >= from && x.Due < to {
			n++
			nodes[x.Node]++
			if x.Outcome == bench.OK {
				good++
			}
		}
	}
	for i := range nodes {
		nodes[i] /= n
	}
	return nodes, good / n
}

// A node that is down or unresponsive from 200 to 600 ms gets almost no load once that is detected, and
// gets its share again after it recovers.
func TestAvoid(t *testing.T) {
	for _, c := range []struct {
		name   string
		broken behavior
		known  time.Duration // when the failure is detected
	}{
		{"refuses", behavior{err: errRefused}, 210 * ms},
		{"loses", behavior{err: errLost}, 210 * ms},
		{"is silent", behavior{after: time.Minute}, 260 * ms},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				f := newFake(t, func(node int, _ *bench.Op) behavior {
					if at := time.Since(start); node == 1 && at >= 200*ms && at < 600*ms {
						return c.broken
					}
					return behavior{after: ms}
				})
				got := underLoad(t, f, f.balancer("round-robin + avoid(silent=50ms, for=100ms)"), 1, false)
				if nodes, good := got.shares(c.known, 600*ms); nodes[1] > 0.05 || good < 0.95 || nodes[0] < 0.4 || nodes[2] < 0.4 {
					t.Errorf("while it is out: shares %.3f, %.3f good", nodes, good)
				}
				if nodes, good := got.shares(750*ms, time.Second); nodes[1] < 0.3 || good < 1 {
					t.Errorf("when it is back: shares %.3f, %.3f good", nodes, good)
				}
			})
		})
	}
}

// If all nodes fail, none is excluded, so the first to recover is found.
func TestAvoidNeverExcludesAllNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		f := newFake(t, func(int, *bench.Op) behavior {
			if time.Since(start) < 500*ms {
				return behavior{err: errRefused}
			}
			return behavior{after: ms}
		})
		got := underLoad(t, f, f.balancer("round-robin + avoid(for=1h)"), 1, false)
		if _, good := got.shares(500*ms, time.Second); good < 1 {
			t.Errorf("%.3f are good once all serve again, want all", good)
		}
	})
}
