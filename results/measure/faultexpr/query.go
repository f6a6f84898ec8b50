package faultexpr

import (
	"iter"
	"slices"
	"strings"

	"nines/bench"
)

// All yields an expression and everything that it is composed of, in the order of the text.
func All(e Expr) iter.Seq[Expr] {
	return func(yield func(Expr) bool) { visit(e, yield) }
}

func visit(e Expr, yield func(Expr) bool) bool {
	if !yield(e) {
		return false
	}
	for _, operand := range e.operands() {
		if !visit(operand, yield) {
			return false
		}
	}
	return true
}

// Calls returns the calls of an expression, in the order of the text. They include every alternative of a choice.
func Calls(e Expr) (calls []Call) {
	for part := range All(e) {
		if c, ok := part.(Call); ok {
			calls = append(calls, c)
		}
	}
	return calls
}

// Terms returns the faults that + joins, and any other expression by itself.
func Terms(e Expr) []Expr {
	if t, ok := e.(Together); ok {
		return t
	}
	return []Expr{e}
}

// HasKind reports whether a fault has a call of one of the kinds.
func HasKind(fault string, kinds ...string) bool {
	return slices.ContainsFunc(Calls(Parse(fault)), func(c Call) bool { return slices.Contains(kinds, c.InjectedKind()) })
}

// HasClass reports whether the class of any call of a fault passes a test.
func HasClass(fault string, test func(bench.FaultClass) bool) bool {
	return slices.ContainsFunc(Calls(Parse(fault)), func(c Call) bool { return test(c.Class()) })
}

// HasRole reports whether a target of a fault has one of the roles: see [Target.Role].
func HasRole(fault string, roles ...string) bool {
	hasRole := func(t Target) bool { return slices.Contains(roles, strings.TrimRight(t.Role(), "*")) } // a pattern may end in *
	return slices.ContainsFunc(Calls(Parse(fault)), func(c Call) bool { return slices.ContainsFunc(c.Targets, hasRole) })
}

// SelectsByName reports whether a fault selects a node or a shard by its name.
func SelectsByName(fault string) bool {
	return slices.ContainsFunc(Calls(Parse(fault)), func(c Call) bool {
		isCommand := len(c.Args) > 0 && isQuoted(c.Args[0])
		return !isCommand && nameSyntax.MatchString(c.String())
	})
}

func isQuoted(arg string) bool { return arg != "" && arg[0] == '"' }

// IsAnnotation reports whether a fault only annotates the report.
func IsAnnotation(fault string) bool {
	e := Parse(fault)
	return !is[Opaque](e) && len(Calls(e)) == 0
}

// Resolve replaces the choices of a fault by what the injection picked, as bench.Interval.Picked lists it. A choice
// that the injection did not reach stays.
func Resolve(fault, picked string) Expr {
	e := Parse(fault)
	if picked == "" {
		return e
	}
	chosen := Parse(picked)
	picks := []Expr{chosen}
	if several, ok := chosen.(Sequence); ok {
		picks = several.operands()
	}
	return rewrite(e, func(part Expr) Expr {
		if _, ok := part.(Choice); ok && len(picks) > 0 {
			part, picks = picks[0], picks[1:]
		}
		return part
	})
}

// rewrite returns a copy of an expression in which change has replaced each part, from the innermost outwards.
func rewrite(e Expr, change func(Expr) Expr) Expr {
	switch e := e.(type) {
	case At:
		e.Fault = rewrite(e.Fault, change)
		return change(e)
	case Together:
		return change(Together(rewriteEach(e, change)))
	case Choice:
		e.Alternatives = rewriteEach(e.Alternatives, change)
		return change(e)
	case Sequence:
		e = slices.Clone(e)
		for i := range e {
			e[i].Fault = rewrite(e[i].Fault, change)
		}
		return change(e)
	}
	return change(e)
}

func rewriteEach(list []Expr, change func(Expr) Expr) []Expr {
	changed := make([]Expr, len(list))
	for i, e := range list {
		changed[i] = rewrite(e, change)
	}
	return changed
}

// Has reports whether an expression is a T, or is composed of one.
func Has[T Expr](e Expr) bool {
	for part := range All(e) {
		if is[T](part) {
			return true
		}
	}
	return false
}

// FirstName returns the name with which an expression begins, such as kill or one-of.
func FirstName(e Expr) string {
	name, _, _ := strings.Cut(e.String(), "(")
	return name
}

// Untriggered returns an operation without the fault that one of its steps triggers, and anything else as it is.
func Untriggered(e Expr) Expr {
	terms := Terms(e)
	switch at := slices.IndexFunc(terms, is[At]); {
	case at == 1:
		return terms[0]
	case at > 1:
		return Together(terms[:at])
	}
	return e
}

// Step returns the action of the step that a trigger waits for. It is not the first such step if numbered is true.
func (a At) Step() (action string, numbered bool) {
	action, _, numbered = strings.Cut(a.Point, " ")
	return action, numbered
}

// IsSetting reports whether an argument of a call has the form name=value.
func IsSetting(arg string) bool {
	_, _, ok := Span{Text: arg}.Cut("=")
	return ok
}
