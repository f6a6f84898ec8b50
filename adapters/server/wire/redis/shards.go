package redis

import (
	"context"
	"slices"

	"nines/adapters/host"
)

// A site is a site whose places have the port and the database of the system file.
type site struct {
	host.Site
	places []host.Place
}

// Places implements [host.Site].
func (s site) Places() []host.Place { return s.places }

func (c *Client) places(nodes []host.Place) (all []host.Place) {
	for _, at := range nodes {
		all = append(all, c.place(at))
	}
	return all
}

// Attach tells the client the nodes and the prefix of the keys. Nodes that nines starts are not running yet, so
// [Client.Setup] looks for their shards.
func (c *Client) Attach(w *host.World) error {
	c.world = &host.World{Nodes: w.Nodes, Keys: w.Keys, Site: site{w.Site, c.places(w.Site.Places())}}
	if c.config.Existing == nil {
		return nil
	}
	return c.cluster.Attach(c.world)
}

// Members returns all nodes of the Redis Cluster that the seeds belong to, or nil if they belong to none.
func (c *Client) Members(ctx context.Context, seeds []host.Place) ([]host.Place, error) {
	members, err := c.cluster.Members(ctx, c.places(seeds))
	for i, m := range members {
		if seeds[0].ConnString == "" && m.ConnString == c.place(host.Place{Client: m.Client}).ConnString {
			members[i].ConnString = "" // the user gave no URL
		}
		same := func(seed host.Place) bool { return c.place(seed).ConnString == m.ConnString }
		if j := slices.IndexFunc(seeds, same); j >= 0 {
			members[i] = seeds[j]
		}
	}
	return members, err
}
