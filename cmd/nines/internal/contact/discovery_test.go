package contact

import (
	"context"
	"errors"
	"testing"

	"nines/adapters/host"
	"nines/internal/test/golden"
	"nines/results"
)

// oneMore is a client whose cluster has one node more than its seeds.
type oneMore struct{ err error }

func (c oneMore) Members(_ context.Context, seeds []host.Place) ([]host.Place, error) {
	return append([]host.Place{{Name: "n9", Client: "[::1]:7009"}}, seeds...), c.err
}

// A node that was found is reached like the given ones: with their TLS, user and parameters. Its name is its position.
func TestDiscover(t *testing.T) {
	for given, want := range map[string]string{
		"127.0.0.1:7001":               "n1=127.0.0.1:7001,n2=[::1]:7009",
		"n2=127.0.0.1:7001":            "n2=127.0.0.1:7001,n2x=[::1]:7009",
		"a=localhost,b=127.0.0.1:7002": "a=localhost,b=127.0.0.1:7002,n3=[::1]:7009",
		"seed=rediss://localhost:7001": "seed=rediss://localhost:7001,n2=rediss://[::1]:7009",
		"redis://app@localhost:7001/0": "n1=redis://app@localhost:7001/0,n2=redis://app@[::1]:7009/0",
	} {
		if got := Discover(t.Context(), oneMore{}, given); got != want {
			t.Errorf("%s: got %s, want %s", given, got, want)
		}
	}
	for _, client := range []any{nil, oneMore{errors.New("down")}} {
		if got := Discover(t.Context(), client, "127.0.0.1:7001"); got != "" {
			t.Errorf("%v: got %s, want nothing", client, got)
		}
	}
}

func TestDescribeShards(t *testing.T) {
	messages := golden.Open(t)
	nodes := []host.Place{{Name: "n1", Client: "127.0.0.1:7001"}, {Name: "n2", Client: "127.0.0.1:7002"}, {Name: "n3", Client: "127.0.0.1:7003"}}
	messages.Check(t, "with nodes", DescribeShards([]results.Shard{{Name: "s1", Nodes: []string{"n1", "n3"}}, {Name: "s2", Nodes: []string{"n2"}}}, nodes))
	messages.Check(t, "behind routers", DescribeShards([]results.Shard{{Name: "s1"}, {Name: "s2"}}, nodes))
}
