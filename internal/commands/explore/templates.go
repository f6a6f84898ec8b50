package explore

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/results"
)

// A template generates the faults of one kind.
type template struct {
	name string
	// weight is how often a trial enables the kind. Studies of failures in production find that most need
	// only a crash or a partition, so those have more.
	weight int
	nodes  int                     // the smallest cluster that it applies to
	needs  results.DurabilityLevel // what it takes to survive it; empty if no process restarts
	role   role
	args   func(g *generator) string // the arguments of a fault that lasts g.length
}

// A role is a set of properties of a kind of fault.
type role uint16

const (
	process    role = 1 << iota // it stops nodes
	cut                         // its only effect is to cut links, which the trial records
	sustained                   // the system keeps working, so it may last for a whole trial
	persistent                  // a liveness trial may leave it in place
	clock                       // it changes a clock
	membership                  // it changes which nodes make a majority
	disk                        // a node may exit because of it
	fsync                       // it only delays fsync
	modifier                    // it is not injected by itself
)

const (
	readsOnly = "reads-only"
	failpoint = "at"
)

func templateOf(name string) *template {
	if i := slices.IndexFunc(templates, func(t template) bool { return t.name == name }); i >= 0 {
		return &templates[i]
	}
	return nil
}

const crash, powerLoss = results.DurableOnCrash, results.DurableOnPowerLoss

// templates lists the kinds that a search can inject. Times are drawn on a logarithmic scale around the
// system's timeout, because a mild fault can be worse than a severe one.
var templates = []template{
	{"kill", 6, 1, powerLoss, process | persistent, (*generator).some},
	{"crash", 4, 1, crash, process | persistent, (*generator).some},
	{"host-down", 2, 1, crash, process | persistent, (*generator).some},
	{"stop", 1, 1, crash, process, (*generator).some},
	{"restart", 2, 1, powerLoss, process, (*generator).some},
	{"crash-loop", 4, 1, powerLoss, process | sustained, func(g *generator) string { return join(g.some(), g.period()) }},
	{"pause", 4, 1, "", persistent, (*generator).some},

	{"isolate", 6, 2, "", cut | persistent, (*generator).one},
	{"partition", 4, 2, "", cut | persistent, func(g *generator) string {
		return g.pick(g.minority()+" | rest", "leader | rest", "leader | follower", g.pair(" | "))
	}},
	{"one-way", 3, 2, "", cut | persistent, (*generator).arrow},
	{"links", 1, 3, "", cut | persistent, (*generator).mesh},
	{"bridge", 1, 3, "", cut | persistent, (*generator).one},
	{"ring", 1, 4, "", cut | persistent, func(*generator) string { return "" }},
	{"quorum-loss", 1, 4, "", cut | persistent, (*generator).follower},
	{"constrained", 1, 4, "", cut | persistent, func(g *generator) string { return join("follower", min(g.length/2, g.around(0.1, 2))) }},
	{"chained", 1, 3, "", cut | persistent, (*generator).follower},

	{"delay", 6, 2, "", sustained, func(g *generator) string {
		d := g.pickTime(g.around(0.01, 0.2), g.around(0.2, 1.5))
		return fmt.Sprintf("%s, %v ± %v", g.links(), d, max(time.Millisecond, round(time.Duration(g.Float64()*float64(d)))))
	}},
	{"loss", 2, 2, "", sustained, func(g *generator) string { return join(g.links(), g.percent()) }},
	{"append-loss", 2, 2, "", 0, (*generator).one},
	{"duplicate", 1, 2, "", sustained, func(g *generator) string { return join(g.links(), g.percent()) }},
	{"reorder", 2, 2, "", sustained, func(g *generator) string { return join(g.links(), g.percent(), g.around(0.01, 3)) }},
	{"rate", 1, 2, "", sustained, func(g *generator) string { return fmt.Sprintf("%s, %dkB/s", g.links(), g.between(1, 500)) }},
	{"flaky", 2, 2, "", sustained, func(g *generator) string {
		d := g.period()
		return fmt.Sprintf("%s, %v ± %v", g.links(), d, max(time.Millisecond, round(d/2)))
	}},
	{"swizzle", 1, 2, "", sustained, func(g *generator) string { return join("all", g.period()) }},
	{"reset", 1, 2, "", 0, func(g *generator) string { return join(g.links(), g.period()) }},

	{"slow-sync", 4, 1, "", fsync | sustained, func(g *generator) string { return join(g.pick("all", g.some()), g.around(0.004, 0.5)) }},
	{"stall", 2, 1, "", fsync | persistent, (*generator).some},
	{"io-error", 1, 1, powerLoss, disk, (*generator).one},
	{"disk-full", 1, 1, crash, disk, (*generator).one},
	{"torn-write", 2, 1, powerLoss, disk, (*generator).some},
	{"corrupt", 4, 1, results.DurableOnCorruption, disk, func(g *generator) string { return join(g.node(), g.pick("bitflip", "truncate")) }},

	{"skew", 1, 1, "", clock | sustained, func(g *generator) string { return join(g.one(), g.pick("", "-")+g.around(0.1, 10).String()) }},
	{"strobe", 1, 1, "", clock, func(g *generator) string { return join(g.one(), g.around(0.1, 10), g.period()) }},
	{"drift", 1, 1, "", clock | sustained, func(g *generator) string { return join(g.one(), g.pick("-80%", "-30%", "+50%", "+400%")) }},

	{"transfer-leader", 1, 2, "", 0, (*generator).follower},
	{"remove", 1, 3, "", membership, (*generator).one},
	{"replace", 1, 3, "", membership, (*generator).one},
	{"add", 1, 1, "", membership, func(*generator) string { return "1" }},

	{readsOnly, 0, 2, "", modifier, nil},
	{failpoint, 0, 1, "", modifier, nil},
}

