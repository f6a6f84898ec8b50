package adaptertest

import (
	"strings"
	"sync"
	"testing"
	"time"
)

func waitForMutex(mu *sync.Mutex) {
	mu.Lock()
	defer mu.Unlock()
}

func waitWhileTimePasses(mu *sync.Mutex) {
	for !mu.TryLock() {
		time.Sleep(time.Second)
	}
}

func TestDeadlockIsReportedWithItsStack(t *testing.T) {
	for name, wait := range map[string]func(*sync.Mutex){"waitForMutex": waitForMutex, "waitWhileTimePasses": waitWhileTimePasses} {
		var mu sync.Mutex
		mu.Lock()
		var got string
		w := deadlockWatch{interval: time.Millisecond, report: func(message string) {
			got = message
			mu.Unlock()
		}}
		w.run(t, func(t *testing.T) {
			for range 2000 {
				go func() { <-t.Context().Done() }()
			}
			wait(&mu)
		})
		if !strings.Contains(got, name) || len(got) > 20_000 {
			t.Errorf("want a short report with %s, got %d bytes:\n%.5000s", name, len(got), got)
		}
	}
}
