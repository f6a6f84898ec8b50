package cmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/cmd/internal/trialproc"
	"nines/results"
	"nines/testbed/support/clitest"
)

// A watchProcess is nines running as a child process until the test stops it. A test waits for what it
// prints, because no fixed duration is long enough on a busy machine.
type watchProcess struct {
	cmd      *exec.Cmd
	dir      string    // its results directory
	in       io.Writer // its standard input
	out, err clitest.SyncBuffer
	exited   chan struct{}
}

// startWatch starts nines watch, and waits until it probes.
func startWatch(t *testing.T, args ...string) *watchProcess {
	t.Helper()
	p := startNines(t, append([]string{"watch"}, args...)...)
	p.awaitText(t, p.dir) // the opening line says where the report will be
	return p
}

// startNines starts a command with a new results directory. Its output is logged if the test fails.
func startNines(t *testing.T, args ...string) *watchProcess {
	t.Helper()
	p := &watchProcess{dir: filepath.Join(t.TempDir(), "run"), exited: make(chan struct{})}
	p.cmd = exec.Command(os.Args[0], slices.Concat(args, []string{"--out", p.dir})...)
	p.cmd.Stdout, p.cmd.Stderr = &p.out, &p.err
	var err error
	if p.in, err = p.cmd.StdinPipe(); err != nil {
		t.Fatal(err)
	}
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		defer close(p.exited)
		_ = p.cmd.Wait() // the test checks the exit code
	}()
	t.Cleanup(func() {
		if p.kill(); t.Failed() {
			t.Logf("output of nines %s:\n%s", strings.Join(args, " "), p.output())
		}
	})
	return p
}

// ninesWithEnv runs a command line as a child process, with further environment variables.
func ninesWithEnv(t *testing.T, env []string, args ...string) (out, errs string, code int) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), trialproc.Executable(), args...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()
}

// output returns the standard error and the standard output so far.
func (p *watchProcess) output() string { return p.err.String() + p.out.String() }

func (p *watchProcess) hasExited() bool {
	select {
	case <-p.exited:
		return true
	default:
		return false
	}
}

// await is like [clitest.Await], but fails at once if the process exits first.
func (p *watchProcess) await(t *testing.T, what string, is func() bool) {
	t.Helper()
	clitest.Await(t, what, func() bool {
		t.Helper()
		exited, done := p.hasExited(), is()
		if exited && !done {
			t.Fatalf("nines ended with %v, want it to run until %s", p.cmd.ProcessState, what)
		}
		return done
	})
}

func (p *watchProcess) awaitText(t *testing.T, text string) {
	t.Helper()
	p.await(t, fmt.Sprintf("nines prints %q", text), func() bool { return strings.Contains(p.output(), text) })
}

// mark types an annotation, and waits until the watch has recorded it.
func (p *watchProcess) mark(t *testing.T, text string) {
	t.Helper()
	if _, err := io.WriteString(p.in, text+"\n"); err != nil {
		t.Fatal(err)
	}
	p.awaitText(t, text)
}

func (p *watchProcess) signal(t *testing.T, s os.Signal) {
	t.Helper()
	if err := p.cmd.Process.Signal(s); err != nil {
		t.Fatalf("send %v to nines: %v", s, err)
	}
}

// wait waits until the process exits, and returns its exit code.
func (p *watchProcess) wait(t *testing.T) int {
	t.Helper()
	clitest.Await(t, "nines exits", p.hasExited)
	return p.cmd.ProcessState.ExitCode()
}

func (p *watchProcess) kill() {
	_ = p.cmd.Process.Kill() // it may have exited
	<-p.exited
}

// interrupt stops the process as Ctrl-C does, and returns its exit code.
func (p *watchProcess) interrupt(t *testing.T) int {
	t.Helper()
	p.signal(t, os.Interrupt)
	return p.wait(t)
}

// end stops the watch as Ctrl-C does, checks that it completed, and returns what it recorded. allowed is
// passed to [clitest.WantCompleted].
func (p *watchProcess) end(t *testing.T, allowed ...string) *watchRecord {
	t.Helper()
	code := p.interrupt(t)
	clitest.WantCompleted(t, p.dir, code, p.err.String(), allowed...)
	return readWatch(t, p.dir)
}

// checkpoint returns the facts that the running watch has saved last. They are empty before the first time.
func (p *watchProcess) checkpoint() *watchRecord {
	var saved struct{ Facts results.Facts }
	text, _ := os.ReadFile(filepath.Join(p.dir, "watch-checkpoint.json"))
	_ = json.Unmarshal(text, &saved)
	r := new(watchRecord)
	r.Facts = saved.Facts
	return r
}

// awaitEndAfter waits until the watch has printed the end of an outage that lasted until at least the
// given time, to within the error bound of its line.
func (p *watchProcess) awaitEndAfter(t *testing.T, name string, at time.Time) {
	t.Helper()
	p.await(t, "nines reports the end of the outage ("+name+")", func() bool {
		return slices.ContainsFunc(p.lines(), func(l outageLine) bool {
			return !l.began && l.to.Add(l.within+l.rounding+clockError).After(at)
		})
	})
}

// A knownFault is a fault that the test injects and times.
type knownFault struct {
	name       string
	hold       time.Duration // its minimum length
	begin, end func()
	kind       bench.Kind // the kind of probe that fails; 0 means all
	refusal    bool       // only new connections fail

	// These fields are set by [watchProcess.inject].
	period            // from the return of begin to the call of end: the fault was certainly active
	noticed time.Time // when the test saw the watch announce it
	healed  time.Time // when end returned
}

// inject runs a fault until the watch has announced an outage, and that outage has lasted for f.hold. It
// returns when the watch has reported the end of the outage.
func (p *watchProcess) inject(t *testing.T, f knownFault) knownFault {
	t.Helper()
	relevant := func() []outageLine {
		return slices.DeleteFunc(p.lines(), func(l outageLine) bool { return f.refusal && l.what != newConnections })
	}
	earlier := len(relevant())
	f.begin()
	f.from = time.Now()
	time.Sleep(f.hold / 2) // by then the watch has printed the end of a hiccup that preceded the fault
	start := f.from
	p.await(t, "nines announces the outage ("+f.name+")", func() bool {
		// If a hiccup runs into the fault, the announcement is the last line before it.
		lines := relevant()
		for _, l := range slices.Backward(lines[max(0, min(earlier, len(lines)-1)):]) {
			if l.began {
				start = latest(start, l.from)
				return true
			}
		}
		return false
	})
	f.noticed = time.Now()
	time.Sleep(max(time.Until(start.Add(f.hold)), f.hold/10))
	f.to = time.Now()
	f.end()
	f.healed = time.Now()
	p.awaitEndAfter(t, f.name, f.to)
	return f
}
