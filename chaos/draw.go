package chaos

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// A Draw makes the random choices for the faults of one trial of a search. Times are drawn on a logarithmic
// scale around the system's timeout, because a mild fault can be worse than a severe one.
type Draw struct {
	*rand.Rand
	Nodes  int
	Shards []string      // the names of the shards, if they are groups of nodes
	Unit   time.Duration // the system's timeout

	// These constrain the fault that is being drawn.
	Length time.Duration
	Target string // the only node that it may target, if any
	Spare  bool   // it must leave a majority alone
}

// Chance returns true with probability p.
func (r *Draw) Chance(p float64) bool { return r.Float64() < p }

// Pick returns one of the texts.
func (r *Draw) Pick(texts ...string) string { return texts[r.IntN(len(texts))] }

// PickTime returns one of the times.
func (r *Draw) PickTime(times ...time.Duration) time.Duration { return times[r.IntN(len(times))] }

func (r *Draw) logUniform(least, most float64) float64 {
	return least * math.Pow(most/least, r.Float64())
}

// Between draws a number on a logarithmic scale.
func (r *Draw) Between(least, most int) int {
	return int(r.logUniform(float64(least), float64(most+1)))
}

// Around draws a multiple of the system's timeout on a logarithmic scale.
func (r *Draw) Around(least, most float64) time.Duration {
	return RoundDuration(time.Duration(r.logUniform(least, most) * float64(r.Unit)))
}

// RoundDuration returns a whole number of milliseconds with two significant digits.
func RoundDuration(d time.Duration) time.Duration {
	unit := time.Millisecond
	for d >= 100*unit {
		unit *= 10
	}
	return max(time.Millisecond, d.Round(unit))
}

// joinArgs separates the arguments of a fault with commas.
func joinArgs(args ...any) string {
	texts := make([]string, len(args))
	for i, a := range args {
		texts[i] = fmt.Sprint(a)
	}
	return strings.Join(texts, ", ")
}

// The functions below return targets. They name nodes or the leader wherever they can, because the choice
// for a target such as any depends on the position of its step, which shrinking changes.

// Node is a node by its number.
func (r *Draw) Node() string { return fmt.Sprintf("n%d", 1+r.IntN(r.Nodes)) }

// Follower is the target follower.
func (r *Draw) Follower() string { return r.ofShard("follower") }

// ofShard adds a random shard to a target, if there are shards.
func (r *Draw) ofShard(target string) string {
	if len(r.Shards) == 0 {
		return target
	}
	return target + "(" + r.Pick(r.Shards...) + ")"
}

// TwoShards is a source and a destination, or "" if there are no two shards.
func (r *Draw) TwoShards() string {
	if len(r.Shards) < 2 {
		return ""
	}
	order := r.Perm(len(r.Shards))
	return joinArgs(r.Shards[order[0]], r.Shards[order[1]])
}

// One is a single node.
func (r *Draw) One() string {
	if r.Target != "" {
		return r.Target
	}
	return r.Pick(r.ofShard("leader"), r.ofShard("leader"), r.Follower(), r.Node(), r.Node())
}

// Some is one node in most cases, and otherwise several or all.
func (r *Draw) Some() string {
	if r.Target != "" || r.Nodes == 1 {
		return r.One()
	}
	if len(r.Shards) > 0 && !r.Spare && r.Chance(0.1) {
		return r.ofShard("shard")
	}
	if r.Spare {
		return r.Pick(r.One(), r.Minority())
	}
	return r.Pick(r.One(), r.One(), r.One(), r.list(2+r.IntN(r.Nodes-1)), "all")
}

// Minority is the largest list of nodes that leaves a majority, and at least one node.
func (r *Draw) Minority() string { return r.list(max(1, (r.Nodes-1)/2)) }

func (r *Draw) list(n int) string {
	var names []string
	for _, i := range slices.Sorted(slices.Values(r.Perm(r.Nodes)[:n])) {
		names = append(names, fmt.Sprintf("n%d", i+1))
	}
	if n == 1 {
		return names[0]
	}
	return "{" + strings.Join(names, ", ") + "}"
}

// Pair is two different nodes with a separator between them.
func (r *Draw) Pair(between string) string {
	order := r.Perm(r.Nodes)
	return fmt.Sprintf("n%d%sn%d", order[0]+1, between, order[1]+1)
}

// Arrow is a source and a destination.
func (r *Draw) Arrow() string {
	return r.Pick(r.One()+" -> rest", "rest -> "+r.One(), "leader -> rest", "rest -> leader", "leader -> follower", "follower -> leader", r.Pair(" -> "))
}

// Links is the target of a fault that degrades links.
func (r *Draw) Links() string { return r.Pick("all", "all", r.One(), r.Arrow()) }

// Mesh keeps each link with a probability of one half.
func (r *Draw) Mesh() string {
	var kept []string
	for a := 1; a <= r.Nodes; a++ {
		for b := a + 1; b <= r.Nodes; b++ {
			if r.Chance(0.5) {
				kept = append(kept, fmt.Sprintf("n%d-n%d", a, b))
			}
		}
	}
	return strings.Join(kept, ", ")
}

// Percent is a probability.
func (r *Draw) Percent() string { return fmt.Sprintf("%d%%", r.Between(2, 70)) }

// Period returns the time between the phases of a fault, of which several fit into its length.
func (r *Draw) Period() time.Duration { return RoundDuration(min(r.Length/3, r.Around(0.05, 2))) }
