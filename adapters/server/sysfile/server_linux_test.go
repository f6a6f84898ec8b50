package sysfile_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/sysfile"
	"nines/bench"
	"nines/chaos"
	"nines/testbed/support/golden"
	"nines/testbed/support/nodetest"
)

// A testCluster is a cluster on the loopback interface.
type testCluster struct {
	*server.Cluster
	t        *testing.T
	places   []host.Place
	steps    []string
	settings map[string]string
}

func fake(more string) string { return fmt.Sprintf(sysfile.FakeFile, os.Args[0]) + more }

// tryStart starts the nodes n1 and n2, and any more.
func tryStart(t *testing.T, text string, more ...string) (*testCluster, error) {
	t.Helper()
	if self, err := os.Executable(); err == nil {
		text = strings.ReplaceAll(text, os.Args[0], self)
	}
	names := append([]string{"n1", "n2"}, more...)
	site := nodetest.New(t, names...)
	c := &testCluster{t: t, places: site.Places(), settings: make(map[string]string)}
	s, err := sysfile.MustParse(t, text).NewServer(c.settings, "", nil)
	if err != nil {
		t.Fatal(err)
	}
	started, err := server.Start(s)(host.World{Nodes: names, Site: site, Step: func(name string) { c.steps = append(c.steps, name) }})
	if err != nil {
		return nil, err
	}
	c.Cluster = started.(*server.Cluster)
	t.Cleanup(func() { c.must(c.Close()) })
	return c, nil
}

