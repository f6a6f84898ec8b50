//go:build unix

package nodetest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/chaos"
)

// Local is a site that implements [host.Shell]. Each node has its own address in 127.0.0.0/8.
type Local struct {
	places []host.Place

	mu   sync.Mutex
	cmds map[string][]*exec.Cmd // by node name
}

// New returns a site with the given nodes.
func New(t testing.TB, nodes ...string) *Local {
	t.Helper()
	l := &Local{cmds: make(map[string][]*exec.Cmd)}
	subnet := reserveSubnet(t)
	for i, n := range nodes {
		p := host.Place{Name: n, Client: subnet + fmt.Sprint(i+1), Peer: subnet + fmt.Sprint(i+1), Dir: filepath.Join(t.TempDir(), n)}
		if err := os.Mkdir(p.Dir, 0o755); err != nil {
			t.Fatal(err)
		}
		l.places = append(l.places, p)
	}
	return l
}

// reserveSubnet returns a prefix such as "127.1.2." that no concurrent test uses, in any process. The
// nodes listen on fixed ports, so two sites must not share addresses. A listener serves as the lock.
func reserveSubnet(t testing.TB) (prefix string) {
	for range 100 {
		prefix = fmt.Sprintf("127.%d.%d.", 1+rand.IntN(250), rand.IntN(250))
		lock, err := net.Listen("tcp4", prefix+"254:19919")
		if err == nil {
			t.Cleanup(func() { _ = lock.Close() })
		}
		if !errors.Is(err, syscall.EADDRINUSE) { // the nodes will report any other error
			break
		}
	}
	return prefix
}

// Places implements [host.Site].
func (l *Local) Places() []host.Place { return l.places }

// Start implements [host.Shell].
func (l *Local) Start(node string, p host.Process, out io.Writer) (host.Running, error) {
	argv := p.CommandLine()
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cmds[node] = append(l.cmds[node], cmd)
	i := slices.IndexFunc(l.places, func(at host.Place) bool { return at.Name == node })
	return host.Launch(cmd, l.places[i].Dir, p, out)
}

// Wipe deletes all files of a node.
func (l *Local) Wipe(node string) error {
	dir := l.places[slices.IndexFunc(l.places, func(at host.Place) bool { return at.Name == node })].Dir
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	return os.Mkdir(dir, 0o755)
}

// HurtLink implements [chaos.Linker]. It always fails.
func (*Local) HurtLink(string, string, chaos.LinkFault) (func() chaos.LinkHarm, error) {
	return nil, errors.New("network faults are not supported on the loopback interface")
}

// Crash sends SIGKILL to the processes of a node.
func (l *Local) Crash(node string) error { return l.signal(node, syscall.SIGKILL) }

// Stop sends SIGTERM to the processes of a node.
func (l *Local) Stop(_ context.Context, node string) error { return l.signal(node, syscall.SIGTERM) }

// Pause sends SIGSTOP to the processes of a node. On Linux it waits until the commands have stopped,
// because the other threads of a process keep running until one of them has handled the signal.
func (l *Local) Pause(node string) error {
	if err := l.signal(node, syscall.SIGSTOP); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for end := time.Now().Add(waitTimeout); slices.ContainsFunc(l.cmds[node], hasRunningThread); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			return fmt.Errorf("node %s did not stop", node)
		}
	}
	return nil
}

// runningThread matches the stat file of a thread that is runnable or in interruptible sleep.
var runningThread = regexp.MustCompile(`\) [RS] `)

func hasRunningThread(cmd *exec.Cmd) bool {
	if ended(cmd) {
		return false
	}
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", cmd.Process.Pid)) // the pattern is valid
	return slices.ContainsFunc(files, func(file string) bool {
		stat, _ := os.ReadFile(file) // the thread may have exited
		return runningThread.Match(stat)
	})
}

// ended reports whether a command has exited, or never started.
func ended(cmd *exec.Cmd) bool {
	return cmd.Process == nil || errors.Is(cmd.Process.Signal(syscall.Signal(0)), os.ErrProcessDone)
}

// Resume sends SIGCONT to the processes of a node.
func (l *Local) Resume(node string) error { return l.signal(node, syscall.SIGCONT) }

func (l *Local) signal(node string, s syscall.Signal) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, cmd := range l.cmds[node] {
		if ended(cmd) {
			continue
		}
		if err := syscall.Kill(-cmd.Process.Pid, s); err != nil && !errors.Is(err, syscall.ESRCH) {
			return fmt.Errorf("%v to node %s: %w", s, node, err)
		}
	}
	return nil
}

// Close implements [host.Site].
func (l *Local) Close() error {
	var errs []error
	for _, p := range l.places {
		errs = append(errs, l.Crash(p.Name))
	}
	return errors.Join(errs...)
}
