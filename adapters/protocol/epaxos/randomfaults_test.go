package epaxos

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/analysis/linear"
	"nines/analysis/txn"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/committest"
)

const ms = time.Millisecond

// randomWorld has every kind of fault, also just after a decision. Half of the worlds run transactions.
func randomWorld(seed uint64, machines step.New) sim.Config {
	rnd := rand.New(rand.NewPCG(seed, 9))
	sizes := []int{1, 2, 3, 3, 3, 4, 5, 5, 5, 5, 6, 7, 7}
	w := sim.Rough(seed, sizes[rnd.IntN(len(sizes))], machines)
	w.Abandon = 60 * ms
	w.Network.Drop = rnd.Float64() * 0.3
	if rnd.IntN(2) == 0 {
		lists := committest.World(seed, machines)
		w.Source, w.Finals = lists.Source, lists.Finals
	} else {
		w.Clients = 2 + rnd.IntN(8)
	}
	for at := 50 * ms; at < w.Duration; at += 100 * ms {
		harm := []sim.Harm{sim.Kill, sim.Isolate, sim.Mute}[rnd.IntN(3)]
		w.Faults = append(w.Faults, sim.Fault{At: at, For: 90 * ms, Point: pointDecided, Do: harm, Whom: sim.Here})
	}
	return w
}

// simulate runs a world, and checks what its clients saw and how its replicas ended.
func simulate(t *testing.T, w sim.Config) (sim.History, error) {
	h, err := sim.Run(w)
	if err != nil {
		return h, err
	}
	if h.Rest == bench.Never {
		return h, fmt.Errorf("the cluster did not quiesce: %+v", h.Statuses)
	}
	if len(h.Txns) > 0 {
		if r := txn.Check(t.Context(), h.Samples, h.Txns, txn.Options{Nodes: h.Nodes}); r.Verdict == txn.Illegal {
			return h, errors.New(r.Why)
		}
	} else if r := linear.Check(t.Context(), h.Samples, linear.Options{}); r.Verdict == linear.Illegal {
		return h, errors.New(r.Why)
	}
	for _, s := range h.Statuses {
		if first := h.Statuses[0]; s.Applied != first.Applied || s.Digest != first.Digest {
			return h, fmt.Errorf("two replicas differ: %+v and %+v", first, s)
		}
	}
	return h, nil
}

// unfinished returns an error if a node has work left.
func (n *node) unfinished() error {
	for k := range n.rows {
		if r := &n.rows[k]; r.executed != r.top || len(r.gaps) > 0 {
			return fmt.Errorf("node %d has executed %d of %d instances of row %d", n.self, r.executed, r.top, k)
		}
	}
	if n.requests.unanswered != 0 {
		return fmt.Errorf("node %d has %d unanswered requests", n.self, n.requests.unanswered)
	}
	return nil
}

func TestRandomFaults(t *testing.T) {
	seeds := testenv.Seeds(60, 2000)
	commands, validations := 0, 0
	for seed := range testenv.ConsecutiveSeeds(seeds) {
		a := newAudit()
		_, err := simulate(t, randomWorld(seed, a.machines(noBug)))
		for _, n := range a.nodes {
			err = errors.Join(err, n.unfinished())
		}
		if err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
		commands += len(a.commands)
		validations += a.sent[msgValidate]
	}
	t.Logf("%d commands, %d requests for validation", commands, validations)
	if commands < 20*seeds || validations < seeds {
		t.Error("that is too few for a meaningful test")
	}
}

func TestCheckersCatchTheControl(t *testing.T) {
	for seed := range testenv.ConsecutiveSeeds(100) {
		if _, err := simulate(t, randomWorld(seed, machines(ignoresFastPath))); err != nil {
			t.Logf("seed %d: %v", seed, err)
			return
		}
	}
	t.Error("no history shows the planted bug")
}
