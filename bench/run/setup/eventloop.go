package setup

import (
	"time"

	"nines/bench"
	"nines/internal/eventloop"
	"nines/results"
)

// engine returns what executes the trial in virtual time, or "" in real time. It depends only on the
// system: the event loop supports every load and every fault of the in-process host.
func (x *Spec) engine() results.Engine {
	switch {
	case !x.Virtual():
		return ""
	case x.Ready.Queues:
		return results.EventLoop
	}
	return results.Goroutines
}

// A loadClock is the clock of the load generator. A load on an event loop follows the loop's time, which
// lags behind that of package time.
type loadClock struct{ loop *eventloop.Loop }

func (c *loadClock) now() time.Time { return c.loop.Now() }

// An insider is a cluster on an event loop. Inside returns it as the code on that loop sees it.
type insider interface {
	Inside() bench.Cluster
}

// follow makes the clock use the time of the cluster's event loop, if the cluster has one.
func (c *loadClock) follow(cluster bench.Cluster) {
	if q, ok := cluster.(insider); ok {
		c.loop = eventloop.Of(q.Inside())
	}
}
