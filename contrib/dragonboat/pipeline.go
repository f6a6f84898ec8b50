package dragonboat

import (
	"context"
	"errors"
	"time"

	"github.com/lni/dragonboat/v4"

	"nines/adapters/replica"
)

// busyPause is the wait when the library's queue is full. The library needs longer than that to process the queue.
const busyPause = time.Millisecond

// A request is a call, and the leadership in which it was submitted.
type request struct {
	call       replica.Call
	leadership context.Context
	state      *dragonboat.RequestState // nil until the library has accepted the request
}

// await reports whether the request succeeded before the leadership ended.
func (r request) await() bool {
	if r.state == nil {
		return false
	}
	select {
	case <-r.leadership.Done():
		return false
	case result := <-r.state.AppliedC():
		r.state.Release()
		return result.Completed()
	}
}

// A starter passes a call to the library.
type starter func(replica.Call) (*dragonboat.RequestState, error)

// start waits while the library's queue is full, because the other systems also queue any number of requests.
func (r *request) start(pass starter) {
	for r.leadership.Err() == nil {
		state, err := pass(r.call)
		if err == nil {
			r.state = state
		}
		if !errors.Is(err, dragonboat.ErrSystemBusy) {
			return
		}
		time.Sleep(busyPause)
	}
}

// startPipeline returns a queue for either proposals or reads. Each request is passed to finish once, even if the node
// stops. The library completes each kind in order, so one goroutine can wait for all of them. A goroutine for each
// request would take CPU time that the results attribute to the library.
func (n *node) startPipeline(pass starter, finish func(r request, succeeded bool)) queue {
	submitted, started := newQueue(), newQueue()
	allStarted := make(chan struct{})
	n.requests.Go(func() {
		defer close(allStarted)
		submitted.each(n.alive.Done(), func(r request) {
			r.start(pass)
			started.Put(r)
		})
	})
	n.requests.Go(func() {
		started.each(allStarted, func(r request) { finish(r, r.await()) })
	})
	return submitted
}

// A queue holds requests for one goroutine.
type queue struct {
	*replica.Inbox[request]
	wake chan struct{}
}

func newQueue() queue {
	wake := make(chan struct{}, 1)
	return queue{replica.NewInbox[request](wake), wake}
}

// each handles the requests in order, until done is closed and none is left. None may be added after that.
func (q queue) each(done <-chan struct{}, handle func(request)) {
	for last := false; !last; {
		select {
		case <-q.wake:
		case <-done:
			last = true
		}
		for _, r := range q.Take() {
			handle(r)
		}
	}
}
