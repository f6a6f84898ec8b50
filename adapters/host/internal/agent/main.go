//go:build linux

package agent

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/rpc"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"nines/adapters/host/internal/local"
	"nines/adapters/host/internal/namespace"
)

// Values of argv[0] that select a role of the agent.
const (
	Name       = "nines-agent" // the supervisor
	workerName = "nines-agent-at-work"
	tryName    = "nines-try-agent"
)

// Ready is the line that the agent prints when it accepts requests.
const Ready = "nines-agent is ready"

// Main runs the agent if args show that the process was started as one. In that case mine is true, and
// the caller must exit with code.
func Main(args []string, stderr io.Writer) (code int, mine bool) {
	var err error
	switch filepath.Base(args[0]) {
	case Name:
		err = supervise(args[1:], stderr)
	case workerName:
		err = serve(args[1:])
	case tryName:
		err = try()
	default:
		return local.Main(args, stderr)
	}
	if exit := new(exec.ExitError); errors.As(err, &exit) { // the worker has already printed its error
		return exit.ExitCode(), true
	}
	if err != nil {
		fmt.Fprintln(stderr, "nines:", err)
		return 1, true
	}
	return 0, true
}

var errArguments = errors.New("the agent is started by nines, not by hand: it needs its directory and an idle timeout")

// File descriptors of the worker's RPC connection.
const (
	requestFD  = 3
	responseFD = 4
)

// supervise runs the worker in a container and then removes the agent's directory. The shell that
// started the agent removes the directory too, because either process may be killed.
func supervise(args []string, stderr io.Writer) error {
	if len(args) != 2 {
		return errArguments
	}
	defer os.RemoveAll(args[0])
	if err := fsync("/proc/self/exe"); err != nil {
		return fmt.Errorf("fsync the agent's binary: %w", err)
	}
	door, err := namespace.Find(context.Background(), false, tryName)
	if err != nil {
		return fmt.Errorf("cannot create PID namespaces on this machine: %w", err)
	}
	cmd := exec.Command("/proc/self/exe")
	cmd.Args = append([]string{workerName}, args...)
	cmd.Stderr = stderr
	cmd.ExtraFiles = []*os.File{os.Stdin, os.NewFile(1, "answers")}
	alive, err := cmd.StdinPipe() // the container exits as soon as this process does
	if err != nil {
		return err
	}
	defer alive.Close()
	release, err := door.Confine(cmd, 0)
	if err != nil {
		return err
	}
	defer release()
	return cmd.Run()
}

// try is the self-test that checks that a node can be created on this machine.
func try() error {
	n, err := local.Open(local.Config{Names: []string{"n1"}})
	if err != nil {
		return err
	}
	return n.Close()
}

// cleanupTimeout limits the worker's cleanup. Any process that is left dies with the container.
const cleanupTimeout = 5 * time.Second

// serve handles requests until the connection is closed or idle.
func serve(args []string) error {
	if len(args) != 2 {
		return errArguments
	}
	timeout, err := time.ParseDuration(args[1])
	if err != nil {
		return errors.Join(errArguments, err)
	}
	in, out := os.NewFile(requestFD, "requests"), os.NewFile(responseFD, "answers")
	syscall.CloseOnExec(requestFD) // the node's processes must not inherit the RPC file descriptors
	syscall.CloseOnExec(responseFD)
	if err := os.Setenv("PATH", os.Getenv("PATH")+":/usr/local/sbin:/usr/sbin:/sbin"); err != nil { // servers are often installed in these sbin directories
		return err
	}
	a := &Agent{dir: args[0], running: make(map[int]*running)}
	s := rpc.NewServer()
	if err := s.Register(a); err != nil {
		return err
	}
	if _, err := fmt.Fprintln(out, Ready); err != nil {
		return err
	}
	e := newIdleReader(in, timeout)
	go s.ServeConn(connection{e, out})
	e.wait()
	closed := make(chan error, 1)
	go func() { closed <- a.close() }()
	select {
	case err := <-closed:
		return err
	case <-time.After(cleanupTimeout):
		return fmt.Errorf("node %s had not shut down after %v and was killed", a.node, cleanupTimeout)
	}
}

// connection is the RPC connection to the controller.
type connection struct {
	*idleReader
	io.WriteCloser
}