func join(args ...any) string {
	texts := make([]string, len(args))
	for i, a := range args {
		texts[i] = fmt.Sprint(a)
	}
	return strings.Join(texts, ", ")
}

// The functions below return targets. They name nodes or the leader wherever they can, because the choice
// for a target such as any depends on the position of its step, which shrinking changes.

func (g *generator) node() string { return fmt.Sprintf("n%d", 1+g.IntN(g.nodes)) }

func (*generator) follower() string { return "follower" }

func (g *generator) one() string {
	if g.target != "" {
		return g.target
	}
	return g.pick("leader", "leader", "follower", g.node(), g.node())
}

// some is one node in most cases, and otherwise several or all.
func (g *generator) some() string {
	if g.target != "" || g.nodes == 1 {
		return g.one()
	}
	if g.spare {
		return g.pick(g.one(), g.minority())
	}
	return g.pick(g.one(), g.one(), g.one(), g.list(2+g.IntN(g.nodes-1)), "all")
}

func (g *generator) minority() string { return g.list(max(1, (g.nodes-1)/2)) }

func (g *generator) list(n int) string {
	var names []string
	for _, i := range slices.Sorted(slices.Values(g.Perm(g.nodes)[:n])) {
		names = append(names, fmt.Sprintf("n%d", i+1))
	}
	if n == 1 {
		return names[0]
	}
	return "{" + strings.Join(names, ", ") + "}"
}

func (g *generator) pair(between string) string {
	order := g.Perm(g.nodes)
	return fmt.Sprintf("n%d%sn%d", order[0]+1, between, order[1]+1)
}

func (g *generator) arrow() string {
	return g.pick(g.one()+" -> rest", "rest -> "+g.one(), "leader -> rest", "rest -> leader", "leader -> follower", "follower -> leader", g.pair(" -> "))
}

func (g *generator) links() string { return g.pick("all", "all", g.one(), g.arrow()) }

// mesh keeps each link with a probability of one half.
func (g *generator) mesh() string {
	var kept []string
	for a := 1; a <= g.nodes; a++ {
		for b := a + 1; b <= g.nodes; b++ {
			if g.chance(0.5) {
				kept = append(kept, fmt.Sprintf("n%d-n%d", a, b))
			}
		}
	}
	return strings.Join(kept, ", ")
}

func (g *generator) percent() string { return fmt.Sprintf("%d%%", g.between(2, 70)) }

// period returns the time between the phases of a fault, of which several fit into its length.
func (g *generator) period() time.Duration { return round(min(g.length/3, g.around(0.05, 2))) }
