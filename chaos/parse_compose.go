package chaos

import (
	"slices"
	"strings"
	"time"

	"nines/internal/suggest"
	"nines/results/measure/faultexpr"
)

// fault checks a whole fault.
func (c *checker) fault(e faultexpr.Expr) Fault {
	switch e := e.(type) {
	case faultexpr.At:
		return c.pointFault(e)
	case faultexpr.Sequence:
		return c.sequence(e)
	case faultexpr.Choice:
		if e.Name == eachOfName {
			return eachOf(c.alternatives(e))
		}
	}
	return c.stageFault(e)
}

// pointFault checks at(point, faults).
func (c *checker) pointFault(at faultexpr.At) Fault {
	switch point := at.Source.Args[0]; {
	case !wordSyntax.MatchString(at.Point):
		c.instead(point, "a failpoint", failpointKind.usage()+", where P is one of "+strings.Join(pointNames(), ", "))
	case !slices.Contains(pointNames(), at.Point):
		c.fail(point.Pos, "%v", suggest.Unknown("failpoint", at.Point, pointNames()))
	}
	c.inPoint = true
	f := &pointFault{point: at.Point, inner: c.together(at.Fault)}
	if at.Lasts != "" {
		c.instead(at.Keyword, `")"`, failpointKind.usage())
	}
	return f
}

func (c *checker) sequence(stages faultexpr.Sequence) (s sequence) {
	for _, written := range stages {
		st := stage{fault: c.stageFault(written.Fault)}
		if written.Keyword.Text == "until" {
			st.until, st.lasts = c.afterEvent(written.Limit)
		} else {
			st.lasts = c.lasts(written, Compositions()[1].Usage)
		}
		s = append(s, st)
	}
	if len(s) == 1 && s[0].until == "" {
		c.fail(0, `"for" applies only within a sequence, and %s is a single fault: use the step's for field`, stages[0].Fault)
	}
	return s
}

// lasts checks an optional duration such as "for 2s". It returns 0 if there is none.
func (c *checker) lasts(s faultexpr.Stage, usage string) time.Duration {
	if s.Lasts == "" {
		return 0
	}
	if s.Keyword.Text != "for" {
		c.instead(s.Keyword, `"for"`, usage)
	}
	d := c.duration(s.Limit, usage)
	if d <= 0 {
		c.fail(s.Limit.Pos, "for %v: the duration must be more than 0", d)
	}
	return d
}

// afterEvent checks text such as "new-leader" or "100ms after ack".
func (c *checker) afterEvent(limit span) (event string, d time.Duration) {
	const want = "want until new-leader, until ack, or until 100ms after new-leader"
	isEvent := func(s span) bool { return s.Text == newLeaderWord || s.Text == ackWord }
	if isEvent(limit) {
		return limit.Text, 0
	}
	delay, after, _ := limit.Cut("after")
	d, err := c.timeout.Time(compact(delay))
	if err != nil || d <= 0 {
		c.fail(delay.Pos, "found %s after until: %s", c.show(delay), want)
	}
	if !isEvent(after) {
		c.fail(after.Pos, "found %s: %s", c.show(after), want)
	}
	return after.Text, d
}

// stageFault checks what a stage injects: simultaneous faults, or one-of(…).
func (c *checker) stageFault(e faultexpr.Expr) Fault {
	if choice, ok := e.(faultexpr.Choice); ok && choice.Name == oneOfName {
		return oneOf(c.alternatives(choice))
	}
	return c.together(e)
}

func (c *checker) alternatives(choice faultexpr.Choice) (faults []Fault) {
	for _, e := range choice.Alternatives {
		faults = append(faults, c.together(e))
	}
	if len(faults) < 2 {
		c.fail(choice.Source.Name.Pos, "%s needs at least two faults: want %[1]s(F, G)", choice.Name)
	}
	return faults
}

// together checks one or more faults joined by "+", which are injected at the same time.
func (c *checker) together(e faultexpr.Expr) Fault {
	const several = "where F may be several faults such as"
	var parts together
	for _, term := range faultexpr.Terms(e) {
		switch term := term.(type) {
		case faultexpr.Call:
			parts = append(parts, c.call(term.Source))
		case faultexpr.Annotation:
			parts = append(parts, c.call(term.Source))
		case faultexpr.At:
			if n := len(parts); n > 0 && parts[n-1].kind.options != nil {
				c.trigger(parts[n-1], term)
				break
			}
			c.fail(term.Source.Name.Pos, "at must be the whole fault of its step, or follow restart or replace: want %s, %s %s",
				failpointKind.usage(), several, "kill(coordinator) + slow-sync(rest, 20ms)")
		case faultexpr.Choice:
			place := "the whole fault, or one part of a sequence"
			if term.Name == eachOfName {
				place = "the whole fault of its step"
			}
			c.fail(term.Source.Name.Pos, "%s must be %s: want %[1]s(F, G), %[3]s %s", term.Name, place, several, "kill(leader) + slow-sync(rest, 20ms)")
		}
		if c.err != nil {
			return nil
		}
	}
	if len(parts) == 1 {
		return parts[0]
	}
	return parts
}
