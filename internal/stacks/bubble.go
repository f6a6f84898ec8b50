package stacks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// clockHolders returns the goroutines that keep their bubble's clock from advancing, because they are not durably blocked.
func clockHolders(all []Goroutine) []Goroutine {
	return slices.DeleteFunc(slices.Clone(all), func(g Goroutine) bool { return strings.Contains(g.State, "(durable)") })
}

// IsBlocked reports whether only something outside the bubble could make its clock advance.
func IsBlocked(all []Goroutine) bool {
	holders := clockHolders(all)
	return len(holders) > 0 && !slices.ContainsFunc(holders, runs)
}

// runs reports whether a goroutine can go on without help.
func runs(g Goroutine) bool {
	blocked := []string{"sync.", "semacquire", "IO wait", "chan ", "select"}
	return !slices.ContainsFunc(blocked, func(state string) bool { return strings.HasPrefix(g.State, state) })
}

// WaitsForIO reports whether it is blocked on a socket or a pipe.
func (g Goroutine) WaitsForIO() bool { return g.State == "IO wait" }

// cause says why a goroutine stops the clock, and what would avoid that.
func cause(g Goroutine) string {
	switch {
	case runs(g):
		return "A goroutine runs without ever waiting. Make its loop sleep or block."
	case g.WaitsForMutex():
		return "A goroutine waits for a mutex, whose holder sleeps, waits for the network or is deadlocked. " +
			"Release the mutex before waiting, or replace it with a channel."
	case g.WaitsForIO():
		return "A goroutine waits for a real socket or pipe, which no fault affects. Use only the listener and the dialer that the node was given."
	}
	return "A goroutine waits for a channel or a WaitGroup from outside the trial. Create it when the node starts."
}

// Explain says why a bubble makes no progress, with the remedies and the relevant stacks. Its length does not depend on
// the number of goroutines.
func Explain(all []Goroutine) string {
	var parts []string
	for _, g := range distinct(clockHolders(all)) {
		isShown := func(part string) bool { return strings.Contains(part, g.Text) }
		switch why := cause(g.Goroutine); {
		case !slices.Contains(parts, why) && g.WaitsForMutex():
			parts = append(parts, why, WithHolders(g.Goroutine, all))
		case !slices.Contains(parts, why):
			parts = append(parts, why, g.Text)
		case g.WaitsForMutex() && !slices.ContainsFunc(parts, isShown): // the first waiter may be only a victim
			parts = append(parts, "Another waiter:\n"+g.String())
		}
	}
	if !IsBlocked(all) { // a deadlock on channels leaves the clock running, and looks like any other wait
		parts = append(parts, "The trial does not end. A call into the system may never return. These are all distinct stacks:", Distinct(all))
	}
	return strings.Join(parts, "\n\n")
}

// Distinct returns each distinct stack once. The deepest come first, because idle workers have shallow stacks.
func Distinct(all []Goroutine) string {
	groups := distinct(all)
	slices.SortStableFunc(groups, func(a, b group) int { return cmp.Compare(b.depth, a.depth) })
	var texts []string
	for _, g := range groups {
		texts = append(texts, g.String())
	}
	return strings.Join(texts, "\n\n")
}

// Names lists goroutines in one line, each by the function that it runs and the call in which it waits.
func Names(all []Goroutine) string {
	var names []string
	for _, g := range distinct(all) {
		name := "a goroutine of the runtime"
		if calls := g.frames(); len(calls) > 0 {
			name = calls[len(calls)-1].String()
			if len(calls) > 1 {
				name += " in " + calls[0].String()
			}
		}
		if g.others > 0 {
			name = fmt.Sprintf("%d of %s", g.others+1, name)
		}
		names = append(names, name)
	}
	slices.Sort(names) // the order of a dump varies
	return strings.Join(names, "; ")
}

// A group is the first of the goroutines that have the same calls on their stacks.
type group struct {
	Goroutine
	depth, others int
}

func (g group) String() string {
	if g.others == 0 {
		return g.Text
	}
	return fmt.Sprintf("%s\n(and %d more with this stack)", g.Text, g.others)
}

func distinct(all []Goroutine) (groups []group) {
	positions := make(map[string]int)
	for _, g := range all {
		var sites []string
		for line := range strings.SplitSeq(g.Text, "\n") {
			if strings.HasPrefix(line, "\t") {
				sites = append(sites, before(line, " +0x"))
			}
		}
		key := strings.Join(sites, "")
		if i, seen := positions[key]; seen {
			groups[i].others++
			continue
		}
		positions[key] = len(groups)
		groups = append(groups, group{Goroutine: g, depth: len(sites)})
	}
	return groups
}
