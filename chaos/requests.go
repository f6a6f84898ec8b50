package chaos

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"nines/bench"
	"nines/internal/humanize"
)

// maxRequests keeps the count far from overflowing.
const maxRequests = 1_000_000

// requestKinds send requests at a stage of a sequence, whose time is not known in advance.
var requestKinds = []kind{
	{
		Name: bench.KindRequests, Needs: CanLink, Usage: []string{"requests(T, 20)"}, Example: "requests(leader, 20)",
		Does: "Send nodes extra requests of the workload. Use it with a network fault, as in isolate(leader) + requests(leader, 20). " +
			fmt.Sprintf("They are sent at up to %d per second, until the fault is healed. ", bench.AddedRequestRate) +
			"It is not supported on an existing cluster, or with load agents, a retry policy, a route other than nodes, or the workload messages",
		Params:  []Param{{"20", "requests for each node", "1 to " + thousands(maxRequests)}},
		measure: requestCount, inject: sendRequests,
		effect: bench.EffectUnharmed,
	},
	{
		Name: bench.KindReadKeys, Needs: CanLink, Usage: []string{"read-keys(T)"}, Example: "read-keys(follower)",
		Does: "Read the workload's keys at each of the nodes. These are the keys that it has tried to write so far, " +
			"outside transactions. The rate and the limits are those of requests",
		inject: sendRequests,
		effect: bench.EffectUnharmed,
	},
}

// A requester is a [Steerer] that can also add requests to the load. Each method returns a function that discards
// the requests that are left, and returns how many were sent.
type requester interface {
	Request(nodes []int, each int) (end func() (sent int))
	ReadKeys(nodes []int) (end func() (sent int))
}

var errNoRequester = errors.New("requests and read-keys need a cluster that nines starts, a workload other than messages, " +
	"no load agents, no retry policy, and the route nodes")

func (c *call) requestCount() amount {
	return amount{n: c.integer(c.next(), maxRequests, fmt.Sprintf("a number from 1 to %d", maxRequests), c.f.kind.usage())}
}

func sendRequests(_ context.Context, t Target, f *fault, on [][]int) (Injected, error) {
	load, ok := t.load.(requester)
	if !ok {
		return nil, errNoRequester
	}
	r := &extraRequests{cluster: t.Cluster, names: nodeNamesOf(t.Cluster.Nodes(), on)[0]}
	catchUpLoad(t.Cluster)
	if f.kind.Name == bench.KindReadKeys {
		r.end = load.ReadKeys(on[0])
	} else {
		r.end = load.Request(on[0], f.amount.n)
	}
	return r, nil
}

type extraRequests struct {
	cluster bench.Cluster
	names   []string
	end     func() int // nil after healing
	sent    int
}

func (r *extraRequests) Nodes() []string { return r.names }

func (r *extraRequests) Heal(context.Context) error {
	if r.end != nil {
		catchUpLoad(r.cluster)
		r.sent = r.end()
		r.end = nil
	}
	return nil
}

func (r *extraRequests) Evidence() string {
	if r.sent == 0 {
		return ""
	}
	return fmt.Sprintf("%s got %s", strings.Join(r.names, ", "), humanize.Count(r.sent, "extra request"))
}
