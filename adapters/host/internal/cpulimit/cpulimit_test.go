//go:build linux

package cpulimit

import (
	"errors"
	"math"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/chaos"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// threads is a group that uses a constant number of CPUs unless it is stopped.
type threads struct {
	demand  float64
	since   time.Time
	stopped bool
	closed  bool

	total, reported time.Duration
	stoppedAt       time.Time
	longestStop     time.Duration
}

func (g *threads) advance() time.Duration {
	if !g.stopped {
		g.total += time.Duration(g.demand * float64(time.Since(g.since)))
	}
	g.since = time.Now()
	return g.total
}

func (g *threads) Used() time.Duration {
	used := g.advance() - g.reported
	g.reported = g.total
	return used
}

func (g *threads) Stop() {
	if g.advance(); !g.stopped {
		g.stopped, g.stoppedAt = true, time.Now()
	}
}

func (g *threads) Continue() {
	if g.advance(); g.stopped {
		g.stopped, g.longestStop = false, max(g.longestStop, time.Since(g.stoppedAt))
	}
}

func (g *threads) Close() { g.closed = true }

// limited returns a limiter for a group that has been running for a while.
func limited(demand float64) (*Limiter, *threads) {
	g := &threads{demand: demand, since: time.Now().Add(-time.Hour)}
	l := New(8, func() (Group, error) { return g, nil })
	l.newTimer = func() (timer, error) { return make(virtualTimer, 1), nil }
	return l, g
}

// virtualTimer is a timer that works in a synctest bubble.
type virtualTimer chan struct{}

func (v virtualTimer) Wait(d time.Duration) {
	select {
	case <-v:
	case <-time.After(d):
	}
}

func (v virtualTimer) Wake() {
	select {
	case v <- struct{}{}:
	default:
	}
}

func (v virtualTimer) Close() { close(v) }

func add(t *testing.T, l *Limiter, quota float64) func() chaos.CPUUsage {
	t.Helper()
	remove, err := l.Add(quota)
	if err != nil {
		t.Fatal(err)
	}
	return remove
}

func wantCPUs(t *testing.T, u chaos.CPUUsage, want float64) {
	t.Helper()
	if got := u.Used.Seconds() / u.Elapsed.Seconds(); !(math.Abs(got/want-1) < 0.02) {
		t.Errorf("got %.5f CPUs (%+v), want %v", got, u, want)
	}
}

func TestGroupGetsItsQuotaOrItsDemand(t *testing.T) {
	for _, quota := range []float64{0.005, 0.05, 0.13, 0.5, 2} {
		for _, demand := range []float64{0.003, 0.3, 1, 8} {
			synctest.Test(t, func(t *testing.T) {
				l, g := limited(demand)
				remove := add(t, l, quota)
				time.Sleep(3 * time.Minute)
				u := remove()
				wantCPUs(t, u, min(quota, demand))
				if got, want := u.Throttled.Seconds()/u.Elapsed.Seconds(), max(0, 1-quota/demand); math.Abs(got-want) > 0.02 {
					t.Errorf("a quota of %v stopped a demand of %v for %.3f of the time, want %.3f", quota, demand, got, want)
				}
				if g.stopped || !g.closed || remove() != u {
					t.Errorf("after the removal, the group is %+v, and its usage %+v instead of %+v", g, remove(), u)
				}
			})
		}
	}
}

func TestIdleTimeIsNotSaved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, g := limited(0)
		remove := add(t, l, 0.2)
		time.Sleep(time.Minute + Period/2)
		l.mu.Lock()
		g.advance()
		g.demand = 1
		l.mu.Unlock()
		time.Sleep(10 * Period)
		if used := remove().Used; used > 11*Period/5+idlePoll || g.longestStop >= Period {
			t.Errorf("it used %v in parts of 11 periods, and was stopped for up to %v", used, g.longestStop)
		}
	})
}

// An overrun must not make a group skip periods, which a client would see as an outage that no container has.
func TestBusyGroupRunsInEveryPeriod(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, g := limited(8)
		defer l.Close()
		add(t, l, 0.05)
		time.Sleep(time.Second)
		l.mu.Lock()
		g.longestStop = 0 // the first overrun is that of a group which was not known to be busy
		l.mu.Unlock()
		time.Sleep(10 * time.Second)
		if l.Close(); g.longestStop >= Period {
			t.Errorf("it was stopped for %v", g.longestStop)
		}
	})
}

func TestLowestQuotaApplies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, g := limited(1)
		now := func(want float64) {
			t.Helper()
			remove := add(t, l, 100)
			time.Sleep(20 * time.Second)
			wantCPUs(t, remove(), want)
		}
		high := add(t, l, 0.5)
		now(0.5)
		low, same := add(t, l, 0.1), add(t, l, 0.1)
		now(0.1)
		low()
		now(0.1)
		same()
		now(0.5)
		wantCPUs(t, high(), 0.3)
		now(1)
		last := add(t, l, 0.1)
		time.Sleep(Period / 2)
		if l.Close(); g.stopped || last().Elapsed != Period/2 {
			t.Errorf("after Close, the group is %+v, and its usage %+v", g, last())
		}
	})
}

func TestGroupThatCannotBeOpened(t *testing.T) {
	want := errors.New("no /proc")
	l := New(1, func() (Group, error) { return nil, want })
	defer l.Close()
	if _, err := l.Add(0.1); !errors.Is(err, want) {
		t.Errorf("got %v", err)
	}
}
