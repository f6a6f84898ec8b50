package eventloop

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestEachMicrosecondHasOneNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const nodes = 5
		var (
			s      Stagger
			all    sync.WaitGroup
			owners sync.Map
		)
		for node := range nodes {
			turn := s.NewTurn()
			for range 3 {
				all.Go(func() {
					for i := range 100 {
						time.Sleep(time.Duration(i%4) * 700 * time.Nanosecond)
						asked := time.Now()
						turn.Await()
						owner, _ := owners.LoadOrStore(time.Now().UnixMicro(), node)
						if waited := time.Since(asked); owner != node || waited > nodes*time.Microsecond {
							t.Errorf("node %d waited %v for a microsecond of node %d", node, waited, owner)
						}
					}
				})
			}
		}
		all.Wait()
	})
}

func TestNodeWithoutRivalDoesNotWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Stagger
		first, second := s.NewTurn(), s.NewTurn()
		waited := first.Reserve() + first.Reserve()
		time.Sleep(1500 * time.Nanosecond)
		if waited += second.Reserve(); waited != 0 {
			t.Errorf("waited %v", waited)
		}
	})
}
