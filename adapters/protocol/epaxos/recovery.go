package epaxos

import (
	"slices"

	"nines/adapters/replica/step"
)

// recovery is the part of an attempt that finds out which value a lower ballot may have chosen.
type recovery struct {
	quorum   nodeSet // Q in the paper
	latest   vote    // the accepted vote of the highest ballot, if there is one
	suspects []id    // the potentially invalidating commands
}

// takeOver starts the recovery of an instance in a new ballot.
func (n *node) takeOver(in *instance) {
	n.promise(in, step.NewBallot(in.promised.Round()+1, n.self))
	a := n.begin(in, recovering)
	a.recovery = &recovery{}
	m := a.request()
	n.onRecover(n.self, in, &m)
}

func (n *node) onRecoverOK(from int, a *attempt, v vote) {
	if from == n.self { // the ballot is durable, so a restart cannot use it again
		n.send.broadcast(n.self, a.request())
	}
	r := a.recovery
	a.responded.add(from)
	switch {
	case v.phase == accepted && v.acceptedIn >= r.latest.acceptedIn:
		r.latest = v
	case v.phase == preAccepted && slices.Equal(v.deps, v.proposed) && n.planted != ignoresFastPath:
		a.matching++
		a.deps = v.deps
	}
	if a.responded.len() < n.quorums.slow {
		return
	}
	r.quorum = a.responded
	// Only the initial coordinator can take the fast path, and it would have reported that.
	mayBeFast := !r.quorum.has(a.in.row) && a.matching >= n.quorums.overlap
	switch {
	case r.latest.phase == accepted:
		n.takeSlowPath(a, r.latest.deps)
	case mayBeFast:
		n.validate(a)
	default:
		n.abort(a)
	}
}

// abort proposes a no-op, for an instance that certainly did not take the fast path.
func (n *node) abort(a *attempt) { n.takeSlowPath(a, nil) }

// validate asks the quorum whether the proposed dependencies preserve visibility. They do if the fast path committed them.
func (n *node) validate(a *attempt) {
	n.enter(a, validating)
	for to := range n.peers {
		if a.recovery.quorum.has(to) {
			n.send.add(to, a.request())
		}
	}
}

// onLateRecoverOK handles a vote from outside the quorum, which may make the validation unnecessary.
func (n *node) onLateRecoverOK(from int, a *attempt, v vote) {
	switch {
	case a.recovery.quorum.has(from):
	case v.phase == accepted:
		n.takeSlowPath(a, v.deps)
	case from == a.in.row:
		n.abort(a)
	}
}

func (n *node) onValidateOK(from int, a *attempt, found *report) {
	r := a.recovery
	a.responded.add(from)
	// With so few matching votes, a fast quorum needs every node outside this quorum. But the initial coordinator of a
	// suspect cannot have cast a matching vote.
	needsAllOthers := a.matching == n.quorums.overlap
	outside := func(suspect id) bool { return !r.quorum.has(suspect.row) }
	if found.invalid || needsAllOthers && slices.ContainsFunc(found.suspects, outside) {
		n.abort(a)
		return
	}
	r.suspects = append(r.suspects, found.suspects...)
	if a.responded != r.quorum {
		return
	}
	if len(r.suspects) == 0 {
		n.takeSlowPath(a, a.deps)
		return
	}
	slices.SortFunc(r.suspects, id.compare)
	r.suspects = slices.Compact(r.suspects)
	n.enter(a, waiting)
	a.responded = r.quorum
	n.sendWaiting(a)
	n.checkSuspects(a)
}

// sendWaiting keeps recoveries from waiting for each other in a cycle.
func (n *node) sendWaiting(a *attempt) {
	if a.matching > n.quorums.overlap {
		a.in.backed = true
		n.send.broadcast(n.self, message{kind: msgWaiting, id: a.in.id})
	}
}

// checkSuspects ends the wait of a recovery if one suspect rules out the fast path, or if all have proved harmless.
func (n *node) checkSuspects(a *attempt) {
	r := a.recovery
	before := len(r.suspects)
	r.suspects = slices.DeleteFunc(r.suspects, func(suspect id) bool {
		in := n.instance(suspect)
		return in == nil || in.phase == committed
	})
	invalid := slices.ContainsFunc(r.suspects, func(suspect id) bool { return n.instance(suspect).backed })
	if !invalid && len(r.suspects) < before {
		invalid, _ = n.unordered(a.in, a.deps)
	}
	switch {
	case invalid:
		n.abort(a)
	case len(r.suspects) == 0:
		n.takeSlowPath(a, a.deps)
	}
}
