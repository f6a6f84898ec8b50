package chaos

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/internal/humanize"
)

const readsOnlyName = "reads-only"

// loadKinds are the faults that change the load and not the system.
var loadKinds = []kind{
	{
		Name: readsOnlyName, Usage: []string{"reads-only(T)"}, Example: "reads-only(leader)",
		Does: "Send nodes only reads, of keys that the other nodes are writing. Use it with another fault, as in " +
			"isolate(leader) + reads-only(leader): many deposed leaders serve stale reads only until they hold an uncommitted write. " +
			"The other fault then waits up to 1 s for a moment at which no write is in flight. " +
			"Write downtime then includes time in which only these nodes could have served writes. " +
			"It is not supported with load agents, a retry policy, or a route other than nodes",
		check: checkReadsOnly, inject: sendReadsOnly,
		search: Search{MinNodes: 2, Role: RoleModifier},
		effect: bench.EffectUnharmed,
	},
}

// A Steerer is a load that can send some nodes only reads.
type Steerer interface {
	// ReadsOnly keeps writes away from the nodes, which are indices into the cluster's nodes. The function
	// that it returns ends that, and returns the number of reads that the nodes were sent.
	ReadsOnly(nodes []int) (end func() (reads uint64))
	// WriteInFlight reports whether a node that has been acknowledging writes has one in flight.
	WriteInFlight() bool
}

// NeedsSteerer reports whether a step has a fault that needs [Config.Load].
func NeedsSteerer(steps []Step) (needs bool) {
	for _, s := range steps {
		needs = needs || slices.ContainsFunc(s.requiredFaults(s.Fault), needsLoad)
	}
	return needs
}

func needsLoad(f Fault) bool {
	kinds := KindsOf(f)
	return waitsForAck(f) || slices.Contains(kinds, readsOnlyName) || slices.ContainsFunc(kinds, bench.AddsRequests)
}

// KindsOf returns the names of the kinds that a fault is composed of, in order and with repetitions.
func KindsOf(f Fault) (names []string) {
	walk(f, func(p *fault) { names = append(names, p.kind.Name) })
	return names
}

var errNoSteerer = errors.New("reads-only needs a load that chooses the node of each request: no load agents, no retry policy, and the route nodes")

func checkReadsOnly(_ *fault, on [][]int, n int) error {
	if len(on[0]) >= n {
		return errors.New("reads-only must leave at least one node that gets writes")
	}
	return nil
}

func sendReadsOnly(_ context.Context, t Target, _ *fault, on [][]int) (Injected, error) {
	if t.load == nil {
		return nil, errNoSteerer
	}
	r := &readsOnly{cluster: t.Cluster}
	for _, i := range on[0] {
		r.names = append(r.names, t.Cluster.Nodes()[i])
	}
	catchUpLoad(t.Cluster)
	r.end = t.load.ReadsOnly(on[0])
	return r, nil
}

// awaitNoWrite waits for a moment at which no write is in flight, and makes that the start of the fault.
// A write that a leader holds when it is cut off would stay uncommitted. Under a heavy load there may be
// no such moment.
func (t Target) awaitNoWrite(ctx context.Context) {
	for end := time.Now().Add(time.Second); t.load.WriteInFlight() && time.Now().Before(end) && sleep(ctx, time.Millisecond); {
		catchUpLoad(t.Cluster)
	}
	if t.begin != nil {
		t.begin()
	}
}

// catchUpLoad lets a load on an event loop reach the current time, as any call to its cluster does.
func catchUpLoad(c bench.Cluster) {
	if _, ok := c.(sequencer); ok {
		c.(bench.Inspector).Status(c.Nodes()[0])
	}
}

type readsOnly struct {
	cluster bench.Cluster
	names   []string
	end     func() uint64 // nil after healing
	reads   uint64
}

func (r *readsOnly) Nodes() []string { return r.names }

func (r *readsOnly) Heal(context.Context) error {
	if r.end != nil {
		catchUpLoad(r.cluster)
		r.reads, r.end = r.end(), nil
	}
	return nil
}

func (r *readsOnly) Evidence() string {
	if r.reads == 0 {
		return ""
	}
	return fmt.Sprintf("%s got %s and no write", strings.Join(r.names, ", "), humanize.Count(int(r.reads), "read"))
}
