package sharded

import (
	"fmt"
	"slices"

	"nines/internal/humanize"
	"nines/results/measure/shard"
)

// A checkedMap is the declared map, and what it was checked against.
type checkedMap struct {
	shard.Map
	detected []*shard.Map // by shard: what its client has found out about the cluster, or nil
}

// ShardMap implements [shard.Mapper]. The shards are always the declared ones, because they decide the names of the
// keys. If the cluster itself says otherwise, the view is partial.
func (c *Client) ShardMap() *shard.Map {
	if m := c.latest.Load(); m != nil && c.isCurrent(m) {
		return &m.Map
	}
	c.mapping.Lock()
	defer c.mapping.Unlock()
	next := &checkedMap{Owner: c.owner, Routed: c.routed}
	if before := c.latest.Load(); before != nil {
		next.PartialView = before.PartialView
	}
	for _, g := range c.serving {
		found := g.funcs.Shards()
		next.Shards = append(next.Shards, g.shard.Shard)
		next.detected = append(next.detected, found)
		next.Routed = next.Routed || found != nil && found.Routed
	}
	if next.PartialView == "" {
		next.PartialView = c.contradiction(next.detected)
	}
	c.latest.Store(next)
	return &next.Map
}

func (c *Client) isCurrent(m *checkedMap) bool {
	for i, g := range c.serving {
		if g.funcs.Shards() != m.detected[i] {
			return false
		}
	}
	return true
}

// contradiction says how the maps that the clients have detected contradict the declaration, or returns "".
func (c *Client) contradiction(detected []*shard.Map) string {
	const remedy = "; correct the file's shards, or remove them so that nines finds the shards itself"
	declaredAs := make(map[string]string) // by the name of a detected shard
	for i, found := range detected {
		if found == nil {
			continue
		}
		if found.PartialView != "" || len(found.Shards) == 0 {
			return found.PartialView
		}
		declared := c.layout.Shards[i]
		if len(found.Shards) != len(detected) {
			return fmt.Sprintf("the cluster has %s, and the system file declares %d",
				humanize.Count(len(found.Shards), "shard"), len(detected)) + remedy
		}
		owner := c.soleOwner(i, found)
		if owner < 0 {
			return fmt.Sprintf("the keys of shard %s do not all belong to one shard of the cluster", declared.Name) + remedy
		}
		actual := found.Shards[owner]
		if other := declaredAs[actual.Name]; other != "" {
			return fmt.Sprintf("the keys of shards %s and %s belong to the same shard of the cluster", other, declared.Name) + remedy
		}
		declaredAs[actual.Name] = declared.Name
		for _, node := range declared.Nodes {
			if in := shard.OfNode(found.Shards, node); in >= 0 && in != owner {
				return fmt.Sprintf("node %s does not store the keys of shard %s", node, declared.Name) + remedy
			}
		}
	}
	return ""
}

// soleOwner returns the detected shard that owns a sample of the keys of a declared one, or -1 if there are several.
func (c *Client) soleOwner(declared int, found *shard.Map) int {
	const sampleSize = 64
	var owners []int
	for key := uint64(0); len(owners) < sampleSize; key++ {
		if c.owner(key) == declared {
			owners = append(owners, found.Owner(key))
		}
	}
	if len(slices.Compact(owners)) > 1 {
		return -1
	}
	return owners[0]
}
