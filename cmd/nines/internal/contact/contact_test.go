package contact

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"nines/bench"
	"nines/internal/refusal"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// A node returns its response to an operation, at a time since the start.
type node func(op *bench.Op, at time.Duration) error

var (
	errLoading  = errors.New("read: Error 1053 (08S01): Server shutdown in progress")
	errPassword = errors.New("log in: Error 1045 (28000): Access denied")
	errInsert   = errors.New("write: Error 1142 (42000): INSERT command denied")
	errCreate   = errors.New("create a table for the keys of this run: Error 1142 (42000): CREATE command denied")
)

func always(err error) node { return func(*bench.Op, time.Duration) error { return err } }

// startsUp returns a transient error for 2 s, and then err.
func startsUp(err error) node {
	return func(_ *bench.Op, at time.Duration) error {
		if at < 2*time.Second {
			return errLoading
		}
		return err
	}
}

func failsWrites(err error) node {
	return func(op *bench.Op, _ time.Duration) error {
		if op.Kind == bench.Read {
			return nil
		}
		return err
	}
}

type cluster struct {
	nodes   []node
	began   time.Time
	cleaned bool
}

func (c *cluster) Nodes() []string { return []string{"n1", "n2"}[:len(c.nodes)] }
func (c *cluster) Leave() error    { return nil }
func (c *cluster) Close() error    { c.cleaned = true; return nil }

func (c *cluster) Dial(_ context.Context, name string, _ uint64) (bench.Client, error) {
	return session{c, c.nodes[slices.Index(c.Nodes(), name)]}, nil
}

type session struct {
	cluster *cluster
	respond node
}

func (session) Close() error { return nil }

func (s session) Do(_ context.Context, op *bench.Op) (bench.Reply, error) {
	return bench.Reply{}, s.respond(op, time.Since(s.cluster.began))
}

func TestFirstContact(t *testing.T) {
	const refused = "the target refused nines: "
	for name, c := range map[string]struct {
		nodes             []node
		needAll, readOnly bool
		want              string
		after             time.Duration
		cleaned           bool
	}{
		"all refuse":              {nodes: []node{always(errPassword), always(errPassword)}, want: refused + "n1: log in: Error 1045"},
		"one refuses":             {nodes: []node{always(errPassword), always(nil)}},
		"one refuses, one starts": {nodes: []node{always(errPassword), startsUp(nil)}, after: 2 * time.Second},
		"one refuses, one fails":  {nodes: []node{always(errLoading), always(errPassword)}, want: refused + "n2", after: RetryTime},
		"starts, then refuses":    {nodes: []node{startsUp(errPassword)}, want: refused, after: 2 * time.Second},
		"fails":                   {nodes: []node{always(errLoading)}, want: "the target did not respond within 5s: n1: read: Error 1053", after: RetryTime},
		"may not create":          {nodes: []node{always(errCreate)}, want: "CREATE command denied"},
		"may not write":           {nodes: []node{failsWrites(errInsert)}, want: "INSERT command denied", cleaned: true},
		"need not write":          {nodes: []node{failsWrites(errInsert)}, readOnly: true},
		"one may write":           {nodes: []node{failsWrites(errInsert), always(nil)}},
		"cannot write yet":        {nodes: []node{failsWrites(errLoading)}},
		"a trial, one refuses":    {nodes: []node{always(nil), always(errPassword)}, needAll: true, want: refused + "n2", cleaned: true},
		"a trial, one starts":     {nodes: []node{always(nil), startsUp(nil)}, needAll: true, after: 2 * time.Second},
		"a trial, one fails":      {nodes: []node{always(nil), always(errLoading)}, needAll: true, after: RetryTime},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				nodes := &cluster{nodes: c.nodes, began: time.Now()}
				target := Target{Cluster: nodes, Timeout: time.Second, Writes: !c.readOnly}
				for _, n := range nodes.Nodes() {
					target.Endpoints = append(target.Endpoints, refusal.Endpoint{Node: n, Protocol: refusal.Lookup("mysql")})
				}
				var err error
				if c.needAll {
					err = target.CheckAll(t.Context())
				} else {
					_, err = target.AwaitAny(t.Context())
				}
				if err == nil {
					err = target.CheckWrites(t.Context())
				}
				if err != nil {
					_ = target.Leave(err)
				}
				if took := time.Since(nodes.began); (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) || took != c.after || nodes.cleaned != c.cleaned {
					t.Errorf("%v after %v, cleaned: %v; want %q after %v, cleaned: %v", err, took, nodes.cleaned, c.want, c.after, c.cleaned)
				}
			})
		})
	}
}
