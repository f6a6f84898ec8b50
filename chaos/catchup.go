package chaos

import (
	"time"

	"nines/bench"
)

// lookBack is how long before an injection the commit index is sampled. A node that has not applied that
// index by the injection has not caught up. Smaller lag is normal for a follower.
const lookBack = 500 * time.Millisecond

// inspector returns the cluster's inspector and nodes if the nodes share one log and report their
// status.
func (r *runner) inspector() (in bench.Inspector, nodes []string) {
	in, ok := r.Cluster.(bench.Inspector)
	if !ok || CapsOf(r.Cluster)&CanLead == 0 {
		return nil, nil
	}
	return in, r.Cluster.Nodes()
}

// commitIndex returns the highest commit index that any node of a shard knows, by the shard's index. The nodes
// that are in no shard have the index -1.
func (r *runner) commitIndex() map[int]uint64 {
	in, nodes := r.inspector()
	shards := shardsOf(r.Cluster)
	index := make(map[int]uint64)
	for i, n := range nodes {
		own := shardOfNode(shards, i)
		index[own] = max(index[own], in.Status(n).Committed)
	}
	return index
}

// laggingNodes returns the nodes that are down or have not applied their log up to its index.
func (r *runner) laggingNodes(index map[int]uint64) (list []string) {
	in, nodes := r.inspector()
	shards := shardsOf(r.Cluster)
	for i, n := range nodes {
		if s := in.Status(n); !s.Up || s.Applied < index[shardOfNode(shards, i)] {
			list = append(list, n)
		}
	}
	return list
}
