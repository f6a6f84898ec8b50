package explore

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/bench"
	"nines/chaos"
)

// rounds is the motif that makes nodes lead in turn, each with entries that the others lack. In each round the leader gets
// requests that it can hardly replicate, and then a bare majority elects the next. The fields hold for a whole trial, because
// a defect often needs the same to happen in several rounds.
type rounds struct {
	*cast
	reaches []reach  // each round has a random one
	tenures []tenure // the rounds cycle through them
	large   bool     // a leader gets more requests than fit into a typical message
	late    bool     // messages are held back for several rounds
	named   bool     // the majorities are chosen in advance, which works without knowing the leader
	loaded  bool     // the workload and the probes run throughout
}

// A reach is what a leader is connected to while it gets requests.
type reach int

const (
	nobody    reach = iota
	outgoing        // one node gets its messages, and cannot respond
	incoming        // it gets the messages of one node
	majority        // it can commit
	reordered       // it can commit, and its messages overtake each other
	handover        // it can commit one write, which its successor must serve at once
	reachCount
)

// A tenure is how long a new leader keeps its majority. Only links with a delay leave the time to end it early.
type tenure int

const (
	untilElected    tenure = iota // none of its messages arrives
	untilCommitted                // it has replicated a part of its log, and the others have yet to learn of a commit
	untilReplicated               // the majority has all of its log
)

func (g *generator) hasRounds() bool {
	return g.hasMotifs() && g.has(isolate) && g.Nodes > 2 && g.Shards == nil && !g.onlyElects() // rounds need requests that go to chosen nodes
}

func (c *cast) simpleRounds() rounds {
	return rounds{cast: c, reaches: []reach{nobody}, tenures: []tenure{untilElected, untilCommitted, untilReplicated}}
}

func (g *generator) randomRounds() rounds {
	r := g.newCast().simpleRounds()
	g.Shuffle(len(r.tenures), func(i, j int) { r.tenures[i], r.tenures[j] = r.tenures[j], r.tenures[i] })
	if g.Chance(0.5) {
		for range 1 + g.IntN(3) {
			r.reaches = append(r.reaches, 1+reach(g.IntN(int(reachCount)-1)))
		}
	}
	if g.has(delay) && g.Chance(0.65) {
		r.delay = g.roundDelay()
	}
	r.large = g.Chance(0.2) || r.delay > 0 && g.Chance(0.6) // only with a delay can a round end between two messages
	r.late = g.Chance(0.25)
	r.named = r.delay == 0 && g.Chance(0.4)
	r.loaded = g.Chance(0.2)
	return r
}

// roundDelay draws a latency in which a new leader can be cut off before its first message arrives.
func (g *generator) roundDelay() time.Duration { return g.brief(0.06, 0.12) }

// plan draws as many rounds as fit into a trial.
func (r rounds) plan(p *Plan) {
	r.named = r.named || !r.knowsLeader()
	r.late = r.late && r.has(holdBack)
	r.loaded = r.loaded || !r.canRequest() || len(r.options.Scenario.Thresholds) > 0
	var stages []Stage
	var minority string
	for i := range r.affordable(6+r.IntN(4), 4) {
		minority = r.nextMinority(minority)
		reach := r.reaches[r.IntN(len(r.reaches))]
		if reach == handover && !r.named && r.canRequest() {
			stages = append(stages, r.handOver(minority)...)
			continue
		}
		stages = append(stages, r.requests(reach))
		stages = append(stages, r.election(minority, r.tenures[i%len(r.tenures)])...)
	}
	electing := sequenceOf(0, stages).For
	style := loadStyle{keys: someKeys, timeout: chaos.RoundDuration(electing / 2), idle: !r.loaded}
	if r.large {
		style.keys = manyKeys
	}
	f := sequenceOf(r.brief(0.5, 1), append(stages, r.finalReads(style.keys)...))
	r.assemble(p, f, design{cast: r.cast, style: style})
}

// affordable returns how many of the wanted elections a part of a trial has time for.
func (r rounds) affordable(wanted, least int) int {
	if r.Virtual {
		return wanted
	}
	return min(wanted, max(least, int(time.Duration(least)*10*time.Second/r.electionTime())))
}

// electionTime allows for a failed election.
func (c *cast) electionTime() time.Duration { return 2*c.Unit + min(3*c.Unit/2, 2*time.Second) }

func (r rounds) minoritySize() int { return (r.Nodes - 1) / 2 }

// nextMinority returns the nodes that are left out of the next election.
func (r rounds) nextMinority(last string) string {
	switch {
	case r.named:
		return r.Pick(slices.DeleteFunc(r.minorities(), func(m string) bool { return m == last })...)
	case r.minoritySize() == 1:
		return r.leader
	}
	return fmt.Sprintf("with-leader(%d)", r.minoritySize())
}

