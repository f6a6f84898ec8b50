package trialproc

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime/debug"
	"sync"
	"syscall"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/kubernetes"
	"nines/adapters/server"
	"nines/analysis/stored"
	"nines/bench"
	"nines/bench/run/assembly"
	"nines/bench/run/registry"
	"nines/bench/run/remote"
)

// ServeAgent makes this process a load agent, which takes its task from in and responds on out.
func ServeAgent(ctx context.Context, in io.Reader, out io.Writer) error {
	debug.SetGCPercent(stored.GCPercent)
	signal.Ignore(syscall.SIGPIPE) // the end of stdin signals that the trial is gone
	if out == os.Stdout {
		os.Stdout = os.Stderr // a library that prints must not corrupt the protocol
	}
	return remote.Serve(ctx, in, out, assembly.Agent(joinAsAgent))
}

// startAgent starts a load agent on this machine, inside the trial's sandbox if it has one.
func startAgent(context.Context) (io.ReadWriteCloser, error) {
	cmd := exec.Command(Executable(), "agent")
	cmd.Args[0] = "nines"
	return startAgentCommand(cmd)
}

// An agentProcess is a running load agent, with its standard input and output.
type agentProcess struct {
	io.Reader
	io.Writer
	cmd     *exec.Cmd
	streams []io.Closer
	words   outputBuffer // stderr
	once    sync.Once
	died    error
}

// startAgentCommand starts a command that acts as a load agent.
func startAgentCommand(cmd *exec.Cmd) (*agentProcess, error) {
	h := &agentProcess{cmd: cmd}
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	cmd.Stderr, cmd.WaitDelay = &h.words, time.Second
	h.Reader, h.Writer, h.streams = out, in, []io.Closer{in, out}
	return h, cmd.Start()
}

// Close stops the agent by closing its stdin, and returns an error if it exited abnormally.
func (h *agentProcess) Close() error {
	h.once.Do(func() {
		for _, s := range h.streams {
			_ = s.Close() // already closed if the process has exited
		}
		kill := time.AfterFunc(GracePeriod, func() { _ = h.cmd.Process.Kill() })
		defer kill.Stop()
		if err := h.cmd.Wait(); err != nil {
			h.died = errors.New((&ExitError{Status: err.Error(), Stderr: h.words.String()}).summary())
		}
	})
	return h.died
}

// joinAsAgent returns the function with which a load agent connects to the trial's real server.
func joinAsAgent(x *assembly.Spec) (func(host.World) (bench.Cluster, error), error) {
	if x.Host().Shared {
		return joinExisting(x)
	}
	if x.Host().Name == assembly.Kubernetes {
		s, err := x.Adapter.Join(registry.Existing{Settings: x.Settings, Secret: x.Secret, Getenv: noCredentials, Dial: kubernetes.DialInside})
		return server.Join(s, StatusInterval), err
	}
	s, err := x.Adapter.Launch(registry.Launch{Settings: x.Settings, Secret: x.Secret})
	if err != nil {
		return nil, err
	}
	return server.Join(s, StatusInterval), nil
}
