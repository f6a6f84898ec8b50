package command

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"nines/internal/environ"
)

// Probe runs a command that only prints something, such as a server's version, and returns its output.
// Such commands write cookies, logs and crash dumps, and start daemons. So it runs in a directory of its own,
// which is also its home, and Probe removes that directory and the processes that remain.
func Probe(ctx context.Context, argv []string) (output []byte, err error) {
	program := argv[0]
	if strings.ContainsRune(program, filepath.Separator) { // a relative path would start at the new directory
		if program, err = filepath.Abs(program); err != nil {
			return nil, err
		}
	}
	scratch, err := os.MkdirTemp("", "nines-version-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	out := new(strings.Builder)
	cmd := exec.CommandContext(ctx, program, argv[1:]...)
	cmd.Dir = scratch
	cmd.Env = environ.Probe(scratch)
	cmd.Stdout, cmd.Stderr = out, out
	cmd.WaitDelay = time.Second // a daemon may keep the output pipe open
	kill, err := StartGroup(cmd)
	if err != nil {
		return nil, err
	}
	if err = cmd.Wait(); errors.Is(err, exec.ErrWaitDelay) {
		err = nil
	}
	kill()
	killDaemons("TMPDIR=" + scratch)
	return []byte(out.String()), err
}

// killDaemons kills the processes that have left a command's process group. It recognizes them by an entry
// of their environment that no other process has. It needs /proc, and does nothing without it.
func killDaemons(entry string) {
	const rounds = 100 // a process that was found may be starting another
	for range rounds {
		found := false
		files, _ := filepath.Glob("/proc/[0-9]*/environ") // the pattern is valid
		for _, file := range files {
			found = killIfMarked(file, entry) || found
		}
		if !found {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// killIfMarked kills the process whose environment is in file, if that has the entry.
func killIfMarked(file, entry string) bool {
	env, _ := os.ReadFile(file) // the process may have exited, or belong to another user
	if !strings.Contains("\x00"+string(env), "\x00"+entry+"\x00") {
		return false
	}
	pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(file))) // the pattern matches only process IDs
	if p, err := os.FindProcess(pid); err == nil {
		_ = p.Kill() // it may have exited
		_ = p.Release()
	}
	return true
}
