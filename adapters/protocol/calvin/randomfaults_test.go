package calvin

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/sim"
	"nines/adapters/replica/step"
	"nines/analysis/txn"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/committest"
)

const ms = time.Millisecond

// sometimesAborts gives a fifth of the transactions an overdraft on some shard, which must undo their other writes.
type sometimesAborts struct {
	bench.Source
	rand *rand.Rand
}

func (s sometimesAborts) Next(op *bench.Op) bool {
	more := s.Source.Next(op)
	if s.rand.IntN(5) == 0 {
		op.Txn.Micros = append(op.Txn.Micros, overdraft(100+s.rand.Uint64N(10)))
	}
	return more
}

func overdraft(key uint64) bench.Micro {
	return bench.Micro{Kind: bench.Add, Key: key, Arg: ^uint64(0)}
}

// simulate checks a random world, in which the nodes of a shard must also agree at every point of their execution. It
// returns how many transactions the first node has executed.
func simulate(t *testing.T, seed uint64, overtakes bool) (executed uint64, err error) {
	rnd := rand.New(rand.NewPCG(seed, 9))
	cfg := config{epoch: time.Duration(5+5*rnd.IntN(2)) * ms, overtakes: overtakes}
	w := committest.ShardWorld(seed, func(groups raftshard.Config) step.New {
		cfg.Config = groups
		return cfg.newMachine
	}, System().Failpoints)
	w.Batch.MaxBytes = 200 * rnd.IntN(2)
	source := w.Source
	w.Source = func(client int) bench.Source { return sometimesAborts{source(client), rnd} }
	agreements := make([]sim.Agreement, w.Nodes/cfg.Replicas)
	w.Watch = func(node string, s bench.Status) {
		member := int(node[1] - '1')
		agreements[member/cfg.Replicas].Watch(node, s)
		if member == 0 {
			executed = s.Applied
		}
	}
	_, err = committest.CheckShards(t, w, txn.StrictSerializable)
	for _, a := range agreements {
		if a.Violation() != "" {
			err = errors.Join(err, errors.New(a.Violation()))
		}
	}
	return executed, err
}

func TestRandomFaults(t *testing.T) {
	t.Parallel()
	seeds := testenv.Seeds[uint64](40, 200)
	var total uint64
	for seed := range testenv.ConsecutiveSeeds(seeds) {
		executed, err := simulate(t, seed, false)
		if err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
		total += executed
	}
	t.Logf("the first node executed %d transactions", total)
	if total < 10*seeds {
		t.Error("that is too few for a meaningful test")
	}
}

func TestControlIsCaught(t *testing.T) {
	for seed := range testenv.ConsecutiveSeeds(20) {
		if _, err := simulate(t, seed, true); err != nil {
			t.Log(err)
			return
		}
	}
	t.Error("no simulation found the bug")
}
