package remote

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"nines/bench"
)

// A Pool is the trial's handle to the agents of one load.
type Pool struct {
	epoch   time.Time // origin of the trial's clock
	members []*member
	left    chan *member  // receives each member whose stream has ended
	quit    chan struct{} // closed by Dismiss
	once    sync.Once
	running sync.WaitGroup
}

const (
	// startTimeout is how long agents may take to become ready.
	startTimeout = time.Minute
	// idleTimeout is how long an agent may go without responding. Time requests act as heartbeats.
	idleTimeout = 10 * time.Second
)

var errStartTimeout = fmt.Errorf("load agents are not ready after %v", startTimeout)

// Start sends each agent its task, and returns when all are ready and their clocks have been sampled.
// The pool takes ownership of the streams. Closing a stream must stop its agent, return the reason if
// the agent had already exited, and be safe to repeat.
func Start(ctx context.Context, streams []io.ReadWriteCloser, task func(i int) []byte) (*Pool, error) {
	c := &Pool{epoch: time.Now(), left: make(chan *member, len(streams)), quit: make(chan struct{})}
	for i, s := range streams {
		m := newMember(c, i, s)
		m.name = fmt.Sprintf("load agent %d of %d", i+1, len(streams))
		m.send(request{Verb: verbTask, Task: task(i)})
		c.members = append(c.members, m)
		c.running.Go(m.writeLoop)
		c.running.Go(m.readLoop)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, errStartTimeout)
	defer cancel()
	for _, m := range c.members {
		select {
		case <-m.ready:
		case gone := <-c.left:
			c.Dismiss()
			return nil, gone.err
		case <-ctx.Done():
			c.Dismiss()
			return nil, context.Cause(ctx)
		}
	}
	return c, nil
}

// A Report summarizes an agent's work.
type Report struct {
	Text       []byte // the report returned by its [Work]
	Operations uint64 // number of samples received, without those of repeated attempts
	// Error bounds the error of the samples' timestamps on the trial's clock, in either direction.
	Error time.Duration
	// Ahead is the initial offset of the agent's wall clock from the trial's. Gained is how much the
	// agent's clock has gained since then.
	Ahead, Gained time.Duration
}

// Work runs the agents' tasks for a measured period that starts at base. It returns when all samples
// have been converted to the trial's clock and recorded. The recorders are called concurrently. If one
// agent fails, all are stopped.
func (c *Pool) Work(ctx context.Context, base time.Time, to bench.Recorder, txns bench.TxnRecorder) ([]Report, error) {
	all, err := c.work(ctx, base, to, txns)
	if err != nil {
		c.Dismiss()
	}
	return all, err
}

func (c *Pool) work(ctx context.Context, base time.Time, to bench.Recorder, txns bench.TxnRecorder) (all []Report, err error) {
	for _, m := range c.members {
		m.begin(base, to, txns)
		c.running.Go(m.syncLoop)
	}
	look := time.NewTicker(idleTimeout / 10)
	defer look.Stop()
	for working := len(c.members); working > 0; {
		select {
		case m := <-c.left:
			if m.err != nil {
				return nil, m.err
			}
			working--
		case <-look.C:
			if err := c.checkTimeouts(); err != nil {
				return nil, err
			}
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	for _, m := range c.members {
		all = append(all, m.report)
	}
	return all, nil
}

// checkTimeouts returns an error for each agent that has exceeded idleTimeout.
func (c *Pool) checkTimeouts() error {
	var errs []error
	for _, m := range c.members {
		if quiet := c.now() - time.Duration(m.lastSeen.Load()); quiet > idleTimeout && !m.done.Load() {
			errs = append(errs, fmt.Errorf("%s was lost: no response for %v", m.name, quiet.Round(time.Second)))
		}
	}
	return errors.Join(errs...)
}

// End tells the agents the length of the measured period.
func (c *Pool) End(length time.Duration) {
	for _, m := range c.members {
		m.send(request{Verb: verbEnd, At: length})
	}
}

// Dismiss stops the agents and waits for them.
func (c *Pool) Dismiss() {
	c.once.Do(func() {
		close(c.quit)
		for _, m := range c.members {
			c.running.Go(func() { _ = m.stream.Close() }) // an agent's exit status no longer matters
		}
	})
	c.running.Wait()
}

func (c *Pool) now() time.Duration { return time.Since(c.epoch) }
