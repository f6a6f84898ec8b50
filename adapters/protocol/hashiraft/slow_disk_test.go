package hashiraft

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"nines/chaos"
)

// TestSlowDisks runs many readers and writers while every fsync is slow. The leader must keep sending
// heartbeats, and virtual time must keep advancing, or the test hangs.
func TestSlowDisks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := startCluster(t, DefaultConfig())
		defer c.stop()
		led := c.leader("").env.ID
		term := c.Status(led).Term
		for _, n := range c.Nodes() {
			heal, err := c.HurtDisk(n, chaos.DiskFault{SyncDelay: 20 * time.Millisecond})
			if err != nil {
				t.Fatal(err)
			}
			defer heal()
		}
		base := time.Now()
		var running sync.WaitGroup
		for i := range 1000 {
			running.Go(func() { c.client(base, 8*time.Second, i) })
		}
		running.Wait()
		if s := c.Status(led); s.Leader != led || s.Term != term {
			t.Errorf("%s led in term %d; now %+v", led, term, s)
		}
	})
}
