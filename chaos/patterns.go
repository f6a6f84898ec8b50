package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"nines/internal/humanize"
)

// A pattern returns the links that a fault cuts, and a description of the resulting topology.
type pattern func(r *rand.Rand, on [][]int, nodes []string) (cut []link, topology string)

// injectPattern cuts the links of a pattern.
func injectPattern(of pattern) func(context.Context, Target, *fault, [][]int) (Injected, error) {
	return func(ctx context.Context, t Target, f *fault, on [][]int) (Injected, error) {
		h := newNetworkFault(t, f, on)
		cut, topology := of(t.Rand, on, h.names)
		h.topology = topology
		return h.begin(ctx, phase{inject: cut, fault: LinkFault{Cut: true}})
	}
}

// bridgePattern splits the cluster into two halves that only the bridge node connects. Their sizes
// differ by at most one. It corresponds to Jepsen's bridge nemesis.
func bridgePattern(r *rand.Rand, on [][]int, nodes []string) ([]link, string) {
	bridge := on[0][0]
	others := slices.DeleteFunc(r.Perm(len(nodes)), func(i int) bool { return i == bridge })
	a, b := others[:len(others)/2], others[len(others)/2:]
	slices.Sort(a)
	slices.Sort(b)
	return linksBetween(nil, [][]int{a, b}, len(nodes)), fmt.Sprintf("%s - %s - %s", joinNames(nodes, a), nodes[bridge], joinNames(nodes, b))
}

// ringPattern arranges the nodes in a ring in which each node reaches just enough neighbors for a
// majority, and no two nodes reach the same set. It corresponds to Jepsen's majorities-ring.
func ringPattern(r *rand.Rand, _ [][]int, nodes []string) ([]link, string) {
	order := r.Perm(len(nodes))
	place := make([]int, len(nodes))
	for p, i := range order {
		place[i] = p
	}
	near := ringNeighbors(len(nodes))
	return linksWhere(len(nodes), func(from, to int) bool { return !near(place[from], place[to]) }), "ring of " + joinNames(nodes, order)
}

// ringNeighbors returns a predicate for whether two positions in a ring of n are connected. Each
// position reaches n/2 others, half on each side, which with itself is a majority. If n/2 is odd, the
// extra neighbor is the opposite position. If n is odd too, there is no opposite, and each side gets one
// more.
func ringNeighbors(n int) func(a, b int) bool {
	others := n / 2
	reach, opposite := others/2, others%2 == 1 && n%2 == 0
	if others%2 == 1 && n%2 == 1 {
		reach++
	}
	return func(a, b int) bool {
		apart := (a - b + n) % n
		apart = min(apart, n-apart)
		return apart <= reach || opposite && apart == n/2
	}
}

// starPattern cuts every link that does not touch the hub.
func starPattern(_ *rand.Rand, on [][]int, nodes []string) ([]link, string) {
	hub := on[0][0]
	return linksWhere(len(nodes), func(from, to int) bool { return from != hub && to != hub }), "hub " + nodes[hub]
}

// meshPattern cuts every link that is not listed.
func meshPattern(_ *rand.Rand, on [][]int, nodes []string) ([]link, string) {
	groups := make([]string, len(on))
	for i, g := range on {
		groups[i] = strings.ReplaceAll(joinNames(nodes, g), " ", "-")
	}
	return linksOutsideGroups(nil, on, len(nodes)), strings.Join(groups, ", ")
}

// chainPattern cuts the link between the two targets.
func chainPattern(_ *rand.Rand, on [][]int, nodes []string) ([]link, string) {
	return linksBetween(nil, on, len(nodes)), joinNames(nodes, on[0]) + " | " + joinNames(nodes, on[1])
}

// checkSingle checks that the fault's target is one node.
func checkSingle(f *fault, on [][]int) error {
	if len(on[0]) == 1 {
		return nil
	}
	return fmt.Errorf("%s is %s: want a single node, as in %s", f.on[0], humanize.Count(len(on[0]), "node"), f.kind.Example)
}

// checkMinNodes checks the size of the cluster.
func checkMinNodes(least int, why string) func(*fault, [][]int, int) error {
	return func(f *fault, _ [][]int, n int) error {
		if n >= least {
			return nil
		}
		return fmt.Errorf("%s needs %d nodes, %s: %s", f.kind.Name, least, why, clusterSize(n))
	}
}

func checkBridge(f *fault, on [][]int, n int) error {
	if err := checkMinNodes(3, "one on either side of the bridge")(f, on, n); err != nil {
		return err
	}
	return checkSingle(f, on)
}

// checkHub checks that the hub is one follower, in a large enough cluster.
func checkHub(f *fault, on [][]int, n int) error {
	if err := checkMinNodes(4, "because with fewer, the leader and one follower are a majority")(f, on, n); err != nil {
		return err
	}
	return checkFollower(f, on)
}

func checkChain(f *fault, on [][]int, n int) error {
	if err := checkMinNodes(3, "two that lose their link and one that connects them")(f, on, n); err != nil {
		return err
	}
	return checkFollower(f, on)
}

// checkFollower checks that the target is a single node other than the leader.
func checkFollower(f *fault, on [][]int) error {
	if err := checkSingle(f, on); err != nil {
		return err
	}
	if slices.Contains(on[1], on[0][0]) {
		return fmt.Errorf("%s is the leader: want a follower, as in %s", f.on[0], f.kind.Example)
	}
	return nil
}

// joinNames joins the names of the given nodes with spaces.
func joinNames(nodes []string, which []int) string {
	names := make([]string, len(which))
	for k, i := range which {
		names[k] = nodes[i]
	}
	return strings.Join(names, " ")
}
