package syscheck

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/server"
	"nines/bench"
	"nines/testbed/support/golden"
)

// A fakeCluster has one copy of the data, and at most one defect.
type fakeCluster struct {
	defect       string
	data         map[uint64]uint64
	leader, down string
	restarted    time.Time // when n1 was restarted
	closed       bool
}

func (*fakeCluster) Nodes() []string { return []string{"n1", "n2", "n3"} }
func (f *fakeCluster) Close() error  { f.closed = true; return nil }

func (f *fakeCluster) Dial(_ context.Context, node string, _ uint64) (bench.Client, error) {
	return fakeSession{f, node}, nil
}

func (f *fakeCluster) Status(node string) bench.Status {
	switch {
	case node == f.down:
		return bench.Status{}
	case f.defect == "all lead", f.defect == "split brain" && f.isRestarted(node):
		return bench.Status{Up: true, Leader: node}
	case f.defect == "no position", f.defect == "position of the leader" && node != f.leader:
		return bench.Status{Up: true, Leader: f.leader}
	}
	return bench.Status{Up: true, Leader: f.leader, Applied: 7}
}

func (f *fakeCluster) isRestarted(node string) bool { return node == "n1" && !f.restarted.IsZero() }

func (f *fakeCluster) Ready() error {
	if f.defect == "never ready" && f.isRestarted("n1") {
		return &server.NodeError{Node: "n1", Err: errors.New("ready: status 500")}
	}
	return nil
}

// refusal returns the error with which a running node refuses an operation, or nil.
func (f *fakeCluster) refusal(node string, op *bench.Op) error {
	again, since, read := f.isRestarted(node), time.Since(f.restarted), op.Kind == bench.Read
	broken := map[string]bool{
		"dead":                 again,
		"dead, leader only":    again,
		"dead, read replicas":  again,
		"read-only":            again && !read,
		"write-only":           again && read,
		"slow to rejoin":       again && since < 40*time.Second,
		"bystander dies":       node == "n3" && f.leader == "n2",
		"bystander waits":      node == "n3" && f.down != "",
		"no cas on one":        node == "n2" && op.Kind == bench.CAS,
		"no absent on one":     node == "n2" && read && f.data[op.Key] == 0,
		"old keys unreadable":  again && read && op.Key == 1,
		"one node never works": node == "n3",
	}
	switch follower := node != f.leader; {
	case broken[f.defect]:
		return errors.New("status 500: locked")
	case follower && f.defect == "dead, leader only", follower && !read && strings.HasSuffix(f.defect, "read replicas"),
		follower && f.defect == "names the leader":
		return fmt.Errorf("status 421: the leader of key %d is %s", op.Key, f.leader)
	}
	return nil
}

func (f *fakeCluster) Crash(node string) error {
	if f.down = node; f.defect != "no failover" {
		f.leader = "n2"
	}
	return nil
}

func (f *fakeCluster) Restart(context.Context, string) error {
	switch f.down, f.restarted = "", time.Now(); f.defect {
	case "no restart":
		return errors.New("no such binary")
	case "loses data":
		clear(f.data)
	}
	return nil
}

type fakeSession struct {
	f    *fakeCluster
	node string
}

func (fakeSession) Close() error { return nil }

func (s fakeSession) Do(_ context.Context, op *bench.Op) (bench.Reply, error) {
	f := s.f
	found := f.data[op.Key]
	switch {
	case s.node == f.down, f.leader == f.down, f.defect == "leader only" && s.node != f.leader, f.defect == "no writes":
		return bench.Reply{}, errors.New("status 503")
	case f.refusal(s.node, op) != nil:
		return bench.Reply{}, f.refusal(s.node, op)
	case op.Kind == bench.Read && f.defect == "no absent" && found == 0:
		return bench.Reply{}, errors.New("status 404")
	case op.Kind == bench.Read && f.defect == "not replicated" && s.node == "n3":
		return bench.Reply{}, nil
	case op.Kind == bench.CAS && f.defect == "always swaps":
		found = op.Expect
	}
	if op.Kind == bench.Write || op.Kind == bench.CAS && found == op.Expect {
		f.data[op.Key] = op.Arg
	}
	return bench.Reply{Value: found}, nil
}

