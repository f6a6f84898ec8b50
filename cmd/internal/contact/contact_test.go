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

	"nines/adapters/existing/refusal"
	"nines/bench"
	"nines/testbed/support/golden"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// A node returns its response to an operation, at a time since the start.
type node func(op *bench.Op, at time.Duration) error

var (
	errLoading  = errors.New("read: Error 1053 (08S01): Server shutdown in progress")
	errPassword = errors.New("log in: Error 1045 (28000): Access denied")
	errInsert   = errors.New("write: Error 1142 (42000): INSERT command denied")
	errCreate   = fmt.Errorf("%w a table for the keys of this run: Error 1142 (42000): CREATE command denied", refusal.ErrCreate)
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
	messages := golden.Open(t)
	for name, c := range map[string]struct {
		nodes             []node
		needAll, readOnly bool
		cause             error  // the error that ends the first contact, or nil
		refusedBy         string // the node whose refusal that is
		after             time.Duration
		cleaned           bool
	}{
		"all refuse":              {nodes: []node{always(errPassword), always(errPassword)}, cause: errPassword, refusedBy: "n1"},
		"one refuses":             {nodes: []node{always(errPassword), always(nil)}},
		"one refuses, one starts": {nodes: []node{always(errPassword), startsUp(nil)}, after: 2 * time.Second},
		"one refuses, one fails":  {nodes: []node{always(errLoading), always(errPassword)}, cause: errPassword, refusedBy: "n2", after: RetryTime},
		"starts, then refuses":    {nodes: []node{startsUp(errPassword)}, cause: errPassword, refusedBy: "n1", after: 2 * time.Second},
		"fails":                   {nodes: []node{always(errLoading)}, cause: errLoading, after: RetryTime},
		"may not create":          {nodes: []node{always(errCreate)}, cause: errCreate, refusedBy: "n1"},
		"may not write":           {nodes: []node{failsWrites(errInsert)}, cause: errInsert, refusedBy: "n1", cleaned: true},
		"need not write":          {nodes: []node{failsWrites(errInsert)}, readOnly: true},
		"one may write":           {nodes: []node{failsWrites(errInsert), always(nil)}},
		"cannot write yet":        {nodes: []node{failsWrites(errLoading)}},
		"a trial, one refuses":    {nodes: []node{always(nil), always(errPassword)}, needAll: true, cause: errPassword, refusedBy: "n2", cleaned: true},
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
				if took := time.Since(nodes.began); took != c.after || nodes.cleaned != c.cleaned {
					t.Errorf("ended after %v, cleaned: %v; want %v and %v", took, nodes.cleaned, c.after, c.cleaned)
				}
				refused := new(refusal.Error)
				errors.As(err, &refused)
				cause := strings.TrimPrefix(fmt.Sprint(c.cause), "write: ")
				if (err == nil) != (c.cause == nil) || !strings.Contains(fmt.Sprint(err), cause) || refused.Node != c.refusedBy {
					t.Errorf("got %v, refused by %q; want %v and %q", err, refused.Node, c.cause, c.refusedBy)
				}
				if c.cause != nil {
					messages.Error(t, name, err)
				}
			})
		})
	}
}

// A limit of connections is transient at a login, but not if the publisher has taken the last one.
func TestRefusedConsumer(t *testing.T) {
	for text, want := range map[string]bool{"ACCESS_REFUSED": true, "NOT_ALLOWED - connection limit (1) is reached": true, "EOF": false} {
		c := &cluster{nodes: []node{func(op *bench.Op, _ time.Duration) error {
			if op.Kind == bench.Receive {
				return errors.New(text)
			}
			return nil
		}}}
		target := Target{Cluster: c, Endpoints: []refusal.Endpoint{{Protocol: refusal.Lookup("amqp")}}, Timeout: time.Minute, Writes: true, Messages: true}
		err := errors.Join(target.CheckAll(t.Context()), target.CheckWrites(t.Context()))
		if isRefusal(err) != want || target.Leave(err) != nil || !c.cleaned {
			t.Errorf("%s: got %v, and the queue was removed: %v", text, err, c.cleaned)
		}
	}
}
