package eventloop

// A Group is a set of timers and processes that can be suspended together, such as those of one node.
type Group struct {
	loop      Loop
	suspended bool
	held      []*Timer // in the order in which they came due; some may have been stopped or reset since
}

// NewGroup returns an empty group on the loop.
func (l *Loop) NewGroup() *Group {
	g := new(Group)
	g.loop = Loop{state: l.state, group: g}
	return g
}

// Loop returns the same loop, except that the timers and processes that it creates belong to the group. A process of
// the group stays in it, through whichever Loop it sleeps or waits. If g is nil, so is the result.
func (g *Group) Loop() *Loop {
	if g == nil {
		return nil
	}
	return &g.loop
}

// Suspend keeps the group's timers from firing and its processes from running. Time goes on.
func (g *Group) Suspend() { g.suspended = true }

// Resume fires each timer that came due meanwhile once, after the events that are already due.
func (g *Group) Resume() {
	g.suspended = false
	for _, t := range g.held {
		if t.index == held {
			t.Reset(0)
		}
	}
	g.held = nil
}

func (g *Group) hold(t *Timer) {
	t.index = held
	g.held = append(g.held, t)
}
