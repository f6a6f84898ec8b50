package route

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"time"

	"nines/adapters/host"
	"nines/internal/environ"
)

// A Program is a running proxy. It runs in the network namespace of its clients.
type Program struct {
	cmd    *exec.Cmd
	ended  chan struct{}
	err    error // the exit status; valid once ended is closed
	reader sync.WaitGroup
	last   string // the proxy's last line of output; valid once ended is closed
}

// Start starts a proxy in dir and waits until it accepts connections at address. Its output is logged. beside is the
// instance of an application that it serves, or zero for the clients in this process.
func Start(ctx context.Context, p host.Process, beside host.Place, dir, address string, to *slog.Logger) (*Program, error) {
	dir = cmp.Or(beside.Dir, dir)
	if beside.Within == nil {
		beside.Within = func(start func() error) error { return start() }
	}
	for name, text := range p.Files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return nil, fmt.Errorf("start %s: %w", p.Argv[0], err)
		}
	}
	read, write := io.Pipe()
	r := &Program{cmd: exec.Command(p.Argv[0], p.Argv[1:]...), ended: make(chan struct{})}
	r.cmd.Dir, r.cmd.Env = dir, append(environ.Server(dir, dir), p.Env...)
	r.cmd.Stdout, r.cmd.Stderr = write, write
	r.cmd.WaitDelay = time.Second
	if err := beside.Within(r.cmd.Start); err != nil {
		return nil, fmt.Errorf("start %s: %w", p.Argv[0], err)
	}
	r.reader.Go(func() {
		lines := bufio.NewScanner(read)
		for lines.Scan() {
			to.Info(lines.Text())
			r.last = lines.Text()
		}
		_, _ = io.Copy(io.Discard, read) // keep draining the output, because the scanner stops at an overlong line
	})
	go func() {
		r.err = r.cmd.Wait()
		_ = write.Close()
		r.reader.Wait()
		close(r.ended)
	}()
	if err := r.waitForListener(ctx, address); err != nil {
		return nil, errors.Join(fmt.Errorf("start %s: %w", filepath.Base(p.Argv[0]), err), r.Close())
	}
	return r, nil
}

// waitForListener waits until address accepts connections.
func (r *Program) waitForListener(ctx context.Context, address string) error {
	for {
		conn, err := net.DialTimeout("tcp", address, time.Second)
		if err == nil {
			return conn.Close()
		}
		select {
		case <-r.ended:
			return fmt.Errorf("it exited: %w; its last line: %s", r.err, r.last)
		case <-ctx.Done():
			return fmt.Errorf("it does not accept connections: %w", context.Cause(ctx))
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// Close kills the proxy and waits for it to exit.
func (r *Program) Close() error {
	err := r.cmd.Process.Kill()
	<-r.ended
	if errors.Is(err, os.ErrProcessDone) {
		return nil
	}
	return err
}
