package cmd

import (
	"bytes"
	"context"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"go.uber.org/goleak"

	"nines/adapters/host/sandbox"
	"nines/adapters/host/ssh"
	"nines/bench/scenario"
	"nines/cmd/internal/console"
	"nines/cmd/internal/exit"
	"nines/cmd/internal/resultdir"
	"nines/cmd/internal/run"
	"nines/internal/environ"
	"nines/internal/testenv"
	"nines/results"
	"nines/testbed/support/golden"
)

// TestMain acts as nines when a test, or a run in a test, starts this binary with a command.
func TestMain(m *testing.M) {
	if code, mine := sandbox.Main(os.Args, os.Stderr); mine {
		os.Exit(code)
	}
	if code, mine := ssh.Main(os.Args, os.Stderr); mine {
		os.Exit(code)
	}
	if len(os.Args) > 1 && !strings.HasPrefix(os.Args[1], "-") {
		Main(outsideSystems()...)
	}
	// Under nohup, the processes of the tests would inherit the ignored SIGHUP. They do not inherit a handler.
	if signal.Ignored(syscall.SIGHUP) {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
	testenv.OmitPNG()
	goleak.VerifyTestMain(m)
}

// withPNG is the environment entry with which a child process draws the PNG files of a report.
const withPNG = environ.NoPNG + "="

// nines runs a command line in this process.
func nines(t *testing.T, args ...string) (out, err string, code int) {
	t.Helper()
	var o, e bytes.Buffer
	code = execute(t.Context(), args, console.Terminal{In: strings.NewReader(""), Out: &o, Err: &e})
	wantOwnFlags(t, args, code, o.String()+"\n\n"+e.String())
	return o.String(), e.String(), code
}

// joinWords undoes the wrapping of lines, which depends on the length of temporary paths.
func joinWords(text string) string { return strings.Join(strings.Fields(text), " ") }

// finalError returns the error with which a command ended, without the progress lines before it.
func finalError(t *testing.T, output string) string {
	t.Helper()
	at := strings.LastIndex("\n"+output, "\nnines: ")
	if at < 0 {
		t.Fatalf("no error in:\n%s", output)
	}
	return output[at:]
}

func TestExecuteIsCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	dir := filepath.Join(t.TempDir(), "run")
	var out, errs bytes.Buffer
	code := execute(ctx, []string{"run", "steady", "--systems", "null", "--out", dir, "-q"}, console.Terminal{In: strings.NewReader(""), Out: &out, Err: &errs})
	if code != exit.Interrupted {
		t.Errorf("exit code %d: %s", code, &errs)
	}
	golden.Open(t).Check(t, "error", errs.String())
	if _, err := os.Stat(dir); !os.IsNotExist(err) {
		t.Errorf("left %s: %v", dir, err)
	}
}

// createRun makes the results directory of a run without running anything.
func createRun(c *run.Command, s *scenario.Scenario) (run *results.Run, undo func() bool, err error) {
	return resultdir.CreatePlanned(c.Out, s, c.CommandLine(), nil)
}

func TestControlCharactersAreEscaped(t *testing.T) {
	if _, errs, _ := nines(t, "analyze", "\x1b[2J.csv"); !strings.Contains(errs, `\u001b[2J.csv`) {
		t.Errorf("the error is %q", errs)
	}
	dir := t.TempDir()
	log := filepath.Join(dir, "log.csv")
	write(t, log, "start,end,status\n0,1,200\n10,11,200\n")
	out, errs, _ := nines(t, "analyze", log, "--columns", "start=start:ms,end=end:ms", "--columns", "status=status", "--out", dir+"/\x1b[2J")
	if !strings.Contains(errs, `\u001b[2J/`+results.ReportFile) {
		t.Errorf("the notes are %q: %s", errs, out)
	}
}
