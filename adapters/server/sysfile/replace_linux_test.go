package sysfile_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"nines/chaos"
	"nines/internal/testenv"
)

// replace replaces a node with the steps of the fault.
func (c *testCluster) replace(node string) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	_, err := c.Leave(ctx, node)
	c.must(err)
	_, err = c.Join(ctx, node)
	c.must(err)
	c.await(node+" is ready", func() bool { return c.CheckReady(ctx, node) == nil })
	c.must(c.Promote(ctx, node))
}

func TestReplaceNeedsItsSection(t *testing.T) {
	t.Parallel()
	c := start(t, fake(""))
	if why := c.Excuse(chaos.CanMember); c.Caps()&chaos.CanMember != 0 || !strings.Contains(fmt.Sprint(why), "replace: {}") {
		t.Errorf("capabilities %v, reason %v", c.Caps(), why)
	}
}

func TestReplacedNodeRunsInitButNoBootstrap(t *testing.T) {
	t.Parallel()
	c := start(t, fake("replace: {}\n"))
	c.write(0, "data", "old")
	c.replace("n1")
	got := []string{c.read(0, "data"), c.read(0, "conf/sub/id"), c.read(0, "history"), c.read(0, "starts")}
	if want := []string{"", "n1", "init\n", "[]"}; !slices.Equal(got, want) {
		t.Errorf("the new node has %q, want %q", got, want)
	}
}

// The first attempt at remove takes effect but fails, so the second one must skip the change.
func TestReplaceSteps(t *testing.T) {
	t.Parallel()
	text := strings.Replace(fake(`setup: {post: "/leader?n1"}
leader: {get: /leader, address: (.+)}
replace:
  stop: before-remove
  remove:
    - {command: cat history, done_if: removed}
    - sh -c 'echo "removed $1 on $2" >> history; exit 1' sh {{.Target.Name}} {{.Name}}
  add:
    - {command: echo id=41, match: 'id=(?P<id>\d+)'}
    - {command: cat history, done_unless: removed}
    - sh -c 'echo "added $1" >> history' sh {{add .Vars.id 1}}
  files: {conf/sub/id: "{{.Vars.id}}"}
  init: sh -c 'echo "copied from $1" >> history' sh {{.Leader.Name}}
  join: {command: "sh -c 'echo joined >> history'", nodes: target}
  promote: {command: "sh -c 'echo \"promoted $1\" >> history' sh {{.Vars.id}}", nodes: peers}
`), "    bootstrap:", "    rejoin: --join {{.Leader.Name}}\n    bootstrap:", 1)
	c := start(t, text)
	c.replace("n2")
	c.must(c.Crash("n2"))
	c.must(c.Restart(t.Context(), "n2"))
	c.must(c.CheckReady(t.Context(), "n2"))
	got := []string{c.read(0, "history"), c.read(1, "history"), c.read(1, "conf/sub/id"), c.read(1, "starts")}
	want := []string{"init\nremoved n2 on n1\nadded 42\npromoted 41\n", "copied from n1\njoined\n", "41", "[--join n1][]"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

// The health check passes even while the node is down, as a slow one seems to after a quick restart.
func TestQuickRestartRepeatsSetup(t *testing.T) {
	t.Parallel()
	c := start(t, fake("health: {command: 'true', interval: 50ms}\nsetup: {command: \"sh -c 'echo setup >> history'\", after_restart: true}\n"))
	c.must(c.Crash("n1"))
	c.must(c.Restart(t.Context(), "n1"))
	if got := c.read(0, "history"); strings.Count(got, "setup") < 2 {
		t.Errorf("history %q, want a second setup", got)
	}
}

func TestCaughtUpOnTheLeader(t *testing.T) {
	t.Parallel()
	c := start(t, fake(`setup: {post: "/leader?n1"}
leader: {get: /leader, address: (.+)}
caught_up: {command: cat synced, nodes: leader, match: "^{{.Target.Name}}$"}
`))
	c.write(1, "synced", "n2")
	if c.CheckCaughtUp(t.Context(), "n2") == nil {
		t.Error("n2 has caught up although its leader does not say so")
	}
	c.await("the leader counts as caught up", func() bool { return c.CheckCaughtUp(t.Context(), "n1") == nil })
	c.write(0, "synced", "n2")
	c.await("n2 has caught up", func() bool { return c.CheckCaughtUp(t.Context(), "n2") == nil })
}

// The example of the reference replaces an etcd member through a learner.
func TestReferenceReplacesEtcdMember(t *testing.T) {
	testenv.Program(t, "etcd")
	etcdctl := testenv.Program(t, "etcdctl")
	t.Parallel()
	example, err := os.ReadFile("../../../docs/example/learner.yaml")
	if err != nil {
		t.Fatal(err)
	}
	c := start(t, string(example), "n3")
	members := func() string {
		out, err := exec.CommandContext(t.Context(), etcdctl, "--endpoints", c.places[1].ClientAt("2379"), "member", "list").Output()
		c.must(err)
		return string(out)
	}
	voter := regexp.MustCompile(`(?m)^(\w+), started, n1, .*, false$`)
	before := voter.FindStringSubmatch(members())
	c.replace("n1")
	c.await("n1 votes with another ID", func() bool {
		after := voter.FindStringSubmatch(members())
		return after != nil && after[1] != before[1]
	})
}
