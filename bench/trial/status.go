package trial

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"nines/adapters/existing/refusal"
	"nines/bench"
	"nines/results"
	"nines/results/measure/shard"
)

// await polls until the condition holds, for at most the settle time.
func (t *trial) await(ctx context.Context, is func(bench.Inspector) bool) (took time.Duration, ok bool) {
	return t.awaitFor(ctx, t.Settle, is)
}

// awaitFor polls until the condition holds or the timeout expires.
func (t *trial) awaitFor(ctx context.Context, timeout time.Duration, is func(bench.Inspector) bool) (took time.Duration, ok bool) {
	in, ok := t.cluster.(bench.Inspector)
	if !ok {
		return 0, true
	}
	const poll = 10 * time.Millisecond
	for began := time.Now(); ; {
		took = time.Since(began)
		if is(in) {
			return took, true
		}
		if took >= timeout || ctx.Err() != nil {
			return took, false
		}
		t.Alive() // this wait is bounded, so it is not a hang
		time.Sleep(poll)
	}
}

// ready reports whether the cluster is ready for load.
func (t *trial) ready(in bench.Inspector) bool {
	return t.formed(in) && t.ownCheck() == nil
}

// formed reports whether all nodes are up and, if the system or each of its shards has a leader, agree on it.
func (t *trial) formed(in bench.Inspector) bool {
	return t.allUp(in) && (t.result.Facts.Guarantees.Leaderless || t.agree(in, sameLeader))
}

func (t *trial) allUp(in bench.Inspector) bool {
	return t.all(in, func(s bench.Status) bool { return s.Up })
}

// A readyChecker is a cluster with its own check of whether it can lose a node.
type readyChecker interface {
	Ready() error
}

// ownCheck polls the cluster's own readiness check, if it has one.
func (t *trial) ownCheck() error {
	if c, ok := t.cluster.(readyChecker); ok {
		return c.Ready()
	}
	return nil
}

// notReadyReason says what the cluster is missing if it is not ready.
func (t *trial) notReadyReason() string {
	if err := refusal.DeniedStatus(t.cluster); err != nil && !t.result.Facts.Guarantees.Leaderless {
		return err.Error() + ", so the leader is unknown"
	}
	if in, ok := t.cluster.(bench.Inspector); ok && t.formed(in) {
		if err := t.ownCheck(); err != nil {
			return err.Error()
		}
	}
	f := &t.result.Facts
	if in, ok := t.cluster.(bench.Inspector); ok && f.Shards != nil && t.allUp(in) {
		return "the nodes of a shard do not agree on a leader"
	}
	if !f.Guarantees.Led() {
		return "not all nodes are up"
	}
	var seen results.Facts
	shard.Record(&seen, shard.MapOf(t.cluster))
	if seen.PartialView != "" { // what hides the shards, such as a denied request, may hide their leaders too
		return "the nodes name no common leader (" + seen.PartialView + ")"
	}
	return "the nodes do not agree on a leader"
}

// settled reports whether the cluster has finished all work that clients requested.
func (t *trial) settled(in bench.Inspector) bool {
	if t.result.Facts.Guarantees.Partitioned && !t.decided(in) {
		return false
	}
	return t.ready(in) && t.agree(in, sameLog)
}

// decided reports whether all nodes are up, have no transaction in doubt, and hold no lock.
func (t *trial) decided(in bench.Inspector) bool {
	return t.all(in, func(s bench.Status) bool { return s.Up && s.InDoubt == 0 && s.Locks == 0 })
}

// agree reports whether the status of each replica agrees with that of the first one in its replica set.
func (t *trial) agree(in bench.Inspector, same func(s, first bench.Status) bool) bool {
	for _, nodes := range shard.ReplicaSets(&t.result.Facts) {
		first := in.Status(nodes[0])
		if slices.ContainsFunc(nodes, func(n string) bool { return !same(in.Status(n), first) }) {
			return false
		}
	}
	return true
}

// sameLeader reports whether two nodes agree on the leader and the term.
func sameLeader(s, first bench.Status) bool {
	return s.Leader != "" && s.Leader == first.Leader && s.Term == first.Term
}

// sameLog reports whether two nodes have applied the same commands, including everything that is committed or undecided.
func sameLog(s, first bench.Status) bool {
	return s.Applied == first.Applied && s.Digest == first.Digest && s.Applied >= s.Committed && s.InDoubt == 0
}

func (t *trial) all(in bench.Inspector, is func(bench.Status) bool) bool {
	for _, n := range t.cluster.Nodes() {
		if !is(in.Status(n)) {
			return false
		}
	}
	return true
}

// describe formats the nodes' status for an error message.
func (t *trial) describe() string {
	in, ok := t.cluster.(bench.Inspector)
	if !ok {
		return "the nodes report no status"
	}
	f := &t.result.Facts
	var parts []string
	for _, n := range t.cluster.Nodes() {
		s := in.Status(n)
		if !s.Up {
			parts = append(parts, n+" is down")
			continue
		}
		if s.Term == 0 && s.Committed == 0 && s.Applied == 0 && s.Digest == 0 && f.Guarantees.Leaderless { // it reports nothing else
			parts = append(parts, n+" is up")
			continue
		}
		if at := shard.OfNode(f.Shards, n); at >= 0 {
			const format = "%s of %s: leader %q, term %d, applied %d, %d in doubt"
			parts = append(parts, fmt.Sprintf(format, n, f.Shards[at].Name, s.Leader, s.Term, s.Applied, s.InDoubt))
			continue
		}
		if f.Guarantees.Partitioned {
			parts = append(parts, fmt.Sprintf("%s: %d in doubt, %d locks", n, s.InDoubt, s.Locks))
			continue
		}
		parts = append(parts, fmt.Sprintf("%s: leader %q, term %d, committed %d, applied %d, digest %016x", n, s.Leader, s.Term, s.Committed, s.Applied, s.Digest))
	}
	return strings.Join(parts, "; ")
}
