package nodetest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/sandbox"
)

// entered is the variable that is set when the test binary has re-executed itself in a sandbox.
const entered = "NINES_TEST_ENTERED"

// Enter re-executes the test binary in a sandbox. Call it from TestMain with the process's arguments. If
// inside is true, run the tests. Otherwise exit with code, unless err reports that no sandbox is
// available.
func Enter(args []string, stdout, stderr io.Writer) (code int, inside bool, err error) {
	if code, mine := sandbox.Main(args, stderr); mine {
		return code, false, nil
	}
	if os.Getenv(entered) != "" {
		return 0, true, nil
	}
	door, err := sandbox.Find(context.Background())
	if err != nil {
		return 0, false, err
	}
	cmd := exec.Command("/proc/self/exe", args[1:]...)
	cmd.Env = append(os.Environ(), entered+"=1")
	cmd.Stdout, cmd.Stderr = stdout, stderr
	if _, err := cmd.StdinPipe(); err != nil { // so that the sandbox dies with this process
		return 0, false, err
	}
	release, err := door.Confine(cmd, time.Second)
	if err != nil {
		return 0, false, err
	}
	defer release()
	err = cmd.Run()
	if exit := new(exec.ExitError); errors.As(err, &exit) {
		return exit.ExitCode(), false, nil
	}
	if err != nil {
		return 0, false, fmt.Errorf("run the tests in a sandbox: %w", err)
	}
	return 0, false, nil
}

// Sandbox returns a sandbox site with the given nodes, for servers whose processes would outlive a
// [Local]. The cluster that is started on it closes it.
func Sandbox(t *testing.T, nodes ...string) host.Site {
	t.Helper()
	s, err := sandbox.Open(host.World{Nodes: nodes})
	if err != nil {
		t.Fatal(err)
	}
	return s
}