// minorities returns the largest minorities in random order. In a large cluster, it returns only some.
func (r rounds) minorities() (all []string) {
	count := 10 // all those of five nodes
	if r.minoritySize() == 1 {
		count = r.Nodes
	}
	for len(all) < count {
		if m := r.Minority(); !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	return all
}

// election returns the stages in which the other nodes elect a leader.
func (r rounds) election(minority string, keeps tenure) (stages []Stage) {
	if r.late && r.Chance(0.5) { // the votes of a first attempt arrive in a later round
		fault := fmt.Sprintf("%s(%s) + %s", isolate, minority, r.held(r.Node()+" -> rest"))
		stages = append(stages, Stage{Fault: fault, For: r.Around(1.5, 2.5)})
	}
	s := Stage{Fault: r.cut(isolate, minority), Election: r.electionTime()}
	switch {
	case r.delay == 0 || keeps == untilReplicated:
		s.For = r.brief(0.8, 1.4)
	case keeps == untilElected:
	case r.canRequest() && r.Chance(0.9):
		s.UntilAck = true
	default:
		s.For = r.within(12 * r.delay)
	}
	return append(stages, s)
}

// requests returns the stage in which the leader gets requests.
func (r rounds) requests(reach reach) Stage {
	n := r.Between(2, 6)
	if r.large {
		n = r.Between(30, 120)
	}
	if r.traits.Server && !r.traits.Scripted { // each waiting request may hold a connection
		n = min(n, 30)
	}
	var s Stage
	if r.named {
		s = r.withRequests(r.namedLinks(reach), "all", r.Nodes, max(2, n/r.Nodes))
	} else {
		s = r.withRequests(r.leaderLinks(reach), r.leader, 1, n)
	}
	if reach != nobody || !r.canRequest() {
		s.For += r.PickTime(r.within(4*r.delay), r.brief(0.1, 0.6))
	}
	return s
}

// handOver returns a round in which the leader is cut off at its first acknowledged write. If the links have a delay,
// its successor gets reads before it has replicated anything. Otherwise it has time to replicate first.
func (r rounds) handOver(minority string) []Stage {
	links := r.leaderLinks(majority)
	write := r.withRequests(links, r.leader, 1, r.Between(4, 8))
	write = Stage{Fault: write.Fault, Election: r.Unit, UntilAck: true}
	read := r.withReads(links, r.leader, 1, someKeys)
	return slices.Concat([]Stage{write}, r.election(minority, untilElected), []Stage{read})
}

// withReads returns a stage in which each of a number of nodes is asked for the written keys, and has time to respond.
func (r rounds) withReads(fault, target string, nodes, keys int) Stage {
	s := r.withRequests(fault, target, nodes, someKeys)
	if r.canRequest() && r.hasRegisters() {
		s = Stage{Fault: fmt.Sprintf("%s + %s(%s)", fault, bench.KindReadKeys, target), For: timeToSend(keys * nodes)}
	}
	s.For += r.brief(0.5, 1)
	return s
}

func (r rounds) leaderLinks(to reach) string {
	allButOne := fmt.Sprintf("%s(without-leader(%d)) + ", isolate, r.Nodes-2)
	minority := fmt.Sprintf("%s(without-leader(%d))", isolate, r.minoritySize())
	switch {
	case to == outgoing && r.has(oneWay):
		return allButOne + r.cut(oneWay, "rest -> leader")
	case to == incoming && r.has(oneWay):
		return allButOne + r.cut(oneWay, "leader -> rest")
	case to == reordered && r.has(reorder):
		return fmt.Sprintf("%s + %s(leader -> rest, 20%%, %v)", minority, reorder, r.brief(0.05, 0.3))
	case to >= majority:
		return minority
	}
	return r.cut(isolate, "all")
}

// namedLinks is like leaderLinks with a random node in place of the leader.
func (r rounds) namedLinks(to reach) string {
	switch {
	case to >= majority:
		return r.cut(isolate, r.Minority())
	case to == nobody || !r.has(oneWay):
		return r.cut(isolate, "all")
	}
	var names []string
	for _, i := range r.Perm(r.Nodes) {
		names = append(names, fmt.Sprint("n", i+1))
	}
	return fmt.Sprintf("%s({%s}) + %s", isolate, strings.Join(names[2:], ", "), r.cut(oneWay, names[0]+" -> "+names[1]))
}

// cut returns a fault under which no message arrives on the links. A held message would be lost in a later cut, so
// a trial with late messages has few cuts.
func (r rounds) cut(kind, links string) string {
	if r.late && r.Chance(0.7) {
		return r.held(links)
	}
	return kind + "(" + links + ")"
}

// held returns a fault whose messages arrive one to several rounds later.
func (r rounds) held(links string) string {
	by := r.Around(3, 9)
	return fmt.Sprintf("%s(%s, %v ± %v)", holdBack, links, by, chaos.RoundDuration(by/3))
}

// finalReads returns the stages in which each majority in turn elects a leader if it has none, and serves reads.
func (r rounds) finalReads(keys int) (stages []Stage) {
	minorities := r.minorities()
	readers := r.Nodes - r.minoritySize()
	for _, minority := range minorities[:r.affordable(len(minorities), 3)] {
		fault := isolate + "(" + minority + ")"
		reads := r.withReads(fault, "rest", readers, keys)
		stages = append(stages, Stage{Fault: fault, For: chaos.RoundDuration(3 * r.electionTime() / 4)}, reads)
	}
	return stages
}
