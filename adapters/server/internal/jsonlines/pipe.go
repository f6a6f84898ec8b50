package jsonlines

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"sync"
)

const (
	// MaxLine is the maximum length of a line that a process prints.
	MaxLine = 16 << 20
	// maxQueue limits the bytes that wait for a process to read them.
	maxQueue = 64 << 20
)

// A Pipe is the standard input and output of one process. It is safe for concurrent use.
type Pipe struct {
	wake   chan struct{}
	closed chan struct{}
	once   sync.Once

	mu    sync.Mutex
	queue []byte
}

// NewPipe returns a pipe that queues lines until Serve is called.
func NewPipe() *Pipe { return &Pipe{wake: make(chan struct{}, 1), closed: make(chan struct{})} }

// Send queues a line, which has no newline. It never blocks. It returns false and drops the line if the
// pipe is closed or its queue is full.
func (p *Pipe) Send(line []byte) bool {
	p.mu.Lock()
	fits := len(p.queue) < maxQueue && !p.Closed()
	if fits {
		p.queue = append(append(p.queue, line...), '\n')
	}
	p.mu.Unlock()
	select {
	case p.wake <- struct{}{}:
	default:
	}
	return fits
}

// Close fails the calls that wait for this process, and makes Send drop all further lines.
func (p *Pipe) Close() { p.once.Do(func() { close(p.closed) }) }

// Closed reports whether Close was called.
func (p *Pipe) Closed() bool {
	select {
	case <-p.closed:
		return true
	default:
		return false
	}
}

// Serve writes the queued lines to stdin, and calls handle for each line of stdout, until stdout ends or
// an error occurs. It then closes both. handle must not retain the line.
func (p *Pipe) Serve(stdin io.WriteCloser, stdout io.ReadCloser, handle func(line []byte) error) error {
	stop := make(chan struct{})
	var writer sync.WaitGroup
	writer.Go(func() { p.write(stdin, stop) })
	err := readLines(stdout, handle)
	close(stop)
	_, _ = stdin.Close(), stdout.Close() // interrupts a blocked write; the process may have closed its ends
	writer.Wait()
	return err
}

// write sends everything that was queued during the previous write with one system call.
func (p *Pipe) write(to io.Writer, stop <-chan struct{}) {
	var batch []byte
	for {
		select {
		case <-stop:
			return
		case <-p.wake:
		}
		p.mu.Lock()
		batch, p.queue = p.queue, batch[:0]
		p.mu.Unlock()
		if len(batch) == 0 {
			continue
		}
		if _, err := to.Write(batch); err != nil {
			return // the process has exited or no longer reads, which its owner detects
		}
	}
}

// readLines skips blank lines, and a last line without a newline, which a killed process may leave.
func readLines(from io.Reader, handle func(line []byte) error) error {
	r := bufio.NewReaderSize(from, 64<<10)
	var long []byte // the beginning of a line that is longer than the buffer
	for {
		line, err := r.ReadSlice('\n')
		more := errors.Is(err, bufio.ErrBufferFull)
		if more || long != nil {
			long = append(long, line...)
			line = long
		}
		switch {
		case len(line) > MaxLine:
			return fmt.Errorf("printed a line of more than %d MiB: %s", MaxLine>>20, Excerpt(line))
		case more:
			continue
		case err != nil:
			return nil
		}
		long = nil
		if line = bytes.TrimSpace(line); len(line) > 0 {
			if err := handle(line); err != nil {
				return err
			}
		}
	}
}
