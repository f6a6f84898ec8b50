package project

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"nines/internal/base/humanize"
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
// that a large part of node failures comes in bursts.
type Overlap struct {
	Rate float64 // failures per node per year
	Mean float64 // mean repair time in seconds
	N    int

	Share  float64 // fraction of time without a quorum
	Losses float64 // quorum losses per year
}

// NewOverlap computes the overlap for n nodes.
func NewOverlap(n int, rate, mean float64) Overlap { return majorityOf(n).overlap(rate, mean) }

// A quorumGroup is some nodes that are unavailable while at least fatal of them are down.
type quorumGroup struct{ nodes, fatal int }

func majorityOf(nodes int) quorumGroup { return quorumGroup{nodes, (nodes + 1) / 2} }

func (g quorumGroup) overlap(rate, mean float64) Overlap {
	n, k := g.nodes, g.fatal
	o := Overlap{Rate: rate, Mean: mean, N: n}
	load := rate * mean / Year
	u := load / (1 + load)
	for j := k; j <= n; j++ {
		o.Share += binomial(n, j) * math.Pow(u, float64(j)) * math.Pow(1-u, float64(n-j))
	}
	o.Losses = float64(n) * rate / (1 + load) * binomial(n-1, k-1) * math.Pow(u, float64(k-1)) * math.Pow(1-u, float64(n-k))
	return o
}

// Outage returns the mean length of a quorum loss in seconds, or 0 if there are none.
func (o Overlap) Outage() float64 {
	if o.Losses == 0 {
		return 0
	}
	return o.Share * Year / o.Losses
}

func binomial(n, k int) float64 {
	c := 1.0
	for i := 1; i <= k; i++ {
		c *= float64(n-k+i) / float64(i)
	}
	return c
}

// quorumGroups returns the cluster or its shards. It omits those that one crash takes down, because that is measured
// directly.
func (s *System) quorumGroups() (groups []quorumGroup) {
	switch {
	case s.layout != nil:
		for _, size := range s.layout.Sizes {
			g := majorityOf(size)
			if s.layout.PrimaryAlone {
				g.fatal = size
			}
			groups = append(groups, g)
		}
	case s.Quorum:
		groups = append(groups, majorityOf(s.Nodes))
	}
	return slices.DeleteFunc(groups, func(g quorumGroup) bool { return g.fatal < 2 })
}

// overlap returns the class of simultaneous crashes, if the system has one.
func (s *System) overlap(t Table) (term, bool) {
	groups := s.quorumGroups()
	rate, mean := t.nodeDownRate(s.Nodes, Mid)
	if len(groups) == 0 || rate == 0 || mean == 0 {
		return term{}, false
	}
	var fatal []string
	for _, g := range slices.Compact(slices.Clone(groups)) {
		fatal = append(fatal, fmt.Sprintf("%d of %d", g.fatal, g.nodes))
	}
	c := Class{
		Name: "overlapping crashes", Source: "computed: docs/projection.md, Overlapping crashes",
		Assumption: "nodes fail independently; correlated failures would cause more downtime",
		How: fmt.Sprintf("%s crashes per node per year, with a mean repair time of %s; %s nodes down at once",
			Digits(rate), Duration(mean), humanize.Either(fatal)),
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
func quorumLosses(groups []quorumGroup, rate, mean float64) costModel {
	var losses, sum float64
	for _, g := range groups {
		o := g.overlap(rate, mean)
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
