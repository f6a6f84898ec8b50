package project

import (
	"fmt"
	"slices"
	"strings"

	"nines/analysis/stats"
	"nines/bench"
	"nines/results/measure/faultexpr"
	"nines/results/measure/shard"
)

// Range is an uncertain rate, in faults per year.
type Range struct{ Low, Mid, High float64 }

// Seen returns the rate for a number of faults observed in some years, with its exact confidence
// interval. See [stats.Rate].
func Seen(faults int, years float64) Range {
	i := stats.Rate(faults, years, Level)
	return Range{Low: i.Lo, Mid: float64(faults) / years, High: i.Hi}
}

func (r Range) times(x float64) Range { return Range{r.Low * x, r.Mid * x, r.High * x} }

func (r Range) at(s Scenario) float64 { return [...]float64{r.Low, r.Mid, r.High}[s] }

// String formats the rate, with its range if it has one.
func (r Range) String() string {
	if r.Low == r.High {
		return Digits(r.Mid)
	}
	return fmt.Sprintf("%s (%s–%s)", Digits(r.Mid), Digits(r.Low), Digits(r.High))
}

// Scenario selects the low, mid or high value of all rates at once.
type Scenario int

// The possible values of [Scenario].
const (
	Low Scenario = iota
	Mid
	High
)

// String returns "low", "mid" or "high".
func (s Scenario) String() string { return [...]string{"low", "mid", "high"}[s] }

// A Table holds the rates of all faults.
type Table struct {
	Name    string // the file that the table was read from
	Entries []Entry
}

// An Entry is one cause of faults.
type Entry struct {
	Name    string
	Rate    Range
	PerNode bool // Rate is per node rather than per cluster
	// Faults are patterns for the injected faults that measure this cause; * matches any text. If Leader
	// and Follower are given instead, the entry becomes two classes, one per role.
	Faults, Leader, Follower []string
	Repair                   Repair // nil if unknown
	// NodeDown means that the fault removes the node from the quorum until it is repaired.
	NodeDown bool
	// Planned marks scheduled maintenance, such as an upgrade.
	Planned bool
	// Source is where the rate comes from, and Assumption is what is assumed beyond it.
	Source, Assumption string
}

// A Class is the faults of one cause in a cluster of known size.
type Class struct {
	Name               string
	Rate               Range // for the whole cluster
	How                string
	Faults             []string
	Repair             Repair
	Planned            bool
	Source, Assumption string

	nodeDown bool // as in [Entry]
	ofLeader bool // its faults hit a leader
}

// Classes returns the table's classes for a cluster of n nodes.
//
// A crash rate of λ per node gives nλ crashes per year in the cluster. Crashes are assumed to be
// independent of role, so λ of them hit the leader and (n-1)λ a follower.
func (t Table) Classes(n int) ([]Class, error) { return t.classes(n, nil) }

// classes is like Classes for a cluster that may be sharded.
func (t Table) classes(n int, layout *shard.Layout) ([]Class, error) {
	if layout == nil {
		layout = &shard.Layout{Sizes: []int{n}}
	}
	var out []Class
	for _, e := range t.Entries {
		roles := len(e.Leader)+len(e.Follower) > 0
		if (e.PerNode || roles) && n < 1 {
			what := "per node"
			if !e.PerNode {
				what = "split between leader and followers"
			}
			return nil, fmt.Errorf("%s: the rate of %q is %s, but the number of nodes is unknown: pass --nodes", t.Name, e.Name, what)
		}
		c := Class{Name: e.Name, Rate: e.Rate, Faults: e.Faults, Repair: e.Repair, Planned: e.Planned, Source: e.Source, Assumption: e.Assumption}
		c.nodeDown = e.NodeDown
		nodes := float64(n)
		switch {
		case !roles && !e.PerNode:
			c.How = "per cluster"
			out = append(out, c)
		case !roles:
			c.Rate, c.How = e.Rate.times(nodes), fmt.Sprintf("%s per node × %d", Digits(e.Rate.Mid), n)
			out = append(out, c)
		default:
			out = append(out, split(e, c, nodes, layout)...)
		}
	}
	return out, nil
}

// split divides the faults of an entry among the leaders of the shards, their followers, and each node in no shard.
func split(e Entry, c Class, n float64, layout *shard.Layout) []Class {
	all := e.Rate
	if e.PerNode {
		all = e.Rate.times(n)
	}
	part := func(role string, faults []string, nodes float64) Class {
		own := c
		own.Name = c.Name + ": " + role
		own.Faults = faults
		own.Rate = all.times(nodes / n)
		own.How = fmt.Sprintf("%s in the cluster × %s/%s", Digits(all.Mid), Digits(nodes), Digits(n))
		return own
	}
	leaders := float64(len(layout.Sizes))
	out := []Class{part("leader", e.Leader, leaders)}
	out[0].ofLeader = true
	if leaders == 1 {
		out[0].How += " chance that it is the leader"
	} else {
		out[0].How += " chance that it leads a shard"
	}
	followers := n - leaders
	for _, node := range layout.Others {
		if faults := aimedAt(node, e.Follower); faults != nil {
			out = append(out, part(node, faults, 1))
			followers--
		}
	}
	if followers > 0 {
		out = append(out, part("follower", e.Follower, followers))
	}
	return out
}

// aimedAt returns the faults that have the target follower, with a node in its place.
func aimedAt(node string, faults []string) (out []string) {
	for _, fault := range faults {
		if aimed := faultexpr.Retarget(fault, map[string]string{"follower": node}); aimed != fault {
			out = append(out, aimed)
		}
	}
	return out
}

// Matches reports whether episodes of the fault measure this class.
func (c Class) Matches(fault string) bool {
	return slices.ContainsFunc(c.Faults, func(pattern string) bool { return matchesFault(pattern, fault) })
}

// matchesFault is like matches, but a * does not stand for the holder of a lock. That is no node, so the rates of
// nodes do not apply to it.
func matchesFault(pattern, fault string) bool {
	return matches(pattern, fault) && (faultexpr.HasRole(pattern, bench.HolderTarget) || !faultexpr.HasRole(fault, bench.HolderTarget))
}

// matches reports whether text matches pattern, in which * matches any text. Matching each literal part
// as early as possible is optimal, because it leaves the most for the rest.
func matches(pattern, text string) bool {
	parts := strings.Split(pattern, "*")
	first, last := parts[0], parts[len(parts)-1]
	if len(parts) == 1 {
		return pattern == text
	}
	if len(text) < len(first)+len(last) || !strings.HasPrefix(text, first) || !strings.HasSuffix(text, last) {
		return false
	}
	text = text[len(first) : len(text)-len(last)]
	for _, part := range parts[1 : len(parts)-1] {
		at := strings.Index(text, part)
		if at < 0 {
			return false
		}
		text = text[at+len(part):]
	}
	return true
}
