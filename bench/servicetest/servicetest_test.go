package servicetest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// childVar names the service that the child process of a test runs.
const childVar = "NINES_TEST_SERVICE"

func childService() Service {
	var starts atomic.Int64
	s := files(map[string]hooks{
		"rejects": {put: func(*Files) error { return errors.New("read-only") }},
		"forgets": {started: func(f *Files) { _ = errors.Join(os.RemoveAll(f.node.Dir), os.Mkdir(f.node.Dir, 0o700)) }},
		"sleeps with a mutex": {put: func(*Files) error {
			time.Sleep(time.Millisecond)
			return nil
		}},
		"panics": {started: func(*Files) {
			if starts.Add(1) > 1 {
				go panic("the node is broken")
			}
		}},
		"leaks": {started: func(*Files) { go time.Sleep(time.Hour) }},
	}[os.Getenv(childVar)])
	s.SearchFor = time.Minute
	return s
}

func BenchmarkChild(b *testing.B) { Benchmark(b, childService(), "crash(n1)") }

// TestFiles searches a correct service, unless it runs in the child process of another test.
func TestFiles(t *testing.T) {
	s := childService()
	if os.Getenv(childVar) == "" {
		t.Chdir(t.TempDir())
		s.SearchFor = time.Second
	}
	Explore(t, s)
}

// A goTest runs this test binary in a directory of its own, as a user's go test would.
type goTest struct {
	*testing.T
	dir string
	env []string
}

func newGoTest(t *testing.T) *goTest {
	t.Parallel()
	return &goTest{T: t, dir: t.TempDir(), env: append(os.Environ(), "TMPDIR="+t.TempDir())}
}

var (
	search    = []string{"-test.run=^TestFiles$", "-test.v"}
	benchmark = []string{"-test.run=^$", "-test.bench=Child", "-test.benchtime=1x"}
)

// run checks whether a test passes, and that its output has some phrases.
func (g *goTest) run(service string, args []string, passes bool, phrases ...string) {
	g.Helper()
	binary, err := os.Executable()
	if err != nil {
		g.Fatal(err)
	}
	cmd := exec.CommandContext(g.Context(), binary, args...)
	cmd.Dir, cmd.Env = g.dir, append(g.env, childVar+"="+service)
	out, err := cmd.CombinedOutput()
	if (err == nil) != passes {
		g.Errorf("%s: %v, want that it passes: %t\n%s", service, err, passes, out)
	}
	for _, want := range phrases {
		if !strings.Contains(string(out), want) {
			g.Errorf("%s: no %q in:\n%s", service, want, out)
		}
	}
}

func (g *goTest) wantFile(pattern string) {
	g.Helper()
	if found, _ := filepath.Glob(filepath.Join(g.dir, pattern)); len(found) != 1 {
		g.Errorf("%s matches %v, want one file", pattern, found)
	}
}

func TestFindingBecomesARegressionTest(t *testing.T) {
	g := newGoTest(t)
	g.run("forgets", search, false, "(safety)", "report.html")
	g.wantFile("testdata/nines/TestFiles/service/*.yaml")
	g.env = append(g.env, "NINES_SEARCH=0")
	g.run("forgets", search, false, "failed in run", "(safety)")
	g.run("correct", search, true, ".yaml: passed")
}

func TestRejectingEverythingFails(t *testing.T) {
	g := newGoTest(t)
	g.run("rejects", search, false, "n1 is not ready", "read-only")
	g.run("rejects", benchmark, false, "n1 is not ready", "read-only")
}

func TestStuckClockShowsTheStack(t *testing.T) {
	g := newGoTest(t)
	g.run("sleeps with a mutex", search, false, "virtual time is stuck", "waits for a mutex", "(*Files).Put", "NINES_SET=time=real", "seed: ")
	g.wantFile("testdata/nines/TestFiles/service/hang-*.yaml")
	g.run("sleeps with a mutex", benchmark, false, "(*Files).Put", "seed: 1", "crash(n1)")
}

func TestRealTime(t *testing.T) {
	g := newGoTest(t)
	g.env = append(g.env, "NINES_SET=time=real; warmup=0s; duration=4s; faults[0].at=2s; faults[0].jitter=0s; faults[0].for=500ms; workload.keys=3")
	binary, _ := os.Executable()
	cmd := exec.CommandContext(t.Context(), binary, benchmark...)
	cmd.Env = append(g.env, childVar+"=sleeps with a mutex")
	out, _ := cmd.CombinedOutput() // a busy machine can make the trial invalid, which it is only once it has run
	if !strings.Contains(string(out), " write-downtime-sec\n") && !strings.Contains(string(out), "the trial is invalid") {
		t.Errorf("the trial did not run to its end:\n%s", out)
	}
}

func TestPanicKeepsTheSchedule(t *testing.T) {
	g := newGoTest(t)
	g.run("panics", benchmark, false, "the node is broken", "The process ended during this trial", "seed: 1", "crash(n1)")
	g.run("panics", search, false, "the node is broken", "The process ended during this trial", "seed: ", "faults:")
	g.wantFile("testdata/nines/TestFiles/service/crash-*.yaml")
	g.env = append(g.env, "NINES_SEARCH=0")
	g.run("panics", search, false, "the node is broken", "/crash-")
	g.run("correct", search, true, ".yaml: passed")
}

func TestArtifacts(t *testing.T) {
	g := newGoTest(t)
	g.run("leaks", append(benchmark, "-test.artifacts"), true, "fault=crash(n1)", " 0 lost-writes/op")
	g.wantFile("_artifacts/*/*/report.html")
}

func TestScenarioErrors(t *testing.T) {
	g := newGoTest(t)
	env := slices.Clip(g.env)
	for set, want := range map[string]string{
		`matrix={"faults[0].fault": [kill(n1)]}`:                   "use crash or host-down",
		`nodes=3; matrix={"faults[0].fault": ["rate(n1, 1MB/s)"]}`: "use delay or loss",
		`matrix={"faults[0].fault": ["skew(n1, 1s)"]}`:             "does not support clock",
		`matrix={"faults[0].fault": [crash(leader)]}`:              "set Service.Leader",
		"workload.name=append":                                     "does not support transactions",
	} {
		g.env = append(env, "NINES_SET="+set)
		g.run("correct", benchmark, false, want)
	}
}
