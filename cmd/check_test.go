package cmd

import (
	"io"
	"maps"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/analysis"
	"nines/cmd/internal/exit"
	initcmd "nines/cmd/internal/init"
	"nines/cmd/internal/resultdir"
	"nines/internal/testenv"
	"nines/testbed/support/clitest"
	"nines/testbed/support/golden"
)

// starterFile saves the output of nines init system, after the replacements, and returns its path.
func starterFile(t *testing.T, from string, replacements ...string) string {
	t.Helper()
	out, errs, code := nines(t, "init", "system", "--from="+from)
	if code != exit.OK {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	file := filepath.Join(t.TempDir(), "system.yaml")
	write(t, file, strings.NewReplacer(replacements...).Replace(out))
	return file
}

func TestInitHelpNamesEverySystemFile(t *testing.T) {
	help, _, _ := nines(t, "init", "--help")
	for _, name := range initcmd.Names() {
		if !strings.Contains(help, name) {
			t.Errorf("the help omits --from %s", name)
		}
	}
}

func TestInitSystem(t *testing.T) {
	clitest.Slow(t)
	for _, name := range append(initcmd.Names(), "") {
		scenario := "servers"
		if name == "rabbitmq" {
			scenario = "brokers"
		}
		if _, errs, code := nines(t, "run", scenario, "--systems", starterFile(t, name), "--dry-run"); code != exit.OK {
			t.Errorf("--from %q: exit code %d: %s", name, code, errs)
		}
	}
	messages := golden.Open(t)
	for name, args := range map[string][]string{
		"the unedited template": {"check", starterFile(t, "")},
		"--from without system": {"init", "--from", "consul"},
	} {
		_, errs, code := nines(t, args...)
		if code != exit.Usage {
			t.Errorf("%s: exit code %d: %s", name, code, errs)
		}
		messages.Check(t, name, golden.Words(errs))
	}
}

// The code blocks in the first three steps of test-your-own-system.md add up to the Consul example.
func TestGuideBuildsTheConsulExample(t *testing.T) {
	guide, err := os.ReadFile("../docs/guides/test-your-own-system.md")
	if err != nil {
		t.Fatal(err)
	}
	steps, _, _ := strings.Cut(string(guide), "## 4.")
	var pieces strings.Builder
	for _, b := range block.FindAllStringSubmatch(steps, -1) {
		pieces.WriteString(b[1])
	}
	if want, _, _ := nines(t, "init", "system", "--from", "consul"); pieces.String() != want {
		t.Errorf("the guide has:\n%s\nThe example is:\n%s", &pieces, want)
	}
}

func TestCheck(t *testing.T) {
	clitest.Slow(t)
	needsSystem(t, "etcd")
	temp := t.TempDir()
	out, errs, code := ninesWithEnv(t, []string{"TMPDIR=" + temp}, "check", starterFile(t, "etcd"), "--set", "systems[0].args=[--data-dir=/x]")
	passed := regexp.MustCompile(`(?m)^\w+ +ok `).FindAllString(out, -1)
	if code != exit.OK || len(passed) != 12 || !strings.Contains(out, "unsafe-no-fsync") || !strings.Contains(unwrapped(errs), "ignores: data-dir") {
		t.Errorf("exit code %d:\n%s%s", code, out, errs)
	}
	if left, _ := filepath.Glob(filepath.Join(temp, "*")); left != nil {
		t.Errorf("left %v", left)
	}
}

// The files of the other starters are those of built-in systems, which have their own tests.
func TestStartersPassTheCheck(t *testing.T) {
	clitest.Slow(t)
	for name, quick := range map[string][]string{
		"patroni": {"ttl: 30", "ttl: 20", "loop_wait: 10", "loop_wait: 1", "retry_timeout: 10", "retry_timeout: 9"},
		"redis":   {"down_after: 5000", "down_after: 2000"},
	} {
		t.Run(name, func(t *testing.T) {
			needsSystem(t, name)
			t.Parallel()
			out, errs, code := nines(t, "check", starterFile(t, name, quick...))
			if code != exit.OK || !regexp.MustCompile(`(?m)^delete +ok `).MatchString(out) {
				t.Errorf("exit code %d:\n%s%s", code, out, errs)
			}
		})
	}
}

// The client of this file reaches etcd through its HTTP gateway, and takes every key for absent.
func TestCheckFails(t *testing.T) {
	clitest.Slow(t)
	needsSystem(t, "etcd")
	temp := t.TempDir()
	file := starterFile(t, "etcd", "leader: {query", "# ", "position: {query", "# ", "client: {protocol: etcd}", `client:
  protocol: http
  port: 2379
  write: {post: /v3/kv/put, body: '{"key": "{{base64 .Key}}", "value": "{{base64 .Value}}"}'}
  read: {post: /v3/kv/range, body: '{"key": "{{base64 .Key}}"}', absent: 200}`)
	out, errs, code := ninesWithEnv(t, []string{"TMPDIR=" + temp}, "check", file)
	for _, want := range []string{"write ok", "read FAILED", "--initial-cluster"} {
		if code != exit.Violation || !strings.Contains(unwrapped(out), want) {
			t.Fatalf("exit code %d, want 1 and %q:\n%s%s", code, want, out, errs)
		}
	}
	kept := messagesWith(errs, temp)
	if len(kept) != 1 {
		t.Fatalf("want the directory of the logs in:\n%s", errs)
	}
	golden.Open(t).Check(t, "conclusion", golden.Words(kept[0]))
	if logs, _ := filepath.Glob(filepath.Join(temp, "*", "nodes", "*.log")); len(logs) != 3 {
		t.Errorf("kept the logs %v, want three", logs)
	}
	clitest.WantNoLeftovers(t, temp)
}

// The example file starts etcd with the same options as the built-in system, and a crash of the leader
// gives the same result. The load comes from two agent processes.
func TestEtcdFileAgreesWithBuiltIn(t *testing.T) {
	clitest.Slow(t)
	needsSystem(t, "etcd")
	compareEtcdFileWithBuiltIn(t, 100*time.Millisecond)
}

// Downtime is random, so both need only last about an election timeout or more. On a busy machine it can be
// shorter, because the followers' timers run while the leader is stalled before its crash.
func TestAccuracyOfEtcdFile(t *testing.T) {
	testenv.Accuracy(t)
	needsSystem(t, "etcd")
	compareEtcdFileWithBuiltIn(t, 700*time.Millisecond)
}

func compareEtcdFileWithBuiltIn(t *testing.T, leastPause time.Duration) {
	dir := filepath.Join(t.TempDir(), "run")
	_, errs, code := nines(t, "run", "servers", "--out", dir, "--rate", "50", "--systems", "etcd,"+starterFile(t, "etcd"), "--set", "matrix=",
		"--set", "load.agents=2", "--set", "warmup=1s", "--set", "workload.keys=20", "--set", "faults=[{at: 1500ms, "+untilServed+", fault: crash(leader)}]")
	type result struct {
		options map[string]string
		checks  map[string]analysis.Verdict
		version string
	}
	var all []result
	for _, name := range []string{"etcd-1", "etcd-file-1"} {
		s, trial := completedTrial(t, dir, name, code, errs, tooShortForP99), resultdir.TrialPath(dir, name)
		if s.Facts.Failure != "" || s.Verdict != analysis.VerdictOK || len(s.Episodes) != 1 {
			t.Fatalf("%s: verdict %s, %d episodes: %s", name, s.Verdict, len(s.Episodes), s.Facts.Failure)
		}
		if f := s.Facts; f.Host != "sandbox" || len(f.Agents) != 2 || s.Counts.OK == 0 || !strings.HasPrefix(f.Settings["version"], "v3.") {
			t.Errorf("%s: version %q on %s, %d load agents, %d successes", name, f.Settings["version"], f.Host, len(f.Agents), s.Counts.OK)
		}
		if !math.IsNaN(float64(s.PerOp.Messages)) || !(s.PerOp.CPU > 0) {
			t.Errorf("%s: an operation costs %+v, want CPU time and no count of messages", name, s.PerOp)
		}
		wantFailover(t, dir, &s, leastPause)
		if w := s.Episodes[0].Writes; w == nil || w.Lost != 0 {
			t.Errorf("%s: want no lost write, got %+v", name, w)
		}
		r := result{make(map[string]string), make(map[string]analysis.Verdict), s.Facts.Settings["version"]}
		for _, m := range regexp.MustCompile(`(--[a-z-]+) (\S+)`).FindAllStringSubmatch(recordedConfig(t, trial), -1) {
			r.options[m[1]] = m[2]
		}
		for _, c := range s.Checks {
			r.checks[c.Name] = c.Verdict
		}
		all = append(all, r)
	}
	if a, b := all[0], all[1]; len(a.options) < 10 || len(a.checks) < 3 || !maps.Equal(a.options, b.options) || !maps.Equal(a.checks, b.checks) || a.version != b.version {
		t.Errorf("built-in: %+v\nfile:     %+v", a, b)
	}
}

// A keyServer is an HTTP key-value store.
type keyServer struct {
	mu   sync.Mutex
	data map[string][]byte
}

func (s *keyServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch value, exists := s.data[r.URL.Path]; {
	case r.Method == http.MethodPut:
		s.data[r.URL.Path] = body
	case !exists:
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodDelete:
		delete(s.data, r.URL.Path)
	default:
		_, _ = w.Write(value)
	}
}

// A system file's client serves an existing cluster. None of the file's commands runs, and the keys are
// deleted or reported.
func TestSystemFileOnExistingCluster(t *testing.T) {
	clitest.Slow(t)
	const client = "client:\n  protocol: http\n  read: {get: '/kv/{{.Key}}', absent: 404}\n  write: {put: '/kv/{{.Key}}', body: '{{.Value}}'}\n"
	const deletes = "  delete: {delete: '/kv/{{.Key}}'}\n"
	const commands = "version: touch RAN\ninit: [touch RAN]\nprocesses: [touch RAN]\nsetup: [{put: /kv/theirs}]\nhealth: {command: touch RAN}\nleader: {command: touch RAN}\n"
	watch := []string{"watch", "FILE", "--for", "500ms"}
	run := []string{"run", "steady", "--systems", "FILE", "--duration", "1s", "--rate", "50", "--set", "warmup=0s", "--set", "workload.keys=20", "--set", "probes.rate=10"}
	for name, c := range map[string]struct {
		file   string
		args   []string
		remain bool
	}{
		"watch":                {client + deletes + commands, append(watch, "--lost"), false},
		"run":                  {client + deletes + commands, run, false},
		"watch without delete": {client, watch, true},
		"run without delete":   {client, run, true},
		"read-only":            {client, append(watch, "--read-only"), false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			store, dir := &keyServer{data: map[string][]byte{"/kv/theirs": []byte("1")}}, t.TempDir()
			s := httptest.NewServer(store)
			file, ran, results := filepath.Join(dir, "kv.yaml"), filepath.Join(dir, "ran"), filepath.Join(dir, "run")
			write(t, file, "format: 1\nname: kv\n"+strings.ReplaceAll(c.file, "RAN", ran))
			var args []string
			for _, a := range c.args {
				args = append(args, strings.Replace(a, "FILE", file, 1))
			}
			out, errs, code := nines(t, append(args, "--endpoints", s.URL, "--out", results)...)
			s.Close()
			clitest.WantCompleted(t, results, code, out+errs, tooShortForP99)
			if sum, err := analysis.Trial(onlyTrialDir(t, results), analysis.Options{}); err != nil || sum.Facts.Failure != "" || sum.Counts.OK == 0 {
				t.Errorf("%d successful operations, failure %q: %v", sum.Counts.OK, sum.Facts.Failure, err)
			}
			reported := regexp.MustCompile(`"(nines-\w+-)"`).FindStringSubmatch(out + errs)
			if (len(store.data) > 1) != c.remain || (reported != nil) != c.remain || string(store.data["/kv/theirs"]) != "1" || clitest.Exists(ran) {
				t.Fatalf("%d keys remain; a command ran: %v\n%s%s", len(store.data), clitest.Exists(ran), out, errs)
			}
			for key := range store.data {
				if key != "/kv/theirs" && !strings.HasPrefix(key, "/kv/"+reported[1]) {
					t.Errorf("%s lacks the reported prefix %s", key, reported[1])
				}
			}
		})
	}
}