// A joinedCluster is the connection of a watch.
type joinedCluster struct{ *fakeCluster }

func (j joinedCluster) Close() error {
	if j.defect == "deletes all" {
		clear(j.data)
	}
	return nil
}

func TestTheFailingStepIsNamed(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct {
		defect, step, status string
		mentions             []string // nodes, times, and what the fake cluster has returned
	}{
		{"none", "crash", "ok", []string{"n2"}},
		{"leader only", "write", "ok", []string{"n1", "n2", "status 503"}},
		{"no failover", "crash", "warning", nil},
		{"all lead", "leader", "FAILED", []string{"n1", "n2", "n3"}},
		{"no writes", "write", "FAILED", []string{"status 503", "log of n1"}},
		{"no absent", "read", "FAILED", []string{"status 404"}},
		{"not replicated", "read", "FAILED", []string{errMissing.Error(), "log of n3"}},
		{"always swaps", "cas", "FAILED", nil},
		{"deletes all", "delete", "FAILED", nil},
		{"no restart", "restart", "FAILED", []string{"no such binary"}},
		{"loses data", "data", "FAILED", []string{errMissing.Error()}},

		{"dead", "restart", "FAILED", []string{"write: status 500: locked", "log of n1"}},
		{"read-only", "restart", "FAILED", []string{"write: status 500", "log of n1"}},
		{"write-only", "restart", "FAILED", []string{"read: status 500", "log of n1"}},
		{"dead, read replicas", "restart", "FAILED", []string{"read: status 500", "log of n1"}},
		{"dead, leader only", "restart", "warning", []string{"n1"}},
		{"never ready", "restart", "FAILED", []string{"ready: status 500", "log of n1"}},
		{"split brain", "restart", "FAILED", []string{"n2", "log of n1"}},
		{"bystander dies", "restart", "FAILED", []string{"write: status 500", "log of n3"}},
		{"bystander waits", "crash", "warning", nil},
		{"no cas on one", "cas", "FAILED", []string{"log of n2"}},
		{"no absent on one", "read", "FAILED", []string{"log of n2"}},
		{"old keys unreadable", "data", "FAILED", []string{"read: status 500", "log of n1"}},
		{"slow to rejoin", "restart", "ok", []string{"n1", " 40."}},
		{"names the leader", "restart", "ok", nil},
		{"read replicas", "restart", "ok", nil},
		{"one node never works", "restart", "ok", nil},

		{"positions", "position", "ok", []string{"n3 at 7"}},
		{"no position", "position", "skipped", nil},
		{"position of the leader", "position", "warning", []string{"n1 and n3"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var out strings.Builder
			f := &fakeCluster{defect: c.defect, data: make(map[uint64]uint64), leader: "n1"}
			check := Check{
				Start:    func(context.Context) (bench.Cluster, error) { return f, nil },
				Join:     func() (bench.Cluster, error) { return joinedCluster{f}, nil },
				Supports: func(k bench.Kind) bool { return k <= bench.CAS },
				Describe: func(node string) string { return "log of " + node },
				Leader:   true, Durable: true, Timeout: time.Minute, Out: &out,
			}
			err := check.Run(t.Context())
			failure, _ := errors.AsType[*Failure](err)
			if c.status == "FAILED" && (failure == nil || failure.Step != c.step) || c.status != "FAILED" && err != nil || !f.closed {
				t.Errorf("%s: %v, closed: %v; want the status %s at %s\n%s", c.defect, err, f.closed, c.status, c.step, &out)
			}
			step := regexp.MustCompile(`(?m)^` + c.step + ` +` + c.status + ` .*\n(  .*\n)*`).FindString(out.String())
			if step == "" {
				t.Errorf("%s: want the status %s at %s:\n%s", c.defect, c.status, c.step, &out)
			}
			for _, text := range c.mentions {
				if !strings.Contains(step, text) {
					t.Errorf("%s: want %q in:\n%s", c.defect, text, step)
				}
			}
			messages.Check(t, c.defect, golden.Words(step)) // the keys are read back in any order
		})
	}
}
