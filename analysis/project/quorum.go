package project

import (
	"fmt"
	"math"
	"slices"

	"nines/internal/base/humanize"
	"nines/internal/base/quorum"
	"nines/internal/measurement/faulteffect"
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
// may say that the fault takes one node down.
func (s *System) effectOf(e *Episode, nodeDown bool) *faulteffect.Effect {
	r, _ := s.rule()
	nodesAreAlike := s.Nodes > 0 && s.layout == nil && r.Voters == 0
	switch {
	case e.effect != nil:
		return e.effect
	case e.stopped > 0:
		return faulteffect.Stopping(e.stopped, s.Nodes)
	case nodeDown && nodesAreAlike:
		return faulteffect.Stopping(1, s.Nodes)
	}
	return nil
}

// markQuorumLosses marks the episodes of a class whose outage only the repair can end, because the fault left no
// quorum. The measurement must agree, since a system may serve reads without a quorum, or shrink its membership.
func (s *System) markQuorumLosses(c Class, episodes []Episode) {
	r, _ := s.rule()
	var lasted []*Episode
	recovered := 0.0 // the longest outage that ended although the rule says that it could not
	for i := range episodes {
		e := &episodes[i]
		effect := s.effectOf(e, c.nodeDown)
		switch {
		case effect == nil || !effect.LosesQuorum(r):
		case math.IsNaN(e.Duration) && c.Repair == nil: // the recorded outage is the only known repair time
		case math.IsNaN(e.Duration) || e.untilHealed(nil):
			lasted = append(lasted, e)
		default:
			recovered = max(recovered, e.initialOutage())
		}
	}
	for _, e := range lasted {
		e.noQuorum = e.initialOutage() > recovered
		e.inevitable = e.noQuorum && s.effectOf(e, c.nodeDown).AlwaysLosesQuorum(r)
	}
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
		effect := s.effectOf(&e, false)
		dependsOnRule := effect != nil && effect.LosesQuorum(quorum.Majority()) && !effect.LosesQuorum(quorum.Rule{})
		return !dependsOnRule || !e.untilHealed(nil)
	})
	if len(undecided) > 0 {
		p.warn("The quorum is unknown, so the best case is that the service recovers from %s without a majority. %s",
			humanize.All(faultsOf(undecided)), remedy)
	}
}
