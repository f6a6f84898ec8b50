package faultexpr

import (
	"cmp"
	"slices"
	"strings"
)

// Unannotated returns a fault without the annotations that + joins to it.
func Unannotated(e Expr) Expr {
	return rewrite(e, func(part Expr) Expr {
		terms, ok := part.(Together)
		if !ok {
			return part
		}
		others := slices.DeleteFunc(slices.Clone(terms), is[Annotation])
		switch len(others) {
		case 0:
			return part
		case 1:
			return others[0]
		}
		return others
	})
}

func is[T Expr](e Expr) bool {
	_, ok := e.(T)
	return ok
}

// Simultaneous returns the calls of an expression, or nil if it is more than calls joined by +.
func Simultaneous(e Expr) (calls []Call) {
	for _, term := range Terms(e) {
		c, ok := term.(Call)
		if !ok {
			return nil
		}
		calls = append(calls, c)
	}
	return calls
}

// Retarget replaces the targets of a fault, or of a pattern for faults, that are keys of to. The key follower
// also stands for follower(s1), and so on. A sequence, a choice or a fault at a failpoint is returned as it is.
func Retarget(fault string, to map[string]string) string {
	e := Parse(fault)
	changed := false
	for _, c := range Simultaneous(Unannotated(e)) {
		for i, t := range c.Targets { // e shares this list
			c.Targets[i] = Target(cmp.Or(to[string(t)], to[t.Role()], string(t)))
			changed = changed || c.Targets[i] != t
		}
	}
	if !changed {
		return fault
	}
	return e.String()
}

// ReplaceFirst replaces the first occurrence of a target in a fault.
func ReplaceFirst(fault string, old, with Target) string {
	e := Parse(fault)
	for _, c := range Calls(e) {
		if i := slices.Index(c.Targets, old); i >= 0 {
			c.Targets[i] = with // e shares this list
			return e.String()
		}
	}
	return fault
}

// Normalize returns the same text for faults that differ only in the order of their calls, sides or listed nodes,
// or in whether one call or several disable the same nodes. The calls are in the order of their kinds in like.
func Normalize(fault, like string) string {
	var calls []Call
	for _, c := range Simultaneous(Parse(fault)) {
		calls = append(calls, byNode(withSortedTargets(c))...)
	}
	model := Calls(Parse(like))
	place := func(c Call) int { return slices.IndexFunc(model, func(m Call) bool { return m.Kind == c.Kind }) }
	slices.SortFunc(calls, func(a, b Call) int {
		return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(a.String(), b.String()))
	})
	return cmp.Or(join(calls, " + "), fault)
}

func withSortedTargets(c Call) Call {
	c.Targets = slices.Clone(c.Targets)
	for i, t := range c.Targets {
		members := slices.Sorted(slices.Values(t.Members()))
		c.Targets[i] = Target(strings.Join(members, ", "))
		if len(members) != 1 {
			c.Targets[i] = "{" + c.Targets[i] + "}"
		}
	}
	if c.Between != Arrow {
		slices.Sort(c.Targets)
	}
	return c
}

// byNode divides a call that disables a list of nodes into one call for each.
func byNode(c Call) (calls []Call) {
	if len(c.Targets) != 1 || !c.Class().Disables {
		return []Call{c}
	}
	for _, node := range c.Targets[0].Members() {
		calls = append(calls, Call{Kind: c.Kind, Targets: []Target{Target(node)}, Args: c.Args})
	}
	return calls
}

// SameKinds reports whether two faults are simultaneous calls of the same kinds in the same order.
func SameKinds(a, b string) bool {
	return slices.EqualFunc(Simultaneous(Parse(a)), Simultaneous(Parse(b)), func(x, y Call) bool { return x.Kind == y.Kind })
}
