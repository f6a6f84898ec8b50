package declared

import (
	"cmp"
	"fmt"
	"slices"

	"nines/adapters/system"
	"nines/results"
)

// checkSize returns an error if the declaration does not hold for a cluster of that size.
func checkSize(s *system.System, nodes int) error {
	if s.CheckNodes != nil {
		if err := s.CheckNodes(nodes); err != nil {
			return err
		}
	}
	voters := cmp.Or(s.Replicas, nodes)
	needed := max(s.Quorum.Elect, s.Quorum.Serve)
	switch {
	case s.Replicas > 0 && nodes%s.Replicas != 0:
		return fmt.Errorf("%d nodes cannot form shards of System.Replicas: set nodes to a multiple of %d", nodes, s.Replicas)
	case needed > voters:
		return fmt.Errorf("System.Quorum needs %d nodes, but only %d vote: use more nodes, or a smaller quorum", needed, voters)
	case s.Sharded:
		return checkOwner(s.Owner, nodes/max(s.Replicas, 1))
	}
	return nil
}

// checkOwner tries keys of every magnitude. The workloads and the probes search for a key of each shard, so one without
// keys would make them hang.
func checkOwner(owner func(key uint64, shards int) int, shards int) error {
	const keysPerShard = 64
	for _, first := range []uint64{0, 1 << 32, 1 << 63} {
		hasKey := make([]bool, shards)
		last := first + keysPerShard*uint64(shards)
		for key := first; key <= last; key++ {
			i := owner(key, shards)
			if i < 0 || i >= shards {
				return fmt.Errorf("System.Owner(%d, %d) returned %d: want a shard from 0 to %d", key, shards, i, shards-1)
			}
			hasKey[i] = true
		}
		if i := slices.Index(hasKey, false); i >= 0 {
			const format = "System.Owner gives shard %d of %d no key from %d to %d: want adjacent keys in different shards, as with a hash"
			return fmt.Errorf(format, i, shards, first, last)
		}
	}
	return nil
}

// Tolerance returns a function that gives the failures which a cluster of some size should survive.
func Tolerance(s *system.System) func(nodes int) results.Tolerance {
	return func(nodes int) results.Tolerance { return tolerance(s, nodes) }
}

func tolerance(s *system.System, nodes int) results.Tolerance {
	if nodesAreShards(s) {
		return results.Tolerance{
			Serve: 1, Elect: 1, Reads: 1, Formula: "0",
			Source: "one copy of each key, on its shard: any failure makes some keys unavailable; with k nodes down, (n−k)/n of the keys are served",
		}
	}
	voters := cmp.Or(s.Replicas, nodes)
	t := results.Tolerance{
		Serve:   quorumSize(s.Quorum.Serve, voters),
		Elect:   quorumSize(s.Quorum.Elect, voters),
		Formula: formula(s),
		Source:  cmp.Or(s.Quorum.Source, "the system's declaration"),
	}
	t.Killed = voters - max(t.Serve, t.Elect) // the leader may be among them
	t.Reads = t.Serve
	if s.Guarantees.Reads == system.LocalReads {
		t.Reads = 1
	}
	return t
}

func quorumSize(declared, voters int) int {
	switch declared {
	case system.Majority:
		return voters/2 + 1
	case system.All:
		return voters
	}
	return declared
}

// formula returns the number of arbitrary nodes that may fail.
func formula(s *system.System) string {
	voters, scope := "n", ""
	if s.Sharded {
		voters, scope = "replicas", " in each shard"
	}
	switch q := s.Quorum; {
	case q.Elect == system.All || q.Serve == system.All:
		return "0"
	case q.Elect == system.Majority && q.Serve == system.Majority:
		return "⌊(" + voters + "−1)/2⌋" + scope
	}
	return voters + " − max(P1, P2)" + scope
}
