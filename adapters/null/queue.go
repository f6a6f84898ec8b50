package null

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

// A queue serves operations in FIFO order with a fixed number of servers. With Poisson arrivals and one
// server it is an M/G/1 queue, whose response times are known. All nodes share one queue. An operation
// that times out keeps its place, as on a server that does not support cancellation.
type queue struct {
	service Dist

	mu   sync.Mutex
	rng  *rand.Rand  // service times are drawn in the order of arrival
	free []time.Time // when each server becomes idle
}

// queueStream makes service times independent of arrivals, keys and clients that use the same seed.
const queueStream = 0x7175657565

func newQueue(cfg *Config) *queue {
	return &queue{
		service: cfg.Service,
		rng:     rand.New(rand.NewPCG(cfg.Seed, queueStream)),
		free:    make([]time.Time, cfg.Servers),
	}
}

// enter enqueues an operation that arrives now, and returns its latency. stalled extends a latency by
// any stall, during which the server stays busy.
func (q *queue) enter(now time.Time, stalled func(d time.Duration) time.Duration) time.Duration {
	q.mu.Lock()
	defer q.mu.Unlock()
	first := 0
	for i, at := range q.free {
		if at.Before(q.free[first]) {
			first = i
		}
	}
	begin := slices.MaxFunc([]time.Time{now, q.free[first]}, time.Time.Compare)
	d := stalled(begin.Add(q.service.draw(q.rng)).Sub(now))
	q.free[first] = now.Add(d)
	return d
}
