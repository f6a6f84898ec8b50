package epaxos

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"nines/adapters/kv"
	"nines/adapters/replica"
	"nines/bench"
	"nines/internal/testenv"
)

func callOf(seq uint64, op bench.Op) *replica.Call {
	op.Arg, op.Size = seq, 16
	return &replica.Call{Seq: seq, Op: op}
}

func (s *store) run(t *testing.T, call *replica.Call) (bench.Reply, error) {
	c, err := s.decode(s.encode(call))
	if err != nil {
		t.Fatal(err)
	}
	return s.apply(c)
}

func TestStoreRespondsLikeTheSharedStateMachine(t *testing.T) {
	kinds := []bench.Kind{bench.Read, bench.Write, bench.CAS, bench.Append, bench.List, bench.Pop, bench.Add}
	for seed := range testenv.SeedRange(100, 3000) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		micro := func() bench.Micro { return bench.Micro{Kind: kinds[rnd.IntN(len(kinds))], Key: rnd.Uint64N(8), Arg: 1} }
		s, model := newStore(1), kv.New()
		for seq := uint64(1); seq < 50; seq++ {
			key := rnd.Uint64N(8)
			ops := []bench.Op{write(key), {Kind: bench.CAS, Key: key}, scan(key, 3), transaction(micro(), micro(), micro())}
			call := callOf(seq, ops[rnd.IntN(len(ops))])
			got, err := s.run(t, call)
			_, want, wantErr := model.Apply(seq, call.Command().AppendTo(nil))
			if !reflect.DeepEqual(got, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
				t.Fatalf("seed %d: %+v returned %+v, %v, want %+v, %v", seed, call.Op, got, err, want, wantErr)
			}
		}
	}
}

func TestDigestDependsOnlyOnTheOrderOfConflicts(t *testing.T) {
	after := func(calls ...*replica.Call) *store {
		s := newStore(1)
		for _, call := range calls {
			if _, err := s.run(t, call); err != nil {
				t.Fatal(err)
			}
		}
		return s
	}
	a, b, c, other := callOf(1, write(1)), callOf(2, write(1)), callOf(3, write(1)), callOf(4, write(2))
	want := after(a, b, c, other).digest
	if after(a, other, b, c).digest != want {
		t.Error("the order of independent writes changes the digest")
	}
	if after(b, a, c, other).digest == want {
		t.Error("the digest hides the order of overwritten values")
	}
	merged := after(a, b, c)
	merged.merge(after(a, other))
	if merged.digest != want || merged.applied != 4 {
		t.Error("a merge of two stores that each lack a write does not have all writes")
	}
}
