package host

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"nines/internal/environ"
	"nines/internal/humanize"
)

// Launch implements [Shell.Start] for a node on this machine whose directory is dir. cmd is the command
// that runs p, not yet started. If cmd has no environment, it gets a minimal one; [Process.Env] is added
// in either case.
func Launch(cmd *exec.Cmd, dir string, p Process, out io.Writer) (Running, error) {
	if err := WriteFiles(dir, p.Files, 0); err != nil {
		return nil, err
	}
	if cmd.Env == nil {
		cmd.Env = environ.Server(dir, dir)
	}
	cmd.Env = append(cmd.Env, p.Env...)
	cmd.Dir = cmp.Or(p.WorkDir, dir)
	cmd.Stdout, cmd.Stderr = out, out
	cmd.WaitDelay = time.Second // the process's children may keep the output pipe open
	if p.Connect != nil {
		return launchConnected(cmd, p, out)
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	return localProcess{cmd}, nil
}

// WriteFiles writes [Process.Files] below dir, and gives them and their directories to the user with the
// ID owner, unless that is 0. It follows no symbolic link out of dir, which a server could have left there.
// Scripts and binaries are executable.
func WriteFiles(dir string, files map[string]string, owner int) error {
	if len(files) == 0 {
		return nil
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for name, text := range files {
		mode := os.FileMode(0o600)
		if strings.HasPrefix(text, "#!") || strings.HasPrefix(text, "\x7fELF") {
			mode = 0o700
		}
		if old, err := root.ReadFile(name); err == nil && mode == 0o700 && string(old) == text {
			continue // a binary cannot be written while it runs
		}
		if err := root.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			return err
		}
		if err := root.WriteFile(name, []byte(text), mode); err != nil {
			return err
		}
		for ; owner != 0 && name != "."; name = filepath.Dir(name) {
			if err := root.Lchown(name, owner, owner); err != nil {
				return err
			}
		}
	}
	return nil
}

// Await waits for a command to exit. If ctx is done first, it asks the command to exit and returns at once.
func Await(ctx context.Context, r Running) error {
	exited := make(chan error, 1)
	go func() { exited <- r.Wait() }() // ends when the site is closed, at the latest
	select {
	case err := <-exited:
		return err
	case <-ctx.Done():
		_ = r.End() // the command may have exited meanwhile
		return context.Cause(ctx)
	}
}

// QuoteArgs formats a command line, with quotes around the words that need them.
func QuoteArgs(argv []string) string {
	return humanize.ShellWords(argv...)
}

// launchConnected starts a process that has a Connect function.
func launchConnected(cmd *exec.Cmd, p Process, log io.Writer) (Running, error) {
	stdout, childStdout, err := os.Pipe() // Wait would close the pipe of StdoutPipe before it is read
	if err != nil {
		return nil, err
	}
	defer childStdout.Close()
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, errors.Join(err, stdout.Close())
	}
	stderr := p.Connect(stdin, stdout, log)
	cmd.Stdout, cmd.Stderr = childStdout, stderr
	if err := cmd.Start(); err != nil {
		return nil, errors.Join(err, stderr.Close())
	}
	return connectedProcess{localProcess{cmd}, stderr}, nil
}

type connectedProcess struct {
	localProcess
	stderr io.Closer
}

// Wait implements [Running].
func (c connectedProcess) Wait() error { return errors.Join(c.Cmd.Wait(), c.stderr.Close()) }

type localProcess struct{ *exec.Cmd }

// End implements [Running].
func (l localProcess) End() error { return l.Process.Signal(syscall.SIGTERM) }
