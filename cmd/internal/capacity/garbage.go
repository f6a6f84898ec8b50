package capacity

import (
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// PaceCollector adapts GOGC to the size of the live heap, for the rest of the process. With one fixed value,
// either a small heap is collected constantly, or a large one is mostly garbage. A large heap gets the value least.
//
// It does nothing if the environment sets GOGC, and pauses while other code has set another value.
func PaceCollector(least int) {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(least)
		pace(least, least)
	}
}

// pace sets GOGC if it still has the value last.
func pace(least, last int) {
	now := []metrics.Sample{{Name: "/gc/gogc:percent"}, {Name: "/gc/heap/live:bytes"}}
	metrics.Read(now)
	if next := gcPercent(now[1].Value.Uint64(), least); next != last && int(now[0].Value.Uint64()) == last {
		debug.SetGCPercent(next)
		last = next
	}
	// A cleanup would not do as the trigger: on a busy CPU, it may run only just before the next collection.
	time.AfterFunc(100*time.Millisecond, func() { pace(least, last) })
}

// gcPercent allows as much garbage as is cheap: more would cost more time in page faults than it saves in collections.
func gcPercent(live uint64, least int) int {
	const (
		garbage = 64 << 20
		most    = 400
	)
	return int(max(uint64(least), min(most, 100*garbage/max(live, 1))))
}
