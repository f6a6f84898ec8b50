// Package connpool is the connection pool of the clients whose connections carry one request at a time.
//
// The pools of database/sql, pgx and go-redis open a connection for a request if none is idle, and then tie the request
// to that login. After a short pause of the server, the request waits or fails although the established connections
// work again, and that would count as the server's error. Here a request takes the first connection that becomes
// available. A failed login is its error only if no established connection is left.
//
// Package outcometest checks this behaviour for every client, whichever pool it uses.
package connpool

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// Config describes the connections of a [Pool].
type Config[C any] struct {
	Size    int           // limits the connections, including those that are being opened or closed
	MaxIdle time.Duration // how long a connection may be unused; 0 means no limit
	// Open connects and logs in. It needs a timeout of its own, because a login outlives the request that began it.
	Open func(context.Context) (C, error)
	// Usable reports whether a connection can carry another request. It must not wait for the server.
	Usable func(C) bool
	// Close may wait for the server.
	Close func(C)
}

// ErrClosed is the error of a request to a closed pool.
var ErrClosed = errors.New("the client is closed")

const (
	// retryInterval is the least time between two logins that repeat a failed one.
	retryInterval = 50 * time.Millisecond
	// closeTimeout is how long Close waits for a server that does not respond.
	closeTimeout = time.Second
)

// A Pool is the connections to one server.
type Pool[C any] struct {
	cfg    Config[C]
	ctx    context.Context // canceled by Close
	cancel context.CancelFunc

	drained     chan struct{} // closed when Close has been called and no slot is taken
	markDrained func()

	mu          sync.Mutex
	idle        []idleConn[C] // most recently used last; empty while a request waits
	waiting     []*waiter[C]  // oldest first
	established int           // idle or in use
	slots       int           // established, or being opened or closed
	expiry      *time.Timer   // not nil while it is pending
	retry       *time.Timer   // not nil while it is pending
}

type idleConn[C any] struct {
	conn  C
	since time.Time
}

// A waiter is a request without a connection. It gets one result, when it leaves [Pool.waiting].
type waiter[C any] struct {
	result    chan result[C]
	loggingIn bool
	failure   error // of its latest login
}

type result[C any] struct {
	conn C
	err  error
}

// New returns a pool, which connects on demand.
func New[C any](c Config[C]) *Pool[C] {
	p := &Pool[C]{cfg: c, drained: make(chan struct{})}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	p.markDrained = sync.OnceFunc(func() { close(p.drained) })
	return p
}

// Acquire returns a connection, which the caller passes to [Pool.Release]. After an error, the request was never sent.
func (p *Pool[C]) Acquire(ctx context.Context) (conn C, err error) {
	for ctx.Err() == nil {
		conn, w := p.takeOrEnqueue()
		if w != nil {
			return p.await(ctx, w)
		}
		if p.cfg.Usable(conn) { // the server may have closed it while it was idle
			return conn, nil
		}
		p.put(conn, false)
	}
	return conn, context.Cause(ctx)
}

// takeOrEnqueue returns an idle connection, or else a waiter.
func (p *Pool[C]) takeOrEnqueue() (conn C, w *waiter[C]) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		conn = p.idle[last].conn
		p.idle = slices.Delete(p.idle, last, last+1)
		return conn, nil
	}
	w = &waiter[C]{result: make(chan result[C], 1)}
	p.waiting = append(p.waiting, w)
	p.advance()
	return conn, w
}

