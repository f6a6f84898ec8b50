package virtualtime

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// Advancing virtual time counts as progress only for the trial's expected duration, so that a hang is
// still detected.
func TestPassingTimeIsProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c bubbleClock
		ctx, end := context.WithCancel(t.Context())
		go c.pass(ctx, time.Hour)
		for _, want := range []struct {
			after time.Duration
			beats uint64
		}{{time.Minute, 60}, {time.Hour, 3600}, {time.Hour, 3600}} {
			synctest.Sleep(want.after)
			if got := c.beats.Load(); got != want.beats {
				t.Errorf("%v later: %d beats, want %d", want.after, got, want.beats)
			}
		}
		end()
	})
}

// A bubble is hung if it makes no progress and either uses no CPU time or uses too much. It is not hung
// if other processes starve it of CPU time.
func TestIdleCheck(t *testing.T) {
	for l, want := range map[idleCheck]bool{
		{59 * time.Second, 0}:                        false,
		{time.Minute, 10 * time.Millisecond}:         true,  // blocked
		{time.Minute, 6 * time.Second}:               false, // starved: it got only a tenth of a CPU
		{10 * time.Minute, 59 * time.Second}:         false,
		{10 * time.Minute, time.Minute}:              true, // spinning
		{time.Hour, time.Minute / 2}:                 true,
		{61 * time.Second, 60500 * time.Millisecond}: true,
	} {
		if got := l.hangs(time.Minute); got != want {
			t.Errorf("%+v: %v", l, got)
		}
	}
}

func TestFullTimeoutWaitsForWorkOutsideTheBubble(t *testing.T) {
	outside := make(chan error, 1)
	done := errors.New("done")
	time.AfterFunc(4*time.Second, func() { outside <- done }) // after three looks at the stacks
	bubble := Bubble{Timeout: DefaultTimeout, FullTimeout: true}
	if err := bubble.Do(func() error { return <-outside }); !errors.Is(err, done) {
		t.Error(err)
	}
}

func firstWaiter(mu *sync.Mutex) {
	mu.Lock()
	defer mu.Unlock()
}

func secondWaiter(mu *sync.Mutex) { firstWaiter(mu) }

// The CPU time of the process says nothing about a bubble whose goroutines are all blocked.
func TestDeadlockAmongManyGoroutines(t *testing.T) {
	for name, bubble := range map[string]Bubble{"service": {}, "adapter": {FullTimeout: true}, "command": {Stuck: func(error) {}}} {
		t.Run(name, func(t *testing.T) {
			var mu sync.Mutex
			mu.Lock()
			defer mu.Unlock()
			bubble.Timeout = 300 * time.Millisecond
			err := bubble.Do(func() error {
				idle := make(chan struct{})
				defer close(idle)
				for range 2000 {
					go func() { <-idle }()
					go secondWaiter(&mu)
				}
				firstWaiter(&mu)
				return nil
			})
			stuck, ok := errors.AsType[*StuckError](err)
			if !ok || !strings.Contains(stuck.Cause, "secondWaiter") || len(stuck.Cause) > 20_000 {
				t.Errorf("want a short report of both waiters, got %.5000v", err)
			}
		})
	}
}

type journal struct{ mu sync.Mutex }

func (j *journal) sync() {
	j.mu.Lock()
	time.Sleep(time.Millisecond)
}

func (j *journal) read() {
	j.mu.Lock()
	defer j.mu.Unlock()
}

func TestMutexHeldWhileWaitingIsNamedLongBeforeTheTimeout(t *testing.T) {
	var j journal
	defer j.mu.Unlock() // ends the abandoned bubble
	bubble := Bubble{Timeout: time.Hour, FullTimeout: true}
	err := bubble.Do(func() error {
		time.AfterFunc(time.Microsecond, j.read)
		j.sync()
		return nil
	})
	stuck, ok := errors.AsType[*StuckError](err)
	if !ok || !stuck.NeedsRealTime() {
		t.Fatal(err)
	}
	if l := stuck.Lock; l.Name != "j.mu" || !strings.Contains(l.Waiter, "(*journal).read") || !strings.Contains(l.Holder, "(*journal).sync") {
		t.Errorf("%+v", l)
	}
}
