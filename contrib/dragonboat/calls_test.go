package dragonboat

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/disk"
	"nines/adapters/host/inproc"
	"nines/adapters/replica"
	"nines/bench"
)

// The other systems queue any number of requests, so a full queue of the library must not count as an error.
func TestBurstBeyondTheLibrarysQueues(t *testing.T) {
	const sessions = 10_000 // the library queues 2,048 proposals and 4,096 reads
	for _, kind := range []bench.Kind{bench.Write, bench.Read} {
		t.Run(kind.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cluster, do := startAdapter(t, inproc.Config{
					Disk:   disk.Config{SyncLatency: 50 * time.Millisecond},
					Timing: replica.Timing{Heartbeat: 100 * time.Millisecond, Election: time.Second},
				})
				defer cluster.Close()

				var requests sync.WaitGroup
				requests.Go(func() { do(t.Context(), bench.Write) })
				synctest.Wait() // the library's worker now waits for an fsync, and takes nothing from its queues
				results := make([]error, sessions)
				for i := range results {
					requests.Go(func() { results[i] = do(t.Context(), kind) })
				}
				requests.Wait()
				for i, err := range results {
					if err != nil {
						t.Fatalf("session %d: %v", i, err)
					}
				}
			})
		})
	}
}
