package verdict

import (
	"fmt"
	"slices"
	"time"

	"nines/bench"
	"nines/results"
)

// A reading is what one node reported about its state machine. It was read between from and at.
type reading struct {
	from, at        time.Duration
	applied, digest uint64
}

// readings returns the recorded positions of a node that have a digest, in the order of time. Only those are known to
// count the commands that a state machine has applied. The position of a real server can be an offset, which falls
// when the server correctly discards an uncommitted tail. Without a leader, the nodes need not share one log.
func (t *trial) readings(node string) (all []reading) {
	i := slices.Index(t.Facts.Nodes, node)
	if i < 0 || t.Facts.Guarantees.Leaderless {
		return nil
	}
	var previous time.Duration
	for _, p := range t.Positions {
		if i < min(len(p.Applied), len(p.Digests)) && p.Applied[i] > 0 && p.Digests[i] != 0 {
			all = append(all, reading{from: previous, at: p.At, applied: p.Applied[i], digest: p.Digests[i]})
		}
		previous = p.At
	}
	return all
}

// A transition is the events that begin and end a time in which a node may replace its state machine.
type transition struct{ begins, ends []bench.EventKind }

func restarts() transition {
	return transition{
		begins: []bench.EventKind{bench.EventKilled, bench.EventLeft},
		ends:   []bench.EventKind{bench.EventRestarted, bench.EventJoined},
	}
}

// replacements are the restarts, and whatever else loads a snapshot.
func replacements() transition {
	r := restarts()
	return transition{
		begins: append(r.begins, bench.EventInstalling),
		ends:   append(r.ends, bench.EventInstalled, bench.EventInstallAborted, bench.EventRewound),
	}
}

// during reports whether a node was in the transition at any time from one instant to another.
func (t *trial) during(change transition, node string, from, to time.Duration) bool {
	begun := false
	for _, e := range t.Events {
		if e.Node != node || e.At > to {
			continue
		}
		begins := slices.Contains(change.begins, e.Kind)
		if !begins && !slices.Contains(change.ends, e.Kind) {
			continue
		}
		if e.At >= from {
			return true
		}
		begun = begins
	}
	return begun
}

// monotonic returns a check if the applied position of a node fell while it kept running. Otherwise ok is false.
func (t *trial) monotonic() (c Check, ok bool) {
	c = Check{Name: "monotonic", Verdict: VerdictIllegal, Anomaly: AnomalyRewound, Why: t.firstRewind()}
	if t.Facts.Guarantees.Declared.Convergence == "none" {
		return waive(c, turnedOff("convergence")), c.Why != ""
	}
	return waive(c, t.lossWaiver()), c.Why != "" // a replica must undo a write that the others were allowed to lose
}

// firstRewind describes the earliest fall of an applied position, or returns "".
func (t *trial) firstRewind() (why string) {
	var first time.Duration
	if i := slices.IndexFunc(t.Events, func(e bench.Event) bool { return e.Kind == bench.EventRewound }); i >= 0 {
		e := &t.Events[i]
		first = e.At
		why = fmt.Sprintf("the applied index of %s fell %s without a restart, when it restored a snapshot at %.3f s", e.Node, e.Detail, e.At.Seconds())
	}
	for _, node := range t.Facts.Nodes {
		all := t.readings(node)
		for i := 1; i < len(all); i++ {
			before, after := all[i-1], all[i]
			isFirstFall := after.applied < before.applied && (why == "" || after.at < first)
			if !isFirstFall || t.during(restarts(), node, before.from, after.at) {
				continue
			}
			first = after.at
			why = fmt.Sprintf("the applied index of %s fell from %d to %d without a restart, between %.3f s and %.3f s",
				node, before.applied, after.applied, before.at.Seconds(), after.at.Seconds())
			if t.during(replacements(), node, before.from, after.at) {
				why += ", when it installed a snapshot"
			}
		}
	}
	return why
}

// narrow bounds the first difference of each group by the digests that the nodes reported during the trial.
func (t *trial) narrow(split *results.Divergence) {
	reference := t.digestsOf(split.Groups[0].Nodes)
	for i := 1; i < len(split.Groups); i++ {
		g := &split.Groups[i]
		if g.First > 0 { // the nodes have traced their commands
			continue
		}
		for index, digest := range t.digestsOf(g.Nodes) {
			other, reported := reference[index]
			switch {
			case !reported:
			case other == digest:
				g.First = max(g.First, index+1)
			default:
				g.Last = min(g.Last, index)
			}
		}
		if g.First > g.Last { // the digests do not cover all earlier commands, or a node did not report a snapshot
			g.First = 0
		}
	}
}

// digestsOf returns the digests, by index, that led to the final state of some nodes. It leaves out those from before a
// node last replaced its state machine, because a corrupt log or snapshot can change a command that was once right.
func (t *trial) digestsOf(nodes []string) map[uint64]uint64 {
	digests := make(map[uint64]uint64)
	for _, node := range nodes {
		all := t.readings(node)
		for i, r := range slices.Backward(all) {
			fellLater := i+1 < len(all) && all[i+1].applied < r.applied
			if fellLater || t.during(replacements(), node, r.from, all[len(all)-1].at) {
				break
			}
			digests[r.applied] = r.digest
		}
	}
	return digests
}