func start(t *testing.T, text string, more ...string) *testCluster {
	t.Helper()
	c, err := tryStart(t, text, more...)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func (c *testCluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// read returns a file of a node, or "" if it is missing.
func (c *testCluster) read(node int, name string) string {
	text, _ := os.ReadFile(filepath.Join(c.places[node].Dir, name))
	return string(text)
}

func (c *testCluster) write(node int, name, text string) {
	c.must(os.WriteFile(filepath.Join(c.places[node].Dir, name), []byte(text), 0o600))
}

func (c *testCluster) await(what string, is func() bool) {
	c.t.Helper()
	for end := time.Now().Add(time.Minute); !is(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			c.t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// Files, init and bootstrap apply to the first start only, unlike a setup step with after_restart.
func TestFirstStart(t *testing.T) {
	t.Parallel()
	c := start(t, fake("start: sequential\nsetup: {command: \"sh -c 'echo setup >> history'\", after_restart: true}\n"))
	if want := []string{"version", "start n1", "health of n1", "start n2", "health of n2", "setup step 1", "client setup"}; !slices.Equal(c.steps, want) {
		t.Errorf("steps %q, want %q", c.steps, want)
	}
	if c.settings["version"] != "v1.2.3" || c.read(1, "conf/sub/id") != "n2" {
		t.Errorf("version %q, file %q", c.settings["version"], c.read(1, "conf/sub/id"))
	}
	c.write(0, "conf/sub/id", "rewritten")
	c.must(c.Crash("n1"))
	time.Sleep(server.Age) // the fault lasts for several status requests
	c.must(c.Restart(t.Context(), "n1"))
	got := []string{c.read(0, "conf/sub/id"), c.read(0, "history"), c.read(0, "starts"), c.read(1, "starts")}
	if want := []string{"rewritten", "init\nsetup\nsetup\n", "[--new][]", "[]"}; !slices.Equal(got, want) {
		t.Errorf("after a restart: %q, want %q", got, want)
	}
	if caps := c.Caps(); !c.Leaderless() || caps&(chaos.CanLead|chaos.CanTransfer) != 0 {
		t.Errorf("a file without a leader supports %v", caps)
	}
}

// The init command of each node ends only when that of the other has begun.
func TestInitRunsInParallel(t *testing.T) {
	t.Parallel()
	const meet = `  - sh -c 'touch began; until test -e "$1/began"; do sleep 0.05; done' sh {{(index .Peers 0).Dir}}` + "\n"
	c := start(t, strings.Replace(fake("start_timeout: 30s\n"), "init:\n", "init:\n"+meet, 1))
	if got := c.read(0, "history") + c.read(1, "history"); got != "init\ninit\n" {
		t.Errorf("the later init commands wrote %q", got)
	}
}

// A wrapper gets the command as its arguments at every start.
func TestWrapper(t *testing.T) {
	t.Parallel()
	c := start(t, strings.Replace(fake(""), "    bootstrap:", `    wrapper: [sh, -c, 'exec "$@" "$0"', "{{.Name}}"]`+"\n    bootstrap:", 1))
	c.must(c.Crash("n1"))
	c.must(c.Restart(t.Context(), "n1"))
	if got := c.read(0, "starts"); got != "[--new n1][n1]" {
		t.Errorf("the server was started with %s", got)
	}
}

func TestRestartOnFailure(t *testing.T) {
	t.Parallel()
	c := start(t, strings.Replace(fake(""), "    bootstrap:", "    restart: on-failure\n    bootstrap:", 1))
	if resp, err := http.Get("http://" + c.places[0].ClientAt("18080") + "/exit"); err == nil {
		t.Fatal("the server responded instead of exiting: ", resp.Body.Close())
	}
	c.await("n1 is back", func() bool { return c.read(0, "starts") == "[--new][]" && c.Status("n1").Up })
	c.must(c.Crash("n1"))
	time.Sleep(1500 * time.Millisecond) // longer than the delay of a restart
	if got := c.read(0, "starts"); got != "[--new][]" {
		t.Errorf("a node that a fault crashed was restarted: %s", got)
	}
}

func TestSetupReadyAndSwitchover(t *testing.T) {
	t.Parallel()
	c := start(t, fake(`setup:
  - {command: echo key=abc, match: 'key=(?P<key>\w+)'}
  - {post: "/state?{{.Vars.key}}"}
  - {post: "/leader?{{.Host}}:1", nodes: rest}
ready: {get: /state, match: "^{{.Vars.key}}$", interval: 10ms}
leader: {get: /leader, address: (.+)}
switchover: {post: "/leader?{{.Target.Name}}"}
`))
	leads := func(name string, term uint64) func() bool {
		want := bench.Status{Up: true, Leader: name, Term: term}
		return func() bool { return c.Status("n1") == want && c.Status("n2") == want }
	}
	c.await("n2 leads", leads("n2", 1))
	c.must(c.TransferLeader(t.Context(), "n1"))
	c.await("n1 leads", leads("n1", 2))

	c.await("the cluster is ready", func() bool { return c.Ready() == nil })
	c.write(0, "state", "degraded")
	time.Sleep(server.Age + 100*time.Millisecond) // let the cached status expire, as it would during a fault
	if c.Ready() == nil {
		t.Error("a result from before the fault counts as ready")
	}
	c.await("the check fails", func() bool { return strings.Contains(fmt.Sprint(c.Ready()), "degraded") })

	c.write(0, "leader", "")
	c.await("the nodes are up without a leader", leads("", 0))
}

// varying matches the paths of binaries, and the name of a node, because either node may fail first.
var varying = regexp.MustCompile(`/\S+(\.test|/sh|/sleep|/true|/false)\b|\bn[12]\b`)

// coverageWarning is printed by the fake server when it exits under go test -cover.
const coverageWarning = "warning: GOCOVERDIR not set, no coverage data emitted"

func TestStartErrors(t *testing.T) {
	t.Parallel()
	messages := golden.Open(t)
	const short = "start_timeout: 10s\n" // the nodes must start within it, also on a busy machine
	process := func(command string) string {
		return sysfile.Minimal + "install: get db\nprocesses: [" + command + "]\n"
	}
	// A check's interval is also its timeout, so a long one lets the check respond on a busy machine.
	var all sync.WaitGroup // the cases only wait, so they run at once whatever -parallel says
	defer all.Wait()
	for name, c := range map[string]struct {
		text  string
		facts []string // the nodes, outputs, limits and exit codes that the error must have
	}{
		"health":     {fake(short + "health: {get: /conf/sub/id, match: ^up, interval: 3s}\n"), []string{"n1 ", "db.yaml:18", "^up", ": n1", "10s", ":18080 ", " --new\n", "listening on 127."}},
		"ready":      {fake(short + "ready: {get: /none, interval: 10s}\n"), []string{"n1 ", "/none", "404", "listening on"}},
		"leader":     {fake(short + "leader: {get: /conf/sub/id, address: (n)}\n"), []string{`"n"`}},
		"exit":       {process(`"sh -c 'echo do not run as root; exit 3'"`), []string{"exit status 3", "    do not run as root", "user: unprivileged"}},
		"daemon":     {process("'true'"), nil},
		"setup exit": {fake("setup: [{get: /exit}]\n"), []string{"n1 ", "fake: exit status 3"}},
		"init":       {process("sleep 60") + "start_timeout: 1s\ninit: [sleep 61]\n", []string{"1s", "sleep 61"}},
		"init exit":  {process("sleep 60") + "init: [{command: sleep 600, nodes: n1}, {command: 'false', nodes: n2}]\n", []string{"n2: ", "exit status 1"}},
		"setup":      {fake(short + "setup: [sleep 60]\n"), []string{"sleep 60", "10s"}},
		"setup hang": {fake(short + "setup: [\"sh -c 'mkdir tried && exit 3; exec sleep 60'\"]\n"), []string{"exit status 3"}},
		"slow check": {fake(short + "health: {get: /hang}\n"), []string{"400ms", "10s"}},
		"namesake":   {fake("conflicts_with: Fake\n"), []string{"n1: ", "Fake's"}},
		"missing":    {process("no-such-database"), []string{"no-such-database", "get db"}},
	} {
		all.Go(func() {
			t.Run(name, func(t *testing.T) {
				_, err := tryStart(t, c.text)
				if err == nil {
					t.Fatal("the cluster started")
				}
				for _, want := range c.facts {
					if !strings.Contains(err.Error(), want) {
						t.Errorf("error %v\nwant %q", err, want)
					}
				}
				text := strings.ReplaceAll(err.Error(), coverageWarning, "")
				messages.Check(t, name, golden.Words(varying.ReplaceAllString(text, "*")))
			})
		})
	}
}
