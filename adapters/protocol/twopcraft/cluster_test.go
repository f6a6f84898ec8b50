package twopcraft

import (
	"testing"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/step"
	"nines/testbed/support/committest"
)

// The nodes of a cluster. The first three are shard 0.
const (
	n1 = iota
	n2
	n3
	n4
	n5
)

type cluster struct{ *committest.ShardCluster }

func newCluster(t *testing.T) *cluster {
	t.Helper()
	return &cluster{committest.NewShardCluster(t, func(groups raftshard.Config) step.New { return New(Config{Config: groups}) })}
}
