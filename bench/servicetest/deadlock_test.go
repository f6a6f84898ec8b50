package servicetest

import (
	"context"
	"fmt"
	"runtime"
	"runtime/pprof"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/internal/stacks"
	"nines/results"
)

func TestOnlyAnUnbrokenWaitIsADeadlock(t *testing.T) {
	waiter := stacks.Goroutine{ID: "1", State: "sync.Mutex.Lock", Text: "internal/sync.(*Mutex).lockSlow(0xc10)"}
	abandoned := waiter
	abandoned.Bubble = "1"
	for name, c := range map[string]struct {
		waits  time.Duration
		runs   bool // between two looks
		others []stacks.Goroutine
		want   results.Failure
	}{
		"slow holder":           {waits: 50 * time.Second},
		"busy mutex":            {waits: time.Hour, runs: true},
		"deadlock":              {waits: time.Hour, want: results.Deadlocked},
		"held by a stuck trial": {waits: time.Hour, others: []stacks.Goroutine{abandoned}, want: results.Unavailable},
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
			if results.FailureOf(err) != c.want {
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

// Two goroutines of a crashed process wait for ever, at the line where three of its successor wait too.
func TestContentionBesideACrashedProcess(t *testing.T) {
	const entry = "%d @ 0x1 0x2\n# labels: {%q:%q}\n" +
		"#\t0x1\tinternal/sync.runtime_SemacquireMutex+0x24\t/go/sema.go:95\n#\t0x2\tkv.put+0x1\t\t/kv.go:7\n\n"
	profile := "goroutine profile: total 5\n" +
		fmt.Sprintf(entry, 3, processLabel, "n1-2") + fmt.Sprintf(entry, 2, processLabel, "n1")
	c := &cluster{nodes: map[string]*node{"n1": {current: &process{dir: "n1-2"}}}}
	for stalled, want := range map[int]bool{2: false, 3: true, 5: true} {
		var all []stacks.Goroutine
		for i := range 5 {
			all = append(all, stacks.Goroutine{State: "sync.Mutex.Lock", Text: "kv.put()\n\t/kv.go:7", Stalled: i < stalled})
		}
		got := slices.ContainsFunc(c.runningWaiters(profile, all), func(g stacks.Goroutine) bool { return g.Stalled })
		if got != want {
			t.Errorf("%d of 5 waiters are stalled: deadlock %t, want %t", stalled, got, want)
		}
	}
}
