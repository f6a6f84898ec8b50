package declared

import (
	"context"
	"errors"
	"fmt"
	"time"

	"nines/adapters/replica"
	"nines/bench"
)

// DedupConditions are what a trial demands of a system. The check demands no more, because a system need not implement
// the commands and the recovery that its trials never use.
type DedupConditions struct {
	Nodes     int
	CAS, Txns bool // the commands besides writes
	Failovers bool
	Restarts  bool
	Batch     replica.Batch
	OwnFiles  bool
}

// CheckDedup returns nil if the system removed every duplicate, and otherwise the reason to doubt that it does.
//
// If a system applies a repeated command only once, a trial can resend a write whose outcome is unknown. Otherwise
// resending would make a correct system look inconsistent. The check runs on a cluster of its own, so it changes
// neither the data nor the random numbers of a trial.
func CheckDedup(open replica.Open, timing replica.Timing, under DedupConditions) (err error) {
	c, err := startDedup(open, timing, under)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	k := checker{cluster: c, kinds: []bench.Kind{bench.Write}}
	if under.CAS {
		k.kinds = append(k.kinds, bench.CAS)
	}
	if under.Txns {
		k.kinds = append(k.kinds, bench.Transact)
	}
	if err := k.round(); err != nil {
		return err
	}
	if under.Restarts {
		if err := k.acrossRestarts(); err != nil {
			return fmt.Errorf("after a restart, %w", err)
		}
	}
	if under.Failovers {
		if err := k.acrossFailovers(); err != nil {
			return fmt.Errorf("after a change of leader, %w", err)
		}
	}
	return c.compareReplicas()
}

// A checker repeats commands that have been overwritten. A second application then shows in the key's value.
type checker struct {
	*cluster
	kinds   []bench.Kind
	earlier []overwritten // the commands of the last round
	lastID  uint64
}

// An overwritten command replaced the value before, and was replaced by the value after.
type overwritten struct {
	replica.Call
	before, after uint64
}

// newID returns an unused number for a session, a key or a value.
func (k *checker) newID() uint64 {
	k.lastID++
	return k.lastID
}

// command returns the first command of a new session, which replaces the value before.
func (k *checker) command(kind bench.Kind, key, before uint64) replica.Call {
	id := k.newID()
	op := bench.Op{Kind: kind, Key: key, Arg: id, Size: bench.MinValueSize}
	switch kind {
	case bench.CAS:
		op.Expect = before
	case bench.Transact:
		op.Txn = &bench.Txn{Micros: []bench.Micro{{Kind: bench.Read, Key: key}, {Kind: bench.Write, Key: key, Arg: id}}}
	}
	return replica.Call{Session: id, Seq: 1, Op: op}
}

func (k *checker) write(key uint64) replica.Call { return k.command(bench.Write, key, bench.IdleValue) }

// round repeats the commands of the last round at the current leader, and then new ones of each kind.
func (k *checker) round() error {
	for _, o := range k.earlier {
		if err := k.repeat(o); err != nil {
			return err
		}
	}
	k.earlier = nil
	for _, kind := range k.kinds {
		o, err := k.repeatInFlight(kind)
		if err != nil {
			return err
		}
		if err := k.repeat(o); err != nil {
			return err
		}
		k.earlier = append(k.earlier, o)
	}
	return k.repeatLate()
}

// repeatInFlight submits a command, a write to its key, and the command again, before the first has been committed.
func (k *checker) repeatInFlight(kind bench.Kind) (overwritten, error) {
	key := k.newID()
	first, last := k.write(key), k.write(key)
	o := overwritten{Call: k.command(kind, key, first.Op.Arg), before: first.Op.Arg, after: last.Op.Arg}
	if _, err := k.do(first); err != nil {
		return o, err
	}
	for _, call := range []replica.Call{o.Call, last, o.Call} {
		k.submit(call)
		time.Sleep(k.latency() / 4)
	}
	return o, k.unchanged(o)
}

// repeat submits a command again that has been applied. It must get the original's response.
func (k *checker) repeat(o overwritten) error {
	reply, err := k.do(o.Call)
	if err != nil {
		return err
	}
	found := reply.Value
	if reply.Txn != nil && len(reply.Txn.Found) > 0 {
		found = reply.Txn.Found[0].Value
	}
	if o.Op.Kind != bench.Write && found != o.before {
		return fmt.Errorf("a repeated %s got a different response", o.Op.Kind)
	}
	return k.unchanged(o)
}

// repeatLate submits a command again after the next one of its session, as a delayed message does.
func (k *checker) repeatLate() error {
	key := k.newID()
	first, next := k.write(key), k.write(key)
	next.Session, next.Seq = first.Session, first.Seq+1
	for _, call := range []replica.Call{first, next} {
		if _, err := k.do(call); err != nil {
			return err
		}
	}
	k.submit(first)
	return k.unchanged(overwritten{Call: first, after: next.Op.Arg})
}

// unchanged checks that a command is still overwritten once all submitted commands have been applied.
func (k *checker) unchanged(o overwritten) error {
	if _, err := k.do(k.write(k.newID())); err != nil {
		return err
	}
	reply, err := k.do(replica.Call{Session: k.newID(), Op: bench.Op{Kind: bench.Read, Key: o.Op.Key}})
	if err == nil && reply.Value != o.after {
		return fmt.Errorf("a repeated %s changed its key again", o.Op.Kind)
	}
	return err
}

// acrossRestarts restarts one node after another, so that none remembers a command only in memory.
func (k *checker) acrossRestarts() error {
	for _, node := range k.Nodes() {
		if err := k.Crash(node); err != nil {
			return err
		}
		if err := k.Restart(context.Background(), node); err != nil {
			return err
		}
		if _, err := k.do(k.write(k.newID())); err != nil {
			return err
		}
		time.Sleep(k.timing.Election) // the node catches up
	}
	return k.round()
}

// acrossFailovers replaces the leader until every node has led. The system chooses the successor, and may have none.
func (k *checker) acrossFailovers() error {
	const triesPerNode = 4
	led := map[string]bool{k.leader(): true}
	for range triesPerNode * len(k.Nodes()) {
		if len(led) == len(k.Nodes()) {
			break
		}
		replaced, err := k.replaceLeader()
		if err != nil || !replaced {
			return err
		}
		led[k.leader()] = true
		if err := k.round(); err != nil {
			return err
		}
		k.reconnect()
	}
	return nil
}
