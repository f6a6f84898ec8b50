package contact

import (
	"context"
	"errors"
	"testing"

	"nines/adapters/host"
	"nines/results"
	"nines/testbed/support/golden"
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
		if got := allEndpoints(t.Context(), oneMore{}, given); got != want {
			t.Errorf("%s: got %s, want %s", given, got, want)
		}
	}
	for _, client := range []any{nil, oneMore{errors.New("down")}} {
		if got := allEndpoints(t.Context(), client, "127.0.0.1:7001"); got != "" {
			t.Errorf("%v: got %s, want nothing", client, got)
		}
	}
}

// fixedMembers is a client whose cluster has these nodes.
type fixedMembers []host.Place

func (c fixedMembers) Members(context.Context, []host.Place) ([]host.Place, error) { return c, nil }

// A fault's target n2 must remain the node that the user listed second.
func TestBalancerMovesNoOtherSeed(t *testing.T) {
	for given, c := range map[string]struct {
		members fixedMembers
		want    string
	}{
		"lb=lb:1":    {fixedMembers{{Name: "n1", Client: "a:1"}, {Name: "n2", Client: "b:1"}}, "n1=a:1,n2=b:1"},
		"lb:1,a:1":   {fixedMembers{{Name: "n2", Client: "a:1"}, {Name: "n3", Client: "b:1"}}, "n1=b:1,n2=a:1"},
		"a:1,lb:1":   {fixedMembers{{Name: "n1", Client: "a:1"}}, "n1=a:1"},
		"lb:1,b:1":   {fixedMembers{{Name: "n2", Client: "b:1"}}, "n1=lb:1,n2=b:1"},
		"b=tunnel:1": {fixedMembers{{Name: "n1", Client: "a:1"}, {Name: "b", Client: "b:1"}}, "b=b:1,n2=a:1"},
	} {
		if got := allEndpoints(t.Context(), c.members, given); got != c.want {
			t.Errorf("%s: got %s, want %s", given, got, c.want)
		}
	}
}

func TestDescribeShards(t *testing.T) {
	messages := golden.Open(t)
	nodes := []host.Place{{Name: "n1", Client: "127.0.0.1:7001"}, {Name: "n2", Client: "127.0.0.1:7002"}, {Name: "n3", Client: "127.0.0.1:7003"}}
	messages.Check(t, "with nodes", DescribeShards([]results.Shard{{Name: "s1", Nodes: []string{"n1", "n3"}}, {Name: "s2", Nodes: []string{"n2"}}}, nodes))
	messages.Check(t, "behind routers", DescribeShards([]results.Shard{{Name: "s1"}, {Name: "s2"}}, nodes))
}
