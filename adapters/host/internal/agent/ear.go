//go:build linux

package agent

import (
	"io"
	"sync"
	"sync/atomic"
	"time"
)

// Beats is how many signs of life whoever asks an agent gives it at least, in the time for which it
// lives without one.
const Beats = 5

// An ear hears requests, and notices when there will be no more.
type ear struct {
	in      io.Reader
	silence time.Duration // that means it
	began   time.Time
	heard   atomic.Int64 // when something came last, since it began
	once    sync.Once
	ended   chan struct{}
}

func newEar(in io.Reader, silence time.Duration) *ear {
	return &ear{in: in, silence: silence, began: time.Now(), ended: make(chan struct{})}
}

// Read implements [io.Reader].
func (e *ear) Read(b []byte) (int, error) {
	n, err := e.in.Read(b)
	e.heard.Store(int64(time.Since(e.began)))
	if err != nil {
		e.once.Do(func() { close(e.ended) })
	}
	return n, err
}

// wait returns when the connection has ended, or nobody has said anything for long.
func (e *ear) wait() {
	tick := time.NewTicker(e.silence / 20)
	defer tick.Stop()
	for time.Since(e.began)-time.Duration(e.heard.Load()) < e.silence {
		select {
		case <-e.ended:
			return
		case <-tick.C:
		}
	}
}
