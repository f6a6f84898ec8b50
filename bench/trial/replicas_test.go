package trial_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/results"
	"nines/testbed/support/golden"
)

// fakeServers is a fake whose replicas can be read.
type fakeServers struct {
	*fake
	data func(ctx context.Context, node string) (map[uint64]string, error)
}

func (f fakeServers) ScanReplica(ctx context.Context, node string, visit func(string, []byte)) error {
	data, err := f.data(ctx, node)
	for key, value := range data {
		visit(fmt.Sprintf("prefix/%016x", key), []byte(value))
	}
	return err
}

func (f fakeServers) DialLeader(ctx context.Context, node string, session uint64) (bench.Client, error) {
	return f.Dial(ctx, node, session)
}

func runServers(t *testing.T, f fakeServers, got *samples) results.Facts {
	t.Helper()
	cfg := small(t, f.fake, got)
	cfg.Facts.Guarantees.Replicated = true
	cfg.Start = func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) { return f, nil }
	r, err := trial.Run(t.Context(), cfg)
	if err != nil || r.Facts.Failure != "" {
		t.Fatalf("%v, failure %q", err, r.Facts.Failure)
	}
	return r.Facts
}

func TestEveryReplicaIsCompared(t *testing.T) {
	messages := golden.Open(t)
	leaders := map[uint64]string{1: "a", 2: "b", 3: "c"}
	const anyError = "an error"
	var scans atomic.Int32
	for name, c := range map[string]struct {
		ofN3 func(context.Context) (map[uint64]string, error)
		want results.Replica
	}{
		"differs": {func(context.Context) (map[uint64]string, error) {
			return map[uint64]string{1: "a", 3: "x", 9: "y"}, nil
		},
			results.Replica{Node: "n3", Keys: 3, Missing: 1, Different: 1, Extra: 1, Example: 2}},
		"catches up": {func(context.Context) (map[uint64]string, error) {
			if scans.Add(1) == 1 {
				return nil, nil
			}
			return leaders, nil
		}, results.Replica{Node: "n3", Keys: 3}},
		"hangs": {func(ctx context.Context) (map[uint64]string, error) { <-ctx.Done(); return nil, ctx.Err() },
			results.Replica{Node: "n3", Error: anyError}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := runServers(t, fakeServers{&fake{closed: new(atomic.Int32)}, func(ctx context.Context, node string) (map[uint64]string, error) {
					if node == "n3" {
						return c.ofN3(ctx)
					}
					return leaders, nil
				}}, new(samples)).Replicas
				if last := &r.Nodes[len(r.Nodes)-1]; last.Error != "" {
					messages.Check(t, name, last.Error)
					last.Error = anyError
				}
				if want := []results.Replica{{Node: "n1", Keys: 3}, {Node: "n2", Keys: 3}, c.want}; r.Reference != "n1" || !slices.Equal(r.Nodes, want) {
					t.Errorf("%+v, want %+v", r, want)
				}
			})
		})
	}
}

// fakeEndpoints is a cluster whose nodes are only entry points to other replicas.
type fakeEndpoints struct {
	fakeServers
	prepared *bool
}

func (fakeEndpoints) ListReplicas(context.Context) []string { return []string{"master", "replica"} }
func (f fakeEndpoints) Prepare(context.Context) error       { *f.prepared = true; return nil }

func TestReplicasBehindTheNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := fakeEndpoints{fakeServers{&fake{closed: new(atomic.Int32)}, func(_ context.Context, name string) (map[uint64]string, error) {
			return map[string]map[uint64]string{"master": {1: "a"}, "replica": {1: "a", 2: "b"}}[name], nil
		}}, new(bool)}
		cfg := small(t, f.fake, new(samples))
		cfg.Facts.Guarantees.Replicated = true
		cfg.Start = func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) { return f, nil }
		r, err := trial.Run(t.Context(), cfg)
		want := []results.Replica{{Node: "master", Keys: 1}, {Node: "replica", Keys: 2, Extra: 1, Example: 2}}
		if got := r.Facts.Replicas; err != nil || !*f.prepared || got == nil || !slices.Equal(got.Nodes, want) {
			t.Errorf("prepared: %t; replicas %+v, want %+v: %v", *f.prepared, got, want, err)
		}
	})
}

// A client that is still reconnecting when the final reads begin does not make the service look gone.
func TestFinalReadsAreRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got samples
		began := time.Now()
		f := &fake{closed: new(atomic.Int32), do: func(context.Context, string, *bench.Op) (bench.Reply, error) {
			if since := time.Since(began); since > 2*time.Second && since < 3500*time.Millisecond {
				return bench.Reply{}, bench.ErrRejected
			}
			return bench.Reply{}, nil
		}}
		facts := runServers(t, fakeServers{f, func(context.Context, string) (map[uint64]string, error) { return nil, errors.ErrUnsupported }}, &got)
		failed := slices.ContainsFunc(got, func(s bench.Sample) bool { return s.Class == bench.Final && s.Outcome != bench.OK })
		if failed || got.count(bench.Final) == 0 || facts.Notes[results.NoteReadBackError] == "" || facts.Replicas != nil {
			t.Errorf("a final read failed: %t; notes %v; replicas %+v", failed, facts.Notes, facts.Replicas)
		}
	})
}

// A real server that rejects the first attempt of each write can still be preloaded.
func TestRejectedPreloadIsRepeated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var (
			got  samples
			seen sync.Map
		)
		f := &fake{closed: new(atomic.Int32), do: func(_ context.Context, _ string, op *bench.Op) (bench.Reply, error) {
			if _, again := seen.LoadOrStore(op.Key, true); !again {
				return bench.Reply{}, bench.ErrRejected
			}
			return bench.Reply{}, nil
		}}
		runServers(t, fakeServers{f, func(context.Context, string) (map[uint64]string, error) { return nil, errors.ErrUnsupported }}, &got)
		if got.count(bench.Preload) == 0 {
			t.Error("nothing was preloaded")
		}
	})
}
