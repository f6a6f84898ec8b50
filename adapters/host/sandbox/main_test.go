//go:build linux

package sandbox

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"go.uber.org/goleak"

	"nines/adapters/host"
	"nines/adapters/host/internal/namespace"
	"nines/internal/testenv"
	"nines/testbed/support/hosttest"
)

// roles maps the first argument to the helper process that the test binary runs as.
var roles = map[string]func(args []string) error{
	"answer":      serveName,
	hosttest.Role: func(args []string) error { return hosttest.Beat(args, os.Stdout) },
	"sandboxed":   sandboxed,
	"whoami":      whoami,
	"outer":       outer,
	"trial":       run,
	"find":        find,
	"store":       store,
	"echo":        echo,
	"trips":       roundTrips,
	"stream":      stream,
}

// forbidden is the reason why this system allows no sandbox, or nil.
var forbidden error

// The tests run in a sandbox if one can be created.
func TestMain(m *testing.M) {
	if code, mine := Main(os.Args, os.Stderr); mine {
		os.Exit(code)
	}
	if len(os.Args) > 1 && roles[os.Args[1]] != nil {
		if err := roles[os.Args[1]](os.Args[2:]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	if namespace.Confined() || testenv.GoOnly() {
		goleak.VerifyTestMain(m)
	}
	var door Door
	if door, forbidden = Find(context.Background()); forbidden != nil {
		os.Exit(m.Run())
	}
	cmd, release, err := confined(door, time.Second, os.Args[1:]...)
	if err == nil {
		cmd.Stdout = os.Stdout
		err = cmd.Run()
		release()
	}
	if exit := new(exec.ExitError); errors.As(err, &exit) {
		os.Exit(exit.ExitCode())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// self is the path of the test binary.
const self = "/proc/self/exe"

// confined returns a command that runs the test binary in a sandbox. It exits with this process.
func confined(d Door, grace time.Duration, args ...string) (cmd *exec.Cmd, release func(), err error) {
	cmd = exec.Command(self, args...)
	cmd.Stderr = os.Stderr
	if _, err = cmd.StdinPipe(); err != nil {
		return nil, nil, err
	}
	release, err = d.Confine(cmd, grace)
	return cmd, release, err
}

// needsSandbox declares that a test needs a sandbox.
func needsSandbox(t testing.TB) {
	t.Helper()
	testenv.Require(t, forbidden)
}

// open returns a site with the nodes n1, n2 and so on.
func open(t testing.TB, nodes int) *Site {
	t.Helper()
	needsSandbox(t)
	s, err := Open(world(nodes))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s
}

func world(nodes int) (w host.World) {
	for i := range nodes {
		w.Nodes = append(w.Nodes, fmt.Sprintf("n%d", i+1))
	}
	return w
}

// waitTimeout limits waits for conditions that normally hold soon. It allows for a busy machine.
const waitTimeout = 2 * time.Minute

// eventually polls ok until it returns "", or fails the test with the last problem.
func eventually(t testing.TB, ok func() (problem string)) {
	t.Helper()
	if problem := hosttest.Await(ok); problem != "" {
		t.Fatal(problem)
	}
}
