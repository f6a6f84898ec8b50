package explore

import (
	"fmt"
	"slices"
	"time"

	"nines/chaos"
)

// A motif is a few stages that lead a replicated system into a state that random times rarely reach. Each stage begins when the one before
// has been healed, and so when its nodes have restarted. The motifs know nothing about any protocol, except that it may have a leader.

// A design is a schedule of motifs.
type design struct {
	cast   *cast
	stages []Stage
	style  loadStyle
}

// A cast is the choices that the motifs of one trial share.
type cast struct {
	*generator
	leader string        // the target, with its shard
	kinds  []string      // those that take a node away
	delay  time.Duration // of all links, or 0
}

func (s *Space) hasMotifs() bool {
	return !s.options.Plain && s.traits.Facts.Guarantees.Replicated && len(s.outages()) > 0
}

func (g *generator) newCast() *cast {
	c := &cast{generator: g, leader: "leader"}
	if len(g.Shards) > 0 {
		c.leader = "leader(" + g.Pick(g.Shards...) + ")"
	}
	outages := g.outages()
	for range 1 + g.IntN(2) {
		c.kinds = append(c.kinds, g.weighted(func(t *template) bool { return slices.Contains(outages, t.name) }).name)
	}
	if g.has(isolate) && g.Chance(0.4) { // only a partition leaves the node running, with its memory and its clients
		c.kinds = []string{isolate}
	}
	return c
}

// outage returns a fault that takes the target away.
func (c *cast) outage(target string) string { return c.Pick(c.kinds...) + "(" + target + ")" }

// depose takes the leader away until some time after another node has replaced it.
func (c *cast) depose(after time.Duration) Stage {
	fault := c.outage(c.leader)
	if c.Nodes > 4 && c.Shards == nil && c.has("partition") && c.Chance(0.6) {
		fault = "partition(with-leader(2) | rest)"
	}
	margin := min(c.Unit, 3*time.Second) // a long timeout varies less than a short one
	return Stage{Fault: fault, For: after, Election: 3*c.Unit/2 + margin}
}

// tenure draws how long a leader lasts: no time, a few round trips, or long enough to serve requests.
func (c *cast) tenure() time.Duration {
	if c.delay == 0 {
		return c.PickTime(0, c.brief(0.02, 0.5), c.brief(0.5, 3))
	}
	trip := 2 * c.delay
	return c.PickTime(0, c.within(trip), c.within(4*trip), c.brief(0.1, 3))
}

// chain deposes several leaders in turn. Each returns when its successor is taken away, and may be elected again.
func (c *cast) chain(leaders int) (stages []Stage) {
	for range leaders {
		if stages = append(stages, c.depose(c.tenure())); c.Chance(0.15) {
			stages = append(stages, c.catchUp(c.leader)...)
		}
	}
	return stages
}

// catchUp returns a stage in which all nodes run, with slow links to one. There is none if the search may not delay messages.
func (c *cast) catchUp(node string) []Stage {
	if !c.has(delay) {
		return nil
	}
	return []Stage{{Fault: fmt.Sprintf("%s(%s, %v)", delay, node, c.brief(0.01, 0.1)), For: c.brief(0.05, 2)}}
}

// readFromDeposed sends only reads to a leader that has been replaced without its knowledge.
func (c *cast) readFromDeposed() Stage {
	s := c.depose(c.brief(1, 3))
	if s.Fault == isolate+"("+c.leader+")" && c.has(readsOnly) {
		s.Fault += " + " + readsOnly + "(" + c.leader + ")"
	}
	return s
}

// combineMotifs draws a trial of one or two motifs, and perhaps other faults during them.
func (g *generator) combineMotifs(p *Plan) {
	c := g.newCast()
	if g.has(delay) && g.Chance(0.6) {
		c.delay = g.linkDelay()
	}
	d := design{cast: c, style: g.randomStyle(0.7)}
	d.style.busy, d.style.burst = g.Chance(0.5), g.Chance(0.4)
	if g.Chance(0.3) {
		c.fallBehind(p)
	} else {
		d.stages = c.chain(2 + g.IntN(7))
		if g.Chance(0.15) {
			d.stages = append(d.stages, c.readFromDeposed())
		}
		g.build(p, d)
	}
	if t := g.weighted(func(t *template) bool { return t.Role&chaos.RoleSustained != 0 }); t != nil && g.Chance(0.4) {
		g.Length = g.window
		g.add(p, Fault{For: g.Length, Parts: []string{g.fault(t)}})
	}
	if c.delay > 0 && g.Chance(0.5) {
		g.restartVoter(p, c.delay)
	}
}

