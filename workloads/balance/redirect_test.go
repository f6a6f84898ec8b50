package balance

import (
	"context"
	"errors"
	"slices"
	"testing"

	"nines/bench"
)

var errTimeout = errors.New("timed out")

// A hintingCluster answers each request to a node with that node's error. The node "down" refuses connections.
type hintingCluster struct {
	bench.Cluster
	errs  map[string]error
	asked []string
	open  map[uint64]bool // by session
}

func (*hintingCluster) Nodes() []string { return []string{"a", "b", "c", "down"} }

func (c *hintingCluster) Dial(_ context.Context, node string, id uint64) (bench.Client, error) {
	if node == "down" {
		return nil, errors.New("connection refused")
	}
	c.open[id] = true
	return hintingSession{c, node, id}, nil
}

type hintingSession struct {
	of   *hintingCluster
	node string
	id   uint64
}

func (s hintingSession) Do(context.Context, *bench.Op) (bench.Reply, error) {
	s.of.asked = append(s.of.asked, s.node)
	return bench.Reply{}, s.of.errs[s.node]
}

func (s hintingSession) Close() error {
	delete(s.of.open, s.id)
	return nil
}

func TestHintsAreFollowed(t *testing.T) {
	hint := func(leader string) error { return &bench.NotLeaderError{Leader: leader} }
	for name, c := range map[string]struct {
		errs  map[string]error
		asked []string
		want  bench.Outcome
	}{
		"the leader":            {nil, []string{"a"}, bench.OK},
		"a stale hint":          {map[string]error{"a": hint("b"), "b": hint("c")}, []string{"a", "b", "c"}, bench.OK},
		"a cycle":               {map[string]error{"a": hint("b"), "b": hint("a")}, []string{"a", "b", "a", "b"}, bench.Rejected},
		"no leader":             {map[string]error{"a": hint("")}, []string{"a"}, bench.Rejected},
		"a leader that is down": {map[string]error{"a": hint("down")}, []string{"a"}, bench.Rejected},
		"an unknown outcome":    {map[string]error{"a": hint("b"), "b": errTimeout}, []string{"a", "b"}, bench.Unknown},
	} {
		cluster := &hintingCluster{errs: c.errs, open: map[uint64]bool{}}
		last := uint64(1)
		d := Redirect{Cluster: cluster, NewSession: func() uint64 { last++; return last }}
		client, err := d.Dial(t.Context(), "a", last)
		if err != nil {
			t.Fatal(err)
		}
		_, err = client.Do(t.Context(), &bench.Op{Kind: bench.Write})
		if got := bench.OutcomeOf(err); got != c.want || !slices.Equal(cluster.asked, c.asked) {
			t.Errorf("%s: %v after asking %v, want %v after asking %v", name, got, cluster.asked, c.want, c.asked)
		}
		if err := client.Close(); err != nil || len(cluster.open) > 0 {
			t.Errorf("%s: the sessions %v are still open: %v", name, cluster.open, err)
		}
	}
}
