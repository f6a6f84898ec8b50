package contact

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"nines/adapters/existing/refusal"
	"nines/bench"
)

func mysqlTarget(nodes ...node) *Target {
	t := &Target{Cluster: &cluster{nodes: nodes, began: time.Now()}, Timeout: 10 * time.Second, Writes: true}
	for _, n := range t.Cluster.Nodes() {
		t.Endpoints = append(t.Endpoints, refusal.Endpoint{Node: n, Protocol: refusal.Lookup("mysql")})
	}
	return t
}

func TestGlance(t *testing.T) {
	for name, c := range map[string]struct {
		nodes              []node
		responded, refused bool
	}{
		"up":                     {nodes: []node{always(nil)}, responded: true},
		"down":                   {nodes: []node{always(errLoading), always(errLoading)}},
		"wrong password":         {nodes: []node{always(errLoading), always(errPassword)}, refused: true},
		"only one node refusing": {nodes: []node{always(errPassword), always(nil)}, responded: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			target, began := mysqlTarget(c.nodes...), time.Now()
			_, err := target.Glance(t.Context())
			if (err != nil) != c.refused || isRefusal(err) != c.refused || target.Responded() != c.responded || time.Since(began) > 0 {
				t.Errorf("%s: got %v after %v, responded: %t", name, err, time.Since(began), target.Responded())
			}
		})
	}
}

func TestFirstRequestsArePaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var times []time.Duration
		recording := func(op *bench.Op, at time.Duration) error {
			times = append(times, at)
			return startsUp(nil)(op, at)
		}
		target := mysqlTarget(recording, recording)
		target.Pacer = NewPacer(2)
		_, err := target.AwaitAny(t.Context())
		if err := errors.Join(err, target.CheckWrites(t.Context())); err != nil || len(times) != 7 {
			t.Fatalf("got %v after requests at %v, want four failures, two reads and a write", err, times)
		}
		for i, at := range times {
			if want := time.Duration(i) * time.Second / 2; at != want {
				t.Errorf("request %d was sent at %v, want %v", i, at, want)
			}
		}
	})
}

func TestAdmission(t *testing.T) {
	during := func(from, to time.Duration, err error) node {
		return func(_ *bench.Op, at time.Duration) error {
			if at >= from && at < to {
				return err
			}
			return nil
		}
	}
	const length = 10 * time.Second
	for name, c := range map[string]struct {
		node    node
		refusal string        // a part of it, or "" for none
		end     time.Duration // of the measurement
	}{
		"comes back":            {startsUp(nil), "", length},
		"stays down":            {always(errLoading), "", length},
		"refuses when back":     {startsUp(errPassword), "1045", 2*time.Second + RetryTime},
		"refuses briefly":       {during(0, time.Second, errPassword), "", length},
		"refuses after serving": {during(time.Second, length, errPassword), "", length},
		"refuses writes":        {failsWrites(errInsert), "1142", RetryTime},
		"refuses near the end": {func(op *bench.Op, at time.Duration) error {
			return startsUp(errPassword)(op, at-7*time.Second)
		}, "1045", length},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, end := time.Now(), length
			a := mysqlTarget(c.node).Admit(t.Context(), func() { end = time.Since(began) })
			for ; time.Since(began) < end; time.Sleep(100 * time.Millisecond) {
				for _, kind := range []bench.Kind{bench.Read, bench.Write} {
					a.Observe(0, kind, c.node(&bench.Op{Kind: kind}, time.Since(began)))
				}
			}
			if err := a.End(); end != c.end || (err != nil) != (c.refusal != "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
				t.Errorf("%s: got %v after %v, want %q after %v", name, err, end, c.refusal, c.end)
			}
		})
	}
}
