package jsonlines

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"

	"nines/bench"
	"nines/results"
)

// Calls matches responses with requests. Message IDs are unique across all pipes that share it, so a
// response may come from another process than the one that got the request.
type Calls struct {
	failed chan struct{}

	mu      sync.Mutex
	lastID  uint64
	pending map[uint64]chan *Response
	failure error
}

// NewCalls returns an empty table of calls.
func NewCalls() *Calls {
	return &Calls{failed: make(chan struct{}), pending: make(map[uint64]chan *Response)}
}

// A Request is a message from a client. Src, Dest and Type must be plain words.
type Request struct {
	Src, Dest, Type string
	ID              uint64 // the id of the envelope; 0 omits it
	Fields          []byte // the other fields of the body, each preceded by a comma
}

// Start sends a request. The caller must call wait exactly once for its response.
func (c *Calls) Start(p *Pipe, r Request) (wait func(context.Context) (*Response, error)) {
	response := make(chan *Response, 1)
	c.mu.Lock()
	c.lastID++
	id := c.lastID
	c.pending[id] = response
	c.mu.Unlock()

	line := make([]byte, 0, 128+len(r.Fields))
	if line = append(line, '{'); r.ID != 0 {
		line = append(strconv.AppendUint(append(line, `"id":`...), r.ID, 10), ',')
	}
	line = append(append(line, `"src":"`...), r.Src...)
	line = append(append(line, `","dest":"`...), r.Dest...)
	line = append(append(line, `","body":{"type":"`...), r.Type...)
	line = strconv.AppendUint(append(line, `","msg_id":`...), id, 10)
	sent := p.Send(append(append(line, r.Fields...), "}}"...))

	return func(ctx context.Context) (*Response, error) {
		err := errNotSent
		if sent {
			select {
			case r := <-response:
				return r, nil
			case <-ctx.Done():
				err = context.Cause(ctx)
			case <-p.closed:
				err = errExited
			case <-c.failed:
			}
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.pending, id)
		if c.failure != nil {
			return nil, c.failure
		}
		return nil, err
	}
}

var (
	errNotSent = fmt.Errorf("the process is not reading requests: %w", bench.ErrRejected)
	errExited  = errors.New("the process exited")
)

// Deliver passes the response in a line to the call that waits for it. If none does, because the response
// is a duplicate or comes after the client timeout, Deliver returns it.
func (c *Calls) Deliver(line []byte) (late *Response, err error) {
	m, err := Parse[Response](line)
	if err != nil {
		return nil, err
	}
	id := m.Body.InReplyTo
	c.mu.Lock()
	defer c.mu.Unlock()
	if id == 0 || id > c.lastID {
		return nil, fmt.Errorf("printed a response whose in_reply_to is not the msg_id of a request: %s", Excerpt(line))
	}
	response := c.pending[id]
	if response == nil {
		return m.Body, nil
	}
	delete(c.pending, id)
	response <- m.Body
	return nil, nil
}

// Fail ends all current and future calls with an error that matches [bench.ErrFatal], and returns that
// error. Only the first failure is kept.
func (c *Calls) Fail(err error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failure == nil {
		c.failure = fatal(err, false)
		close(c.failed)
	}
	return c.failure
}

// Err returns the first failure, or nil.
func (c *Calls) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.failure
}

// Unsupported returns the error of an operation that a process does not implement. It matches
// [errors.ErrUnsupported] and [bench.ErrFatal]: the load stops, but other operations still work.
func Unsupported(err error) error { return fatal(err, true) }

// fatal keeps only the text and the kind of an error, so that its cause cannot pass for the outcome of an operation.
// The failure is the node's unless err says otherwise, as a driver's does by wrapping [bench.ErrFatal].
func fatal(err error, unsupported bool) error {
	kind := cmp.Or(results.FailureOf(err), results.NodeFailed)
	return kind.Mark(&fatalError{err.Error(), unsupported})
}

type fatalError struct {
	text        string
	unsupported bool
}

func (e *fatalError) Error() string { return e.text }

func (e *fatalError) Is(target error) bool {
	return target == bench.ErrFatal || e.unsupported && target == errors.ErrUnsupported
}
