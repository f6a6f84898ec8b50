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

	"nines/internal/dircopy"
	"nines/internal/testenv"
)

// childVar names the service that the child process of a test runs.
const childVar = "NINES_TEST_SERVICE"

func childService() Service {
	var starts atomic.Int64
	issued := time.Now()
	s := files(map[string]hooks{
		"rejects": {put: func(*Files) error { return errors.New("read-only") }},
		"forgets": {started: forget},
		"only n3 serves, and forgets": {started: func(f *Files) {
			if f.node.Name != "n3" {
				f.listener.Close()
				return
			}
			time.AfterFunc(10*time.Second, func() { forget(f) })
		}},
		"lags": {started: func(f *Files) { go followSlowly(f) }, put: func(f *Files) error {
			if f.node.Name != "n1" {
				return ErrRejected
			}
			return nil
		}},
		"dials with a mutex": {started: dialWithMutex},
		"fills a buffer":     {started: fillBuffer},
		"uses a socket":      {started: listenOnLoopback},
		"deadlocks":          {started: func(f *Files) { go deadlock(f) }},
		"hangs in Close":     {closing: deadlock},
		"has a certificate": {put: func(*Files) error {
			if age := time.Now().Unix() - issued.Unix(); age < 0 || age > 2*3600 || time.Now().UTC().Minute() > 5 {
				return errors.New("the certificate is not valid")
			}
			return nil
		}},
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

func forget(f *Files) { _ = errors.Join(os.RemoveAll(f.node.Dir), os.Mkdir(f.node.Dir, 0o700)) }

// followSlowly gives a node the files of n1 every few seconds.
func followSlowly(f *Files) {
	for own := f.node.Dir; f.node.Name != "n1"; time.Sleep(3 * time.Second) {
		f.mu.Lock()
		f.node.Dir, _ = dircopy.Snapshot(filepath.Join(own, "..", "n1"), own, "")
		f.mu.Unlock()
	}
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
	if out, err := g.output(service, args, phrases...); (err == nil) != passes {
		g.Errorf("%s: %v, want that it passes: %t\n%s", service, err, passes, out)
	}
}

// output runs a test, and checks that its output has some phrases.
func (g *goTest) output(service string, args []string, phrases ...string) (string, error) {
	g.Helper()
	binary, err := os.Executable()
	if err != nil {
		g.Fatal(err)
	}
	cmd := exec.CommandContext(g.Context(), binary, args...)
	cmd.Dir, cmd.Env = g.dir, append(g.env, childVar+"="+service)
	out, err := cmd.CombinedOutput()
	for _, want := range phrases {
		if !strings.Contains(string(out), want) {
			g.Errorf("%s: no %q in:\n%s", service, want, out)
		}
	}
	return string(out), err
}

func (g *goTest) wantFile(pattern string) {
	g.Helper()
	if found, _ := filepath.Glob(filepath.Join(g.dir, pattern)); len(found) != 1 {
		g.Errorf("%s matches %v, want one file", pattern, found)
	}
}

func TestFindingBecomesARegressionTest(t *testing.T) {
	testenv.Slow(t)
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

func TestSavedFindingFollowsTheGuarantees(t *testing.T) {
	g := newGoTest(t)
	saved := filepath.Join(g.dir, "testdata/nines/TestFiles/service")
	const finding = "systems: [service]\nnodes: 1\ntime: virtual\nrepeat: 1\nduration: 5s\nload: {rate: 50}\nworkload: {keys: 20}\n" +
		"faults: [{at: 1s, for: 1s, fault: crash(n1)}]\n"
	must(t, os.MkdirAll(saved, 0o700), os.WriteFile(filepath.Join(saved, "a.yaml"), []byte(finding), 0o600))
	g.env = append(g.env, "NINES_SEARCH=0")
	g.run("forgets", search, false, "Linearizability is violated")
	g.env = append(g.env, "NINES_SET=nodes=3; systems[0].guarantees={reads: none, writes: none, durability: none}")
	g.run("forgets", search, true, ".yaml: passed")
}

func TestFindingIsExact(t *testing.T) {
	g := newGoTest(t)
	g.env = append(g.env, "NINES_SET=nodes=3; systems[0].guarantees={reads: none, writes: none}")
	out, _ := g.output("only n3 serves, and forgets", benchmark, "consistency violation: durable illegal", ", n3, ")
	g.env = append(g.env, "NINES_SET=nodes=3")
	more, _ := g.output("only n3 serves, and forgets", benchmark, "consistency violation: linearizable illegal", ", n3, ")
	if out += more; strings.Contains(out, ", n1, ") || strings.Contains(out, ", n2, ") {
		t.Errorf("a node that answers nothing is named:\n%s", out)
	}
}

func TestLaggingNodeLosesNoWrites(t *testing.T) {
	g := newGoTest(t)
	g.env = append(g.env, "NINES_SET=nodes=2; systems[0].guarantees.reads=none; probes.rate=5; "+noFault+"; "+shortBenchmark)
	g.run("lags", benchmark, true)
}

func TestPanicKeepsTheSchedule(t *testing.T) {
	testenv.Slow(t)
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
	// Package testing chooses the directories below _artifacts.
	reports := 0
	err := filepath.WalkDir(filepath.Join(g.dir, "_artifacts"), func(path string, _ os.DirEntry, err error) error {
		if filepath.Base(path) == "report.html" {
			reports++
		}
		return err
	})
	if err != nil || reports != 1 {
		t.Errorf("found %d reports, want one: %v", reports, err)
	}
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
