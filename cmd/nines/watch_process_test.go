package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/bench"
	"nines/cmd/nines/internal/clitest"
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
	p.awaitText(t, "watching ")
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
	p.awaitText(t, "marked: "+text)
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

// An outageLine is a live line about the beginning or the end of an outage.
type outageLine struct {
	reportedOutage               // its period is empty if the outage has just begun
	rounding       time.Duration // the largest error of the printed length
	began          bool
	counted        bool // it is the end of an outage that counts in the results
	text           string
}

var (
	outageLinePattern = regexp.MustCompile(`(?m)(\d\d:\d\d:\d\d\.\d{3}) +(.+?) (?:went down|stopped responding|` +
		`(?:(?:was|were) down for(?: at least)?|still down after|responded after) ([\d.]+ m?s)(?: ± ([\d.]+ m?s)| \(between ([\d.]+ m?s) and ([\d.]+ m?s)\))?).*\n`)
	oneNode = regexp.MustCompile(`\bn\d\b`)
)

// lines returns the live lines so far about outages, except those of single nodes.
func (p *watchProcess) lines() []outageLine {
	return slices.DeleteFunc(p.allLines(), func(l outageLine) bool { return oneNode.MatchString(l.what) })
}

func (p *watchProcess) allLines() (all []outageLine) {
	for _, m := range outageLinePattern.FindAllStringSubmatch(p.output(), -1) {
		l := outageLine{began: m[3] == "", text: strings.TrimSpace(m[0]), rounding: time.Millisecond / 2}
		l.from = timeOfDay(m[1])
		l.to, l.within, l.what = l.from.Add(printedDuration(m[3])), printedDuration(m[4]), m[2]
		if m[5] != "" {
			l.within = max(l.length()-printedDuration(m[5]), printedDuration(m[6])-l.length())
		}
		l.counted = !l.began && !strings.Contains(l.text, "not counted")
		if strings.HasSuffix(m[3], " s") {
			l.rounding *= 10
		}
		all = append(all, l)
	}
	return all
}

// printedDuration parses a duration such as "1.20 s". It returns 0 for an empty text.
func printedDuration(text string) time.Duration {
	d, _ := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	return d
}

// timeOfDay returns the instant nearest to now at which the local clock showed the time of a live line.
func timeOfDay(clock string) time.Time {
	now := time.Now()
	at, _ := time.ParseInLocation(time.DateTime, now.Format(time.DateOnly)+" "+clock, time.Local)
	return at.Add(now.Sub(at).Round(24 * time.Hour))
}

// awaitEndAfter waits until the watch has printed the end of an outage that lasted until at least the
// given time.
func (p *watchProcess) awaitEndAfter(t *testing.T, name string, at time.Time) {
	t.Helper()
	p.await(t, "nines reports the end of the outage ("+name+")", func() bool {
		return slices.ContainsFunc(p.lines(), func(l outageLine) bool { return !l.began && l.to.Add(l.rounding+clockError).After(at) })
	})
}

// A knownFault is a fault that the test injects and times.
type knownFault struct {
	name       string
	hold       time.Duration // its minimum length
	begin, end func()
	kind       bench.Kind // the kind of probe that fails; 0 means all
	refusal    bool       // only new connections fail
	silent     bool       // requests get no response instead of an error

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
