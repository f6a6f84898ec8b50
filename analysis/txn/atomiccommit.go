package txn

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"nines/bench"
	"nines/internal/humanize"
)

// Settled checks that atomic commit left nothing unresolved: after the last fault is healed, no node may
// have an in-doubt transaction or a locked key. The verdict is [Unknown] if a node is down. Call it only
// after the load has ended and the nodes have had time to converge.
func Settled(nodes []string, status func(node string) bench.Status) Result {
	var open, down []string
	for _, node := range nodes {
		s := status(node)
		switch {
		case !s.Up:
			down = append(down, node)
		case s.InDoubt != 0 || s.Locks != 0:
			open = append(open, fmt.Sprintf("%s has %d in doubt and %d locked", node, s.InDoubt, s.Locks))
		}
	}
	switch {
	case len(open) > 0:
		return Result{Verdict: Illegal, Why: "in-doubt transactions or locks remained after the last fault was healed: " + strings.Join(open, ", ")}
	case len(down) > 0:
		return Result{Verdict: Unknown, Why: "still down after the last fault was healed: " + strings.Join(down, ", ")}
	case len(nodes) == 0:
		return Result{Verdict: Unknown, Why: "no node reported its final state"}
	}
	return Result{Verdict: OK, Why: "no transaction in doubt and no key locked on " + humanize.Count(len(nodes), "node")}
}

// outcomes holds the events in which participants learned a transaction's outcome.
type outcomes struct{ committed, aborted *bench.Event }

// The values of Detail in an EventInDoubt.
const (
	committed = "committed"
	aborted   = "aborted"
)

// OneFate checks, from the EventInDoubt events, that all participants which were in doubt about a
// transaction learned the same outcome, and the same one as its client. In the result, Txns counts the
// transactions that were in doubt. In the picture, a participant has the index -1, and its span is the
// time for which it was in doubt.
//
// A coordinator may repeat a transaction that was aborted in a lock conflict. If the events have a Term, it
// identifies the attempt, and an aborted attempt does not contradict a later commit.
func OneFate(samples []bench.Sample, events []bench.Event, opts Options) Result {
	fates := map[uint64]*outcomes{}
	r := Result{Verdict: OK}
	for i := range events {
		e := &events[i]
		if e.Kind != bench.EventInDoubt || e.Txn == 0 {
			continue
		}
		f := fates[e.Txn]
		if f == nil {
			f = &outcomes{}
			fates[e.Txn] = f
		}
		switch e.Detail {
		case committed:
			f.committed = e
		case aborted:
			if f.aborted == nil || e.Term >= f.aborted.Term {
				f.aborted = e
			}
		}
		if f.committed != nil && f.aborted != nil && f.committed.Term <= f.aborted.Term && r.Verdict == OK {
			r = split(samples, e.Txn, opts, fmt.Sprintf("was committed by %s and aborted by %s", f.committed.Node, f.aborted.Node), f.committed, f.aborted)
		}
	}
	for i := range samples {
		s := &samples[i]
		if r.Verdict != OK || s.Kind == bench.Read {
			continue
		}
		switch f := fates[s.TxnID()]; {
		case f == nil:
		case s.Outcome == bench.OK && f.aborted != nil && (f.aborted.Term == 0 || s.Done < f.aborted.At): // a retry cannot commit while the aborted attempt holds its locks
			r = split(samples, s.TxnID(), opts, "was acknowledged to its client, but aborted by "+f.aborted.Node, f.aborted)
		case s.Outcome == bench.Rejected && f.committed != nil:
			r = split(samples, s.TxnID(), opts, "was reported to its client as rejected, but committed by "+f.committed.Node, f.committed)
		}
	}
	r.Txns = len(fates)
	if r.Verdict == OK {
		r.Why = fmt.Sprintf("participants agreed on the outcome of all %d transactions that had been in doubt", r.Txns)
	}
	return r
}

// split reports a transaction with two outcomes, either at two participants or at a participant and its
// client.
func split(samples []bench.Sample, id uint64, opts Options, why string, learnt ...*bench.Event) Result {
	h := &history{samples: samples, Options: opts}
	a := Anomaly{Name: SplitFate, Why: fmt.Sprintf("transaction %d %s", id, why), Count: 1}
	for i := range samples {
		s := &samples[i]
		if s.Kind == bench.Read || s.TxnID() != id {
			continue
		}
		a.Why = fmt.Sprintf("transaction %d (%v, %s, %s) %s", id, s.Outcome, h.who(s), h.span(s), why)
		a.Bad = []int{i}
		if len(learnt) == 1 {
			a.Picture.Nodes = []Node{{Name: "client", Who: h.who(s), Fate: s.Outcome.String(), Sent: s.Sent, Done: answered(s), Index: i, What: []string{}}}
		}
		break
	}
	for _, e := range learnt {
		a.Picture.Nodes = append(a.Picture.Nodes, Node{Name: e.Node, Who: e.Node, Fate: e.Detail, Sent: e.At - e.Took, Done: e.At, Index: -1,
			What: []string{fmt.Sprintf("was in doubt about transaction %d, and learned that it was %s", id, e.Detail)}})
	}
	slices.SortStableFunc(a.Picture.Nodes, func(a, b Node) int { return cmp.Compare(a.Sent, b.Sent) })
	return Result{Verdict: Illegal, Why: a.Why, Anomalies: []Anomaly{a}}
}
