package declared_test

import (
	"context"
	"slices"
	"testing"

	"nines/adapters/replica"
	"nines/adapters/system"
	"nines/bench"
	"nines/bench/run/declared"
	"nines/bench/run/setup"
)

// A forgetfulNode is one of a pair. After the entry rewindAt, the follower restores the snapshot that it took at keepUpTo.
type forgetfulNode struct {
	*replica.Node
	turn chan struct{} // held while an entry is replicated
}

const keepUpTo, rewindAt = 20, 30

type logEntry struct {
	index   uint64
	command []byte
}

func openForgetful(env replica.Env) (replica.Replica, error) {
	n := &forgetfulNode{Node: replica.NewNode(env), turn: make(chan struct{}, 1)}
	var old []byte
	n.HandleRequests(func(_ context.Context, _ string, request any) (response any, size int) {
		e := request.(logEntry)
		n.Apply(e.index, e.command)
		switch e.index {
		case keepUpTo:
			old = n.Snapshot()
		case rewindAt:
			n.Fail(n.Restore(old))
		}
		return "ok", 2
	})
	n.SetLeader("n1", 1)
	return n, nil
}

func (n *forgetfulNode) Submit(c replica.Call) error {
	leadership, end, err := n.Begin(c)
	if err != nil {
		return err
	}
	if c.Op.Kind == bench.Read {
		end(nil)
		return nil
	}
	n.Go(func(context.Context) {
		n.turn <- struct{}{}
		defer func() { <-n.turn }()
		e := logEntry{n.Status().Applied + 1, c.Command().AppendTo(nil)}
		_, err := n.Request(leadership, "n2", e, len(e.command))
		n.Apply(e.index, e.command)
		end(err)
	})
	return nil
}

func TestTrialRecordsTheCauseOfDivergence(t *testing.T) {
	pair := declared.Outside(system.System{Name: "pair", Open: openForgetful, Nodes: 2, Deduplicates: true}, nil)
	_, r, err := run(t, setup.Systems{pair}, "pair", "faults: [{at: 1s, for: 1s, fault: 'delay(all, 1ms)'}]")
	if err != nil {
		t.Fatal(err)
	}
	leader, follower := r.Facts.Statuses[0], r.Facts.Statuses[1]
	if leader.FirstDifference != 0 || follower.FirstDifference != keepUpTo+1 {
		t.Errorf("%+v, want the follower to differ from index %d on", r.Facts.Statuses, keepUpTo+1)
	}
	if !slices.ContainsFunc(r.Events, func(e bench.Event) bool { return e.Kind == bench.EventRewound && e.Detail == "from 30 to 20" }) {
		t.Errorf("no event of the rewind in %+v", r.Events)
	}
	if last := r.Positions[len(r.Positions)-1]; !slices.Equal(last.Digests, []uint64{leader.Digest, follower.Digest}) {
		t.Errorf("the last positions are %+v, and the statuses %+v", last, r.Facts.Statuses)
	}
}
