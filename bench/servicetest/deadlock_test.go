package servicetest

import (
	"context"
	"runtime"
	"runtime/pprof"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/internal/base/recorded"
	"nines/internal/base/stacks"
)

func TestOnlyAnUnbrokenWaitIsADeadlock(t *testing.T) {
	waiter := stacks.Goroutine{ID: "1", State: "sync.Mutex.Lock", Text: "internal/sync.(*Mutex).lockSlow(0xc10)"}
	abandoned := waiter
	abandoned.Bubble = "1"
	for name, c := range map[string]struct {
		waits  time.Duration
		runs   bool // between two looks
		others []stacks.Goroutine
		want   recorded.Failure
	}{
		"slow holder":           {waits: 50 * time.Second},
		"busy mutex":            {waits: time.Hour, runs: true},
		"deadlock":              {waits: time.Hour, want: recorded.Deadlocked},
		"held by a stuck trial": {waits: time.Hour, others: []stacks.Goroutine{abandoned}, want: recorded.Unavailable},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			err := findDeadlock(func() (all, waiters []stacks.Goroutine) {
				if time.Since(began) > c.waits {
					return nil, nil
				}
				waiter.Stalled = !c.runs && time.Since(began) >= time.Minute
				return c.others, []stacks.Goroutine{waiter}
			}, nil)
			if recorded.FailureOf(err) != c.want {
				t.Errorf("%s: %v, want %q", name, err, c.want)
			}
		})
	}
}

func TestCrashedProcessCannotDeadlock(t *testing.T) {
	n := &node{current: &process{dir: "n1"}}
	c := &cluster{nodes: map[string]*node{"n1": n}}
	var mu sync.Mutex
	mu.Lock()
	defer mu.Unlock()
	go pprof.Do(t.Context(), pprof.Labels(processLabel, "n1"), func(context.Context) { mu.Lock() })
	for _, waiters := c.mutexWaiters(); len(waiters) == 0; _, waiters = c.mutexWaiters() {
		runtime.Gosched()
	}
	n.current = &process{dir: "n1-2"}
	if _, waiters := c.mutexWaiters(); len(waiters) > 0 {
		t.Errorf("after a restart: %v", waiters)
	}
}
