package twopc_test

import (
	"testing"

	"nines/adapters/commit"
	"nines/adapters/protocol/twopc"
	"nines/adapters/replica"
	"nines/adapters/replica/step"
	"nines/bench"
)

func emptyReplica(t testing.TB) *commit.Replica {
	r, err := commit.NewReplica(step.Config{Members: []string{"s1"}}, twopc.Variant{}.Rules, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// entriesOfWrites returns what a leader replicates when it writes one key n times.
func entriesOfWrites(t testing.TB, n uint64) (entries [][]byte, leader *commit.Node) {
	leader, err := emptyReplica(t).Lead(0)
	if err != nil {
		t.Fatal(err)
	}
	var in step.Input
	for i := range n + 1 {
		var out step.Output
		leader.Step(in, &out)
		entries = append(entries, leader.Entry(out.Records))
		in = step.Input{Messages: out.After, Calls: []replica.Call{{Op: bench.Op{Kind: bench.Write, Arg: i + 1, Size: 8}}}}
	}
	return entries, leader
}

func TestReplicaFollowsItsLeaderWithoutGrowing(t *testing.T) {
	var sizes []int
	for _, writes := range []uint64{10, 100} {
		entries, leader := entriesOfWrites(t, writes)
		r := emptyReplica(t)
		for _, e := range entries {
			if err := r.Apply(e, 0); err != nil {
				t.Fatal(err)
			}
		}
		if got := r.Status(); got.Applied != writes || got.Digest != leader.Status().Digest {
			t.Errorf("the replica has %+v, and its leader %+v", got, leader.Status())
		}
		sizes = append(sizes, len(r.Snapshot()))
	}
	if sizes[0] != sizes[1] {
		t.Errorf("the snapshots have %v bytes", sizes)
	}
}

func FuzzReplicaApply(f *testing.F) {
	entries, _ := entriesOfWrites(f, 2)
	for _, e := range entries {
		f.Add(e)
	}
	f.Fuzz(func(t *testing.T, entry []byte) {
		if emptyReplica(t).Apply(entry, 0) == nil && emptyReplica(t).Apply(entry[:len(entry)-1], 0) == nil {
			t.Error("a truncated entry is accepted")
		}
	})
}
