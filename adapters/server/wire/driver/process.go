package driver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"nines/adapters/server/internal/jsonlines"
	"nines/bench"
	"nines/internal/command"
)

// A process is one running driver. It implements [jsonlines.Peer].
type process struct {
	node        string
	calls       *jsonlines.Calls
	pipe        *jsonlines.Pipe
	stderr      jsonlines.Stderr
	initialized chan struct{} // closed when init has succeeded or the driver has failed
	supports    []string      // the optional requests that init_ok has listed
	keys        atomic.Pointer[string]
	keyStart    func(key uint64) string
	// reads and writes are tracked separately, because a driver may hang in only one of them.
	reads, writes silence
	receiving     bool // a receive has been sent whose receipt has not been taken; guarded by Client.mu
	receipts      chan receipt

	cancel  context.CancelFunc // kills the process
	running sync.WaitGroup
}

// start starts a driver and sends it init. Errors are reported through calls.
func (c *Client) start(node string, init []byte, calls *jsonlines.Calls) *process {
	p := &process{node: node, calls: calls, pipe: jsonlines.NewPipe(), initialized: make(chan struct{}), receipts: make(chan receipt, 1)}
	p.keyStart = c.keyStart
	p.stderr.Log = io.Discard
	var ctx context.Context
	ctx, p.cancel = context.WithCancel(context.Background())
	cmd := exec.Command(c.config.Driver[0], c.config.Driver[1:]...)
	cmd.Dir, cmd.Stderr = c.config.Dir, &p.stderr
	cmd.WaitDelay = 100 * time.Millisecond // its children may keep standard error open
	p.running.Go(func() {
		if err := p.run(ctx, cmd); ctx.Err() == nil {
			_ = p.Fail(err)
		}
		p.pipe.Close()
	})
	p.running.Go(func() {
		defer close(p.initialized)
		if err := p.init(ctx, init, c.limits.init); err != nil && ctx.Err() == nil {
			_ = p.Fail(err)
		}
	})
	return p
}

// run serves the driver until it exits, violates the protocol, or ctx is done. It returns the reason.
func (p *process) run(ctx context.Context, cmd *exec.Cmd) error {
	stdout, childStdout, err := os.Pipe() // Wait would close the pipe of StdoutPipe before it is read
	if err != nil {
		return err
	}
	defer stdout.Close()
	cmd.Stdout = childStdout
	stdin, err := cmd.StdinPipe()
	var kill func()
	if err == nil {
		kill, err = command.StartGroup(cmd)
	}
	_ = childStdout.Close() // the driver has its own copy
	if err != nil {
		return fmt.Errorf("did not start: %w", err)
	}
	exited, served := make(chan struct{}), make(chan struct{})
	go func() {
		_ = cmd.Wait() // the status is in ProcessState
		close(exited)
	}()
	var violation error
	go func() {
		violation = p.pipe.Serve(stdin, stdout, p.receive)
		close(served)
	}()
	select {
	case <-ctx.Done():
	case <-exited:
	case <-served:
		if violation == nil {
			select { // the output usually ends because the driver exits
			case <-exited:
			case <-time.After(500 * time.Millisecond):
				violation = errors.New("closed its standard output")
			}
		}
	}
	kill()
	<-exited
	_ = stdout.Close() // a child that left the process group may keep the pipe open
	<-served
	if violation != nil {
		return violation
	}
	return fmt.Errorf("exited (%v)", cmd.ProcessState)
}

func (p *process) receive(line []byte) error {
	late, err := p.calls.Deliver(line)
	if late != nil { // a late response ends a silence; an error counts for both reads and writes
		if late.Type != "read_ok" {
			p.writes.responded()
		}
		if late.Type == "read_ok" || late.Type == "error" {
			p.reads.responded()
		}
	}
	return err
}

func (p *process) init(ctx context.Context, fields []byte, timeout time.Duration) error {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("did not respond to init within %v: flush standard output after each line", timeout))
	defer cancel()
	r, err := p.calls.Start(p.pipe, jsonlines.Request{Src: "c0", Dest: dest, Type: "init", Fields: fields})(ctx)
	switch {
	case err != nil:
		return err
	case r.Type == "error":
		return fmt.Errorf("responded to init with error %d: %.300v", r.Code, r.Text)
	case r.Type != "init_ok":
		return fmt.Errorf("responded to init with the type %s: want init_ok", jsonlines.Excerpt([]byte(r.Type)))
	}
	p.supports = r.Supports
	return nil
}

// dest is the destination of all requests.
const dest = "driver"

func (p *process) awaitInit(ctx context.Context) error {
	select {
	case <-p.initialized:
		return p.calls.Err()
	case <-ctx.Done():
		return fmt.Errorf("the driver has not responded to init: %w", context.Cause(ctx))
	}
}

// stop kills the driver and its children, and waits for it.
func (p *process) stop() {
	p.cancel()
	p.running.Wait()
}

// prefix returns the key prefix of the sessions.
func (p *process) prefix() string {
	if keys := p.keys.Load(); keys != nil {
		return *keys
	}
	return "nines/"
}

func (p *process) session(keys string, id uint64) *jsonlines.Session {
	return &jsonlines.Session{Peer: p, Codec: newCodec(keys, p.keyStart), Src: "c" + strconv.FormatUint(id, 10), Dest: dest}
}

// Call implements [jsonlines.Peer].
func (p *process) Call(ctx context.Context, r jsonlines.Request) (*jsonlines.Response, error) {
	s := &p.writes
	if r.Type == "read" || r.Type == "receive" || r.Type == "ack" {
		s = &p.reads
	}
	s.requested()
	response, err := p.calls.Start(p.pipe, r)(ctx)
	if err == nil {
		s.responded()
	}
	return response, err
}

// Fail implements [jsonlines.Peer]. The error wraps [bench.ErrFatal], by which the analysis
// knows not to report downtime.
func (p *process) Fail(err error) error {
	output := "it wrote nothing to standard error"
	if last := p.stderr.LastLines(); last != "" {
		output = "its standard error ends with:\n  " + last
	}
	return p.calls.Fail(fmt.Errorf("%w: the driver for %s %w; %s", bench.ErrFatal, p.node, err, output))
}
