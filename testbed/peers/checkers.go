package main

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"nines/analysis/linear"
	"nines/bench"
)

// checkers compares the time to check a linearizable register history.
//
// Each checker gets the history in its native form. The history favors porcupine: every operation
// completes, and its model partitions the history by key.
func checkers() comparison {
	c := comparison{ours: []candidate{{name: "nines"}}, theirs: []candidate{{name: "porcupine"}}}
	var zones, search []func() error
	for _, ops := range []int{10_000, 100_000, 1_000_000} {
		c.metrics = append(c.metrics, metric{what: fmt.Sprintf("check of %s operations, ms", digits(float64(ops), 3)), lowerIsBetter: true})
		history := registers(ops, 16, 100)
		theirs := accesses(history)
		zones = append(zones, func() error { return byZones(history) })
		search = append(search, func() error { return bySearch(theirs) })
	}
	c.ours[0].work = func() ([]float64, error) { return milliseconds(zones) }
	c.theirs[0].work = func() ([]float64, error) { return milliseconds(search) }
	return c
}

// milliseconds returns the duration of each function.
func milliseconds(work []func() error) ([]float64, error) {
	var took []float64
	for _, do := range work {
		began := time.Now()
		if err := do(); err != nil {
			return nil, err
		}
		took = append(took, 1000*time.Since(began).Seconds())
	}
	return took, nil
}

func byZones(history []bench.Sample) error {
	if r := linear.Check(context.Background(), history, linear.Options{}); r.Verdict != linear.OK {
		return fmt.Errorf("a history of %d operations is %v: %s", len(history), r.Verdict, r.Why)
	}
	return nil
}

func bySearch(history []porcupine.Operation) error {
	if r := porcupine.CheckOperationsTimeout(register, history, time.Minute); r != porcupine.Ok {
		return fmt.Errorf("a history of %d operations is %v", len(history), r)
	}
	return nil
}

// An access is the input of porcupine's register model. The value is boxed in advance, so that steps do
// not allocate.
type access struct {
	key   uint64
	write bool
	value any
}

func accesses(history []bench.Sample) []porcupine.Operation {
	ops := make([]porcupine.Operation, len(history))
	for i := range history {
		s := &history[i]
		a := &access{key: s.Key, write: s.Kind == bench.Write, value: s.Result}
		if a.write {
			a.value = s.Arg
		}
		ops[i] = porcupine.Operation{Input: a, Call: int64(s.Sent), Return: int64(s.Done)}
	}
	return ops
}

// register is porcupine's model of one key, as a read-write register.
var register = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[uint64][]porcupine.Operation{}
		for _, op := range history {
			key := op.Input.(*access).key
			byKey[key] = append(byKey[key], op)
		}
		return slices.Collect(maps.Values(byKey))
	},
	Init: func() any { return bench.IdleValue },
	Step: func(state, input, _ any) (bool, any) {
		if a := input.(*access); a.write || a.value == state {
			return true, a.value
		}
		return false, state
	},
	Hash: func(state any) uint64 { return state.(uint64) },
}

// registers returns a linearizable history of sequential clients that read and write random keys. The
// operations take effect in slice order, one microsecond apart.
func registers(ops, clients, keys int) []bench.Sample {
	rng := rand.New(rand.NewPCG(1, 2))
	values := make([]uint64, keys)
	history := make([]bench.Sample, ops)
	for i := range history {
		effect := time.Duration(i) * time.Microsecond
		around := func() time.Duration { return time.Duration(rng.Int64N(int64(clients) * int64(time.Microsecond) / 2)) }
		s := bench.Sample{
			Sent: effect - around(), Done: effect + around(), Session: uint64(i%clients) + 1,
			Key: rng.Uint64N(uint64(keys)), Size: bench.MinValueSize, Kind: bench.Read, Outcome: bench.OK, Class: bench.Main,
		}
		s.Due = s.Sent
		if rng.IntN(2) == 0 {
			s.Kind, s.Arg = bench.Write, uint64(i)+1
			values[s.Key] = s.Arg
		} else {
			s.Result = values[s.Key]
		}
		history[i] = s
	}
	return history
}