func (g *generator) canContestVoter() bool {
	return g.hasMotifs() && g.Nodes > 2 && g.restartsQuickly() && g.has("bridge")
}

// contestVoter draws a short trial in which the two sides of a partition compete for a voter that keeps restarting.
func (g *generator) contestVoter(p *Plan) {
	c := g.newCast()
	if g.has(delay) && g.Chance(0.8) {
		c.delay = g.linkDelay()
	}
	fault := fmt.Sprintf("bridge(follower) + %s(follower, %v)", crashLoop, c.Around(0.02, 0.5))
	d := design{cast: c, stages: []Stage{{Fault: fault, For: c.Around(4, 16)}}, style: g.randomStyle(0.7)}
	d.stages = append(d.stages, c.chain(g.IntN(3))...)
	g.build(p, d)
	if c.delay > 0 && g.Chance(0.5) {
		g.restartVoter(p, c.delay)
	}
}

// restartsQuickly reports whether a node can restart within a round trip, which a real process cannot.
func (g *generator) restartsQuickly() bool { return g.has(crashLoop) && g.Virtual }

// restartVoter restarts a minority throughout a trial, so often that it does between the messages of one election.
func (g *generator) restartVoter(p *Plan, delay time.Duration) {
	uptime := chaos.RoundDuration(delay/2 + g.within(2*delay))
	if g.restartsQuickly() {
		g.add(p, Fault{For: g.window, Parts: []string{fmt.Sprintf("%s(%s, %v)", crashLoop, g.Pick(g.Minority(), g.Minority(), "follower"), uptime)}})
	}
}

// build turns a design into a plan. It leaves out the last stages if they would make the trial of a slow system too long.
func (g *generator) build(p *Plan, d design) {
	longest := 30 * g.Unit
	if !g.Virtual {
		longest = min(longest, 5*g.Unit+20*time.Second)
	}
	f := sequenceOf(g.brief(0.5, 3), d.stages)
	for len(f.Stages) > 1 && f.For > longest {
		f = sequenceOf(f.At, f.Stages[:len(f.Stages)-1])
	}
	g.assemble(p, f, d)
}

// assemble puts a sequence into a plan, with the load and the links of its design.
func (g *generator) assemble(p *Plan, f Fault, d design) {
	g.window = f.end()
	p.Duration = g.window + g.tail()
	if d.cast.delay > 0 {
		g.slowLinks(p, d.cast.delay)
	}
	g.add(p, f)
	g.load(p, d.style)
	g.settings(p)
}

// classicTrials is the number of trials that follow the simple ones.
const classicTrials = 8

// classic draws trial n. These are the schedules that a person would try first.
func (g *generator) classic(p *Plan, n uint64) {
	c := g.newCast()
	stopping := slices.DeleteFunc(g.outages(), func(name string) bool { return name == isolate })
	if stopsNodes := n >= 4 && n <= 6; g.has(isolate) && (!stopsNodes || len(stopping) == 0) {
		c.kinds = []string{isolate}
	} else {
		c.kinds = stopping
	}
	short, long := c.brief(0.1, 0.3), c.brief(1, 2)
	d := design{cast: c, style: loadStyle{keys: someKeys, busy: true}}
	switch n {
	case 1: // the deposed leader gets reads
		d.stages, d.style.keys = []Stage{c.readFromDeposed()}, fewKeys
	case 2: // it gets writes, and its clients are still waiting when it returns
		d.stages, d.style.keys, d.style.patient = []Stage{c.depose(long), c.depose(long)}, manyKeys, true
	case 3: // it collects more writes than its successor, which fails when it returns
		d.stages, d.style.burst = []Stage{c.depose(short), c.depose(long)}, true
	case 4: // all nodes stop at once
		if d.style.keys = manyKeys; len(stopping) > 0 {
			d.stages = []Stage{{Fault: c.outage("all"), For: long}}
		}
		d.stages = append(d.stages, c.depose(long))
	case 5:
		c.fallBehind(p)
		return
	case 6: // each leader stops in turn
		d.stages = []Stage{c.depose(long), c.depose(short), c.depose(long)}
	default: // each leader has writes of its own, and replicates all of its log or, in the last trial, a part
		if n == classicTrials {
			c.delay = g.roundDelay()
		}
		if g.hasRounds() {
			r := c.simpleRounds()
			r.large = c.delay > 0
			r.plan(p)
			return
		}
		d.stages = c.chain(5)
	}
	g.build(p, d)
}
