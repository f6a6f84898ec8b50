package syscheck

import (
	"context"
	"slices"
	"strings"

	"nines/internal/humanize"
	"nines/results"
	"nines/results/measure/shard"
)

// shards lists the shards of a sharded system.
func (c *Check) shards(context.Context) (string, error) {
	m := shard.MapOf(c.cluster)
	if m.PartialView != "" {
		return "", warning("the probes cannot cover every shard: %s", m.PartialView)
	}
	var parts []string
	for _, s := range m.Shards {
		if s.Nodes == nil {
			parts = append(parts, s.Name)
		} else {
			parts = append(parts, s.Name+" on "+humanize.All(s.Nodes))
		}
	}
	return strings.Join(parts, "; "), nil
}

// groups returns the nodes that share a leader: each shard that lists any, or else all nodes, without a name.
func (c *Check) groups() []results.Shard {
	if m := shard.MapOf(c.cluster); m != nil {
		withNodes := slices.DeleteFunc(slices.Clone(m.Shards), func(s results.Shard) bool { return s.Nodes == nil })
		if len(withNodes) > 0 {
			return withNodes
		}
	}
	return []results.Shard{{Nodes: c.cluster.Nodes()}}
}

// nextKeys returns an unused key of each shard that owns any.
func (c *Check) nextKeys() (keys []uint64) {
	m := shard.MapOf(c.cluster)
	if m == nil || len(m.Shards) == 0 {
		return []uint64{c.next()}
	}
	const maxTries = 1 << 16
	for i := range m.Shards {
		for range maxTries {
			if key := c.next(); m.Owner(key) == i {
				keys = append(keys, key)
				break
			}
		}
	}
	return keys
}

func without(nodes []string, node string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return n == node })
}