func (p *Pool[C]) await(ctx context.Context, w *waiter[C]) (none C, err error) {
	select {
	case r := <-w.result:
		return r.conn, r.err
	case <-ctx.Done():
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.Index(p.waiting, w); i >= 0 {
		p.waiting = slices.Delete(p.waiting, i, i+1)
	} else if r := <-w.result; r.err == nil {
		p.offer(r.conn)
	}
	return none, cmp.Or(w.failure, context.Cause(ctx))
}

// Release ends a request's use of a connection.
func (p *Pool[C]) Release(conn C) { p.put(conn, p.cfg.Usable(conn)) }

func (p *Pool[C]) put(conn C, usable bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if usable {
		p.offer(conn)
		return
	}
	p.discard(conn)
	p.advance()
}

// Close ends the logins and the waiting requests, and closes each connection as soon as it is idle.
func (p *Pool[C]) Close() {
	p.mu.Lock()
	p.cancel()
	for _, timer := range []*time.Timer{p.expiry, p.retry} {
		if timer != nil {
			timer.Stop()
		}
	}
	for _, c := range p.idle {
		p.discard(c.conn)
	}
	p.idle = nil
	p.advance()
	p.mu.Unlock()
	select {
	case <-p.drained:
	case <-time.After(closeTimeout):
	}
}

// The caller of each of the following methods holds the lock.

// offer gives an established connection to the oldest waiter, or keeps it.
func (p *Pool[C]) offer(conn C) {
	switch {
	case p.ctx.Err() != nil:
		p.discard(conn)
	case len(p.waiting) > 0:
		p.waiting[0].result <- result[C]{conn: conn}
		p.waiting[0] = nil
		p.waiting = p.waiting[1:]
	default:
		p.idle = append(p.idle, idleConn[C]{conn, time.Now()})
		p.scheduleExpiry()
	}
}

// discard closes an established connection in the background.
func (p *Pool[C]) discard(conn C) {
	p.established--
	go func() {
		p.cfg.Close(conn)
		p.mu.Lock()
		defer p.mu.Unlock()
		p.slots--
		p.advance()
	}()
}

// advance ends the waiters that can get no connection, and begins the first login of the others while there is room.
func (p *Pool[C]) advance() {
	if p.ctx.Err() != nil {
		p.fail(func(*waiter[C]) error { return ErrClosed })
		if p.slots == 0 {
			p.markDrained()
		}
	}
	if p.established == 0 {
		p.fail(func(w *waiter[C]) error { return w.failure })
	}
	for _, w := range p.waiting {
		switch {
		case p.slots == p.cfg.Size:
			return
		case w.loggingIn:
		case w.failure == nil:
			p.logIn(w)
		case p.retry == nil:
			p.retry = time.AfterFunc(retryInterval, p.retryLogin)
		}
	}
}

// fail ends the waiters for which the callback returns an error.
func (p *Pool[C]) fail(reason func(*waiter[C]) error) {
	p.waiting = slices.DeleteFunc(p.waiting, func(w *waiter[C]) bool {
		err := reason(w)
		if err != nil {
			w.result <- result[C]{err: err}
		}
		return err != nil
	})
}

// logIn opens a connection in the background. It goes to the oldest waiter, which need not be w.
func (p *Pool[C]) logIn(w *waiter[C]) {
	p.slots++
	w.loggingIn = true
	go func() {
		conn, err := p.cfg.Open(p.ctx)
		p.mu.Lock()
		defer p.mu.Unlock()
		w.loggingIn = false
		w.failure = err
		if err == nil {
			p.established++
			p.offer(conn)
		} else {
			p.slots--
		}
		p.advance()
	}()
}

func (p *Pool[C]) scheduleExpiry() {
	if p.cfg.MaxIdle > 0 && p.expiry == nil && len(p.idle) > 0 {
		p.expiry = time.AfterFunc(p.cfg.MaxIdle-time.Since(p.idle[0].since), p.expire)
	}
}

// The timers call the following methods.

// retryLogin repeats a failed login. The established connections may never respond, as after a failover.
func (p *Pool[C]) retryLogin() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.retry = nil
	i := slices.IndexFunc(p.waiting, func(w *waiter[C]) bool { return !w.loggingIn })
	if i >= 0 && p.slots < p.cfg.Size {
		p.logIn(p.waiting[i])
	}
	p.advance()
}

// expire closes the connections that have been idle for too long.
func (p *Pool[C]) expire() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expiry = nil
	for len(p.idle) > 0 && time.Since(p.idle[0].since) >= p.cfg.MaxIdle {
		p.discard(p.idle[0].conn)
		p.idle = slices.Delete(p.idle, 0, 1)
	}
	p.scheduleExpiry()
}
