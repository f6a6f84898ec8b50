package report

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// The go command reports no CPU times. So it is told to start the compiler, the linker and each test binary
// through the binary that runs the steps, which passes its arguments to [Measure].
const (
	toolMode = "measure-tool"
	testMode = "measure-test"
)

// MeasureFlags returns the flags with which go test records its CPU times for the summary. The paths in them are
// part of the key of a cached test result, so they must be the same in every run.
func (r *Run) MeasureFlags() ([]string, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	command := func(mode string) string { return quote(self) + " " + mode + " " + quote(r.path(usageFile)) }
	return []string{"-toolexec", command(toolMode), "-exec", command(testMode)}, nil
}

// quote makes a path one word of a command in a flag of the go command, which has no escapes.
func quote(path string) string {
	if strings.Contains(path, "'") {
		return `"` + path + `"`
	}
	return "'" + path + "'"
}

// IsMeasurement reports whether the go command has started this process because of [Run.MeasureFlags].
func IsMeasurement(args []string) bool {
	return len(args) >= 3 && (args[0] == toolMode || args[0] == testMode)
}

// Measure runs the command in args with the given standard output and error, records its CPU time, and returns
// its exit code.
func Measure(args []string, stdout, stderr *os.File) int {
	mode, file, argv := args[0], args[1], args[2:]
	u := usage{Phase: phaseOfTool(argv[0]), Package: os.Getenv("TOOLEXEC_IMPORTPATH")}
	if mode == testMode {
		dir, _ := os.Getwd() // that of the tested package
		u = usage{Phase: running, Package: dir}
		argv = withTestLog(argv)
	}
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Stdout = stdout
	cmd.Stderr = stderr
	err := runForwardingSignals(cmd)
	u.CPU = cpuTime(cmd)
	if u.Package != "" { // the go command also starts each tool to read its version
		if err := appendUsage(file, u); err != nil {
			fmt.Fprintln(stderr, err)
			return 1
		}
	}
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.Exited() {
		return exit.ExitCode()
	}
	if err != nil {
		fmt.Fprintln(stderr, err)
		return 1
	}
	return 0
}

func phaseOfTool(tool string) phase {
	if strings.TrimSuffix(filepath.Base(tool), ".exe") == "link" {
		return linking
	}
	return compiling
}

// withTestLog adds the flag that the go command omits with -exec. Without the log of the files and variables that
// a test has read, which it expects beside the binary, the go command cannot cache the test's result.
func withTestLog(argv []string) []string {
	log := filepath.Join(filepath.Dir(argv[0]), "testlog.txt")
	return append([]string{argv[0], "-test.testlogfile=" + log}, argv[1:]...)
}

// runForwardingSignals passes on the signals that are meant for the command. For example, the go command sends
// SIGQUIT to a test binary that hangs.
func runForwardingSignals(cmd *exec.Cmd) error {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGQUIT, syscall.SIGTERM)
	defer signal.Stop(signals)
	if err := cmd.Start(); err != nil {
		return err
	}
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	for {
		select {
		case s := <-signals:
			_ = cmd.Process.Signal(s) // it may have just ended
		case err := <-ended:
			return err
		}
	}
}

// cpuTime returns the CPU time of a command that has ended, with that of the descendants that it waited for.
func cpuTime(cmd *exec.Cmd) time.Duration {
	if cmd.ProcessState == nil {
		return 0
	}
	return cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

// appendUsage adds a line with one write, so that the lines of concurrent processes do not mix.
func appendUsage(path string, u usage) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(json.NewEncoder(f).Encode(u), f.Close())
}
