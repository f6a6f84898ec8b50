package project

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"nines/internal/humanize"
	"nines/results/measure/quorum"
)

// Overlap models the downtime caused by independent failures that take down a majority of the nodes at
// once.
//
// Each of n nodes is up for an exponential time with mean 1/λ, and then down for a repair of any
// distribution with mean m. In the long run it is down with probability u = λm/(1+λm) (an alternating
// renewal process: Barlow and Proschan, Statistical Theory of Reliability, 1975, §7.2). The quorum is
// lost while at least K = ⌈n/2⌉ nodes are down, so
//
//	fraction of time = Σ_{k≥K} C(n,k) u^k (1-u)^(n-k)
//	losses per year  = n·w·C(n-1,K-1) u^(K-1) (1-u)^(n-K),  w = λ/(1+λm)
//
// because a node fails w times per year, which loses the quorum if exactly K-1 others are down. The mean
// length of a loss is their quotient, about m/K. Its second moment assumes an exponential length, which
// is exact if repairs are exponential and no further node fails meanwhile.
//
// Correlated failures (a rack, a bad release) make this a lower bound. Ford et al. (OSDI 2010) found
// that a large part of node failures comes in bursts. It counts only single nodes of one shard, and so
// omits routers and the majority of primaries that a Redis Cluster needs.
type Overlap struct {
	Share  float64 // fraction of time without a quorum
	Losses float64 // quorum losses per year
}

// overlapOf generalizes [Overlap] to any quorum, for the failures per node per year and the mean repair time in seconds.
// The service is also down while it has no leader and too few voters to elect one.
func overlapOf(q quorum.Sizes, rate, mean float64) Overlap {
	n := q.Voters
	var o Overlap
	load := rate * mean / Year
	u := load / (1 + load)
	down := make([]float64, n+1) // the probability that exactly k voters are down
	for k := range down {
		down[k] = binomial(n, k) * math.Pow(u, float64(k)) * math.Pow(1-u, float64(n-k))
	}
	for k, unled := range leaderless(down, q.Elect, load) {
		up := n - k
		if up < q.Serve {
			o.Share += down[k]
			continue
		}
		o.Share += unled
		switch {
		case up == q.Serve: // any further failure loses the quorum
			o.Losses += (down[k] - unled) * rate * float64(up)
		case up <= q.Elect: // only the leader's does
			o.Losses += (down[k] - unled) * rate
		}
	}
	return o
}

// leaderless returns the probability x[k] that k voters are down and there is no leader. That depends on the order
// of the failures, so it assumes exponential repairs. With ρ = load, the balance of each state in which fewer than
// elect voters are up is
//
//	x[k]·((n-k)ρ + k) = down[k-1]·ρ + x[k-1]·(n-k)ρ + x[k+1]·(k+1)
//
// These equations are tridiagonal, and are solved by elimination.
func leaderless(down []float64, elect int, load float64) []float64 {
	n := len(down) - 1
	x := make([]float64, n+1)
	ofNext := make([]float64, n+1) // the factor of x[k+1] in x[k]
	for k := max(1, n-elect+1); k <= n; k++ {
		failing := float64(n-k) * load
		pivot := failing*(1-ofNext[k-1]) + float64(k)
		x[k] = (down[k-1]*load + x[k-1]*failing) / pivot
		ofNext[k] = float64(k+1) / pivot
	}
	for k := n - 1; k >= 0; k-- {
		x[k] += ofNext[k] * x[k+1]
	}
	return x
}

func binomial(n, k int) float64 {
	c := 1.0
	for i := 1; i <= k; i++ {
		c *= float64(n-k+i) / float64(i)
	}
	return c
}

// quorumGroups returns the quorum of the cluster or of each shard, relaxed until it survives one crash, because the
// classes of single crashes count those losses. A stricter rule thus never has fewer overlapping crashes.
func (s *System) quorumGroups() (groups []quorum.Sizes) {
	if s.unreplicated {
		return nil
	}
	rule, sizes := s.rule()
	for _, nodes := range sizes {
		q := rule.For(nodes)
		q.Elect = min(q.Elect, q.Voters-1)
		q.Serve = min(q.Serve, q.Voters-1)
		if q.Serve > 0 {
			groups = append(groups, q)
		}
	}
	return groups
}

// describeLosses says how many nodes must be down for a group to lose its quorum.
func describeLosses(groups []quorum.Sizes) string {
	var fatal []string
	for _, q := range slices.Compact(slices.Clone(groups)) {
		if q.Elect > q.Serve {
			fatal = append(fatal, fmt.Sprintf("the leader and %d more", q.Voters-q.Elect))
		}
		fatal = append(fatal, fmt.Sprintf("%d of %d", q.Voters-q.Serve+1, q.Voters))
	}
	return humanize.Either(fatal) + " nodes down at once"
}

// overlap returns the class of simultaneous crashes, if the system has one.
func (s *System) overlap(t Table) (term, bool) {
	groups := s.quorumGroups()
	rate, mean := t.nodeDownRate(s.Nodes, Mid)
	if len(groups) == 0 || rate == 0 || mean == 0 {
		return term{}, false
	}
	c := Class{
		Name: "overlapping crashes", Source: "computed: docs/projection.md, Overlapping crashes",
		Assumption: "nodes fail independently; correlated failures would cause more downtime",
		How: fmt.Sprintf("%s crashes per node per year, with a mean repair time of %s; %s",
			Digits(rate), Duration(mean), describeLosses(groups)),
	}
	if len(groups) > 1 {
		c.How += fmt.Sprintf(", in any of %d shards", len(groups))
	}
	out := term{class: c, note: "computed from rates and repair times, not measured"}
	for i := range out.byScenario {
		rate, mean := t.nodeDownRate(s.Nodes, Scenario(i))
		out.byScenario[i] = quorumLosses(groups, rate, mean)
	}
	out.class.Rate = Range{out.byScenario[Low].rate, out.byScenario[Mid].rate, out.byScenario[High].rate}
	out.best = out.byScenario[Mid]
	out.worst = out.best
	out.ceiling = out.best
	return out, true
}

// quorumLosses models the losses of any group's quorum, given the failure rate of a node and its mean repair time.
func quorumLosses(groups []quorum.Sizes, rate, mean float64) costModel {
	var losses, sum float64
	for _, g := range groups {
		o := overlapOf(g, rate, mean)
		losses += o.Losses
		// The losses of one group cannot overlap each other, so undo the correction that distinct applies later.
		sum -= Year * math.Log1p(-min(o.Share, 1-1e-12))
	}
	if losses == 0 {
		return costModel{}
	}
	d := sum / losses
	return costModel{rate: losses, mean: d, square: 2 * d * d, pOutage: 1, draw: func(r *rand.Rand) float64 { return r.ExpFloat64() * d }}
}

// nodeDownRate returns the total per-node rate and the mean repair time of the entries that take a node
// down, or zeros if there are none.
func (t Table) nodeDownRate(n int, s Scenario) (rate, mean float64) {
	for _, e := range t.Entries {
		if !e.NodeDown || e.Repair == nil {
			continue
		}
		r := e.Rate.at(s)
		if !e.PerNode {
			r /= float64(n)
		}
		rate += r
		mean += r * e.Repair.Mean()
	}
	if rate > 0 {
		mean /= rate
	}
	return rate, mean
}
