package project

import (
	"fmt"
	"math"
	"slices"

	"nines/internal/humanize"
	"nines/results/measure/nodestate"
	"nines/results/measure/quorum"
)

// rule returns the system's quorum, and the size of each group of nodes to which it applies.
func (s *System) rule() (r quorum.Rule, groups []int) {
	switch {
	case s.Rule != nil:
		r = *s.Rule
	case s.Quorum:
		r = quorum.Majority()
	}
	switch {
	case s.layout != nil:
		return r, s.layout.Sizes
	case s.Nodes > 0 && (s.Quorum || r.Declared()):
		return r, []int{s.Nodes}
	}
	return r, nil
}

// checkRule returns an error if the quorum or the episodes need more nodes than the system has.
func (s *System) checkRule() error {
	r, groups := s.rule()
	for _, nodes := range groups {
		if err := r.Fits(nodes); err != nil {
			return err
		}
	}
	for _, e := range s.Episodes {
		if e.stopped > s.Nodes {
			return fmt.Errorf("nodes_down is %d for %s: want --nodes with a cluster size of at least that", e.stopped, e.Fault)
		}
	}
	return nil
}

// effectOf returns what a fault did to the nodes, or nil if that is unknown. Where it was not recorded, the rates
// may say that the faults of its class take one node down, and whether that is the leader.
func (s *System) effectOf(e *Episode, c Class) *nodestate.Remainder {
	r, _ := s.rule()
	oneGroup := s.Nodes > 0 && s.layout == nil
	stopsVoter := c.ofLeader || r.For(s.Nodes).Voters == s.Nodes
	switch {
	case e.effect != nil:
		return e.effect
	case e.stopped > 0:
		return nodestate.Stopping(e.stopped, s.Nodes, c.ofLeader)
	case c.nodeDown && oneGroup && stopsVoter:
		return nodestate.Stopping(1, s.Nodes, c.ofLeader)
	}
	return nil
}

// quorumLoss returns the effect of an episode's fault if that left no quorum according to the rule, or else nil.
func (s *System) quorumLoss(e *Episode, c Class) *nodestate.Remainder {
	r, _ := s.rule()
	if effect := s.effectOf(e, c); effect != nil && effect.LosesQuorum(r) {
		return effect
	}
	return nil
}

// showsService reports whether requests are known to have succeeded while the fault was active.
func (e *Episode) showsService() bool {
	if math.IsNaN(e.Duration) {
		return e.Outage == 0 && !e.Censored
	}
	return !e.untilHealed(nil)
}

// markQuorumLosses marks the episodes of a class whose outage only the repair can end, because the fault left no
// quorum. kind is a key of [System.kinds].
//
// The measurement must agree, since a system may serve reads without a quorum, or shrink its membership. Only
// faults that left as many votes refute each other, so a stricter rule never removes a mark. Writes during a
// node_down class follow the rule alone, as its overlapping crashes do.
func (s *System) markQuorumLosses(c Class, kind string, episodes []Episode) {
	r, _ := s.rule()
	ruleDecides := c.nodeDown && kind != Reads
	lasted := map[*Episode]*nodestate.Remainder{}
	recovered := map[nodestate.Votes]float64{} // the longest outage that ended although the rule says that it could not
	for i := range episodes {
		e := &episodes[i]
		switch effect := s.quorumLoss(e, c); {
		case effect == nil:
		case math.IsNaN(e.Duration) && c.Repair == nil: // the recorded outage is the only known repair time
		case ruleDecides || !e.showsService():
			lasted[e] = effect
		default:
			votes := effect.VotesLeft(r)
			recovered[votes] = max(recovered[votes], e.initialOutage())
		}
	}
	for e, effect := range lasted {
		longest, disputed := recovered[effect.VotesLeft(r)]
		e.noQuorum = ruleDecides || e.initialOutage() > longest
		e.explained = e.noQuorum && !disputed
		e.inevitable = e.noQuorum && effect.AlwaysLosesQuorum(r)
	}
}

// warnOfContradictedRule names the faults during which the service was available although the rule says that it
// could not be, and says which of the two the projection follows.
func (p *Projection) warnOfContradictedRule(s *System, classes []Class) {
	r, _ := s.rule()
	if !r.Declared() {
		return
	}
	episodes := s.Writes
	if episodes == nil {
		episodes = s.Episodes
	}
	var overruled, measured []Episode
	for _, c := range classes {
		for _, e := range matching(episodes, c.Matches) {
			switch {
			case !e.showsService() || s.quorumLoss(&e, c) == nil:
			case c.nodeDown:
				overruled = append(overruled, e)
			default:
				measured = append(measured, e)
			}
		}
	}
	warn := func(served []Episode, outcome string) {
		if len(served) > 0 {
			p.warn("The records contradict the quorum %s: the service was available during %s, which left no such quorum. %s "+
				"Check the quorum, which nines project --quorum overrides.", describeRule(r), humanize.All(faultsOf(served)), outcome)
		}
	}
	warn(overruled, "The projection follows the quorum, and counts an outage until each repair.")
	warn(measured, "The projection counts those outages as they were recorded.")
}

// describeRule quotes a rule, and spells out one with two numbers, which can be mistaken for a fraction.
func describeRule(r quorum.Rule) string {
	if r.Elect == r.Serve {
		return fmt.Sprintf("%q", r)
	}
	return fmt.Sprintf("%q (%s to elect a leader, and %s to serve)", r, r.Elect, r.Serve)
}

// warnOfAssumedRule says what stands in for a quorum that was not declared, if the projection depends on it.
func (p *Projection) warnOfAssumedRule(s *System, terms []term) {
	if r, _ := s.rule(); r.Declared() {
		return
	}
	const remedy = "State it with nines project --quorum."
	if slices.ContainsFunc(terms, func(t term) bool { return t.fit == nil }) {
		p.warn("The quorum is unknown, so overlapping crashes are assumed to cause an outage with %s. %s", describeLosses(s.quorumGroups()), remedy)
	}
	undecided := slices.DeleteFunc(slices.Clone(s.kinds()[p.Of]), func(e Episode) bool {
		effect := s.effectOf(&e, Class{})
		dependsOnRule := effect != nil && effect.LosesQuorum(quorum.Majority()) && !effect.LosesQuorum(quorum.Rule{})
		return !dependsOnRule || !e.untilHealed(nil)
	})
	if len(undecided) > 0 {
		p.warn("The quorum is unknown, so the best case is that the service recovers from %s without a majority. %s",
			humanize.All(faultsOf(undecided)), remedy)
	}
}
