package contact

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/internal/humanize"
	"nines/internal/sleep"
	"nines/results"
)

// A Client is the client of a system, and the endpoints of an existing cluster that it is for.
type Client struct {
	Server server.Server
	Site   *endpoints.Site
	System *registry.System
	Access registry.Existing // its setting endpoints is the text of Site

	discovered bool // the cluster itself has named the nodes
}

// Open returns a client for the setting endpoints, which also decides on TLS.
func Open(sys *registry.System, access registry.Existing) (*Client, error) {
	site, err := endpoints.Parse(access.Settings["endpoints"])
	if err != nil {
		return nil, err
	}
	access.TLS = site.TLS
	s, err := sys.Join(access)
	if err != nil {
		return nil, err
	}
	return &Client{Server: s, Site: site, System: sys, Access: access}, nil
}

// OpenWhole is [Open] followed by [Client.Discover].
func OpenWhole(ctx context.Context, sys *registry.System, access registry.Existing) (*Client, error) {
	given, err := Open(sys, access)
	if err != nil {
		return nil, err
	}
	whole, err := given.Discover(ctx)
	if whole != given {
		_ = given.Server.Close() // it has only read
	}
	return whole, err
}

// Discover returns a new client for the whole cluster that the endpoints are part of. It returns c itself if there is
// no such cluster, or if no endpoint has said so in time. The first requests of a [Target] then explain why.
func (c *Client) Discover(ctx context.Context) (*Client, error) {
	if c.discovered {
		return c, nil
	}
	ctx, cancel := context.WithTimeout(ctx, RetryTime)
	defer cancel()
	all := allEndpoints(ctx, c.Server, c.Access.Settings["endpoints"])
	if all == "" {
		return c, nil
	}
	access := c.Access
	access.Settings = maps.Clone(access.Settings)
	access.Settings["endpoints"] = all
	whole, err := Open(c.System, access)
	if err != nil {
		return nil, err
	}
	whole.discovered = true
	return whole, nil
}

// allEndpoints returns the endpoints of all members, which are reached in the same way as the given ones, or "".
func allEndpoints(ctx context.Context, client any, given string) string {
	find := server.FuncsOf(client).Members
	seeds, err := endpoints.Parse(given)
	if find == nil || err != nil {
		return ""
	}
	members, err := find(ctx, seeds.Places())
	if err != nil || len(members) == 0 {
		return ""
	}
	members = seedsFirst(members, seeds.Places())
	items := make([]string, len(members))
	for i, at := range members {
		like := cmp.Or(at.ConnString, seeds.Places()[0].ConnString, urlScheme.FindString(given))
		items[i] = at.Name + "=" + withAddress(like, at.Client)
	}
	return strings.Join(items, ",")
}

// seedsFirst keeps the seeds in their positions, and names the other members after theirs, because the target n4 of a
// fault is the fourth node. A seed that is no member, such as a load balancer, yields its position if that moves no
// other seed.
func seedsFirst(members, seeds []host.Place) (all []host.Place) {
	var given, found []host.Place
	for _, at := range members {
		if indexOf(seeds, at.Name) >= 0 {
			given = append(given, at)
		} else {
			found = append(found, at)
		}
	}
	for left := len(members); left > 0; {
		var at host.Place
		if len(all) < len(seeds) {
			at = seeds[len(all)]
		}
		switch i := indexOf(given, at.Name); {
		case i >= 0:
			at = given[i]
			left--
		case len(found) > 0:
			at = found[0]
			found = found[1:]
			left--
			at.Name = fmt.Sprint("n", len(all)+1)
			for !slices.Contains([]int{-1, len(all)}, indexOf(seeds, at.Name)) {
				at.Name += "x"
			}
		default:
			at.ConnString = members[0].ConnString // all endpoints must have the same scheme
		}
		all = append(all, at)
	}
	return all
}

func indexOf(places []host.Place, name string) int {
	return slices.IndexFunc(places, func(at host.Place) bool { return at.Name == name })
}

var urlScheme = regexp.MustCompile(`[a-z]+://`)

// withAddress replaces the host and the port in a URL, which may be empty. It leaves the rest as it is written.
func withAddress(url, address string) string {
	scheme, rest, ok := strings.Cut(url, "://")
	if !ok {
		return address
	}
	end := strings.IndexAny(rest+"/", "/?#")
	user := rest[:strings.LastIndex(rest[:end], "@")+1]
	return scheme + "://" + user + address + rest[end:]
}

// DescribeShards says which shards and nodes a cluster has. The lines after the first are indented.
func DescribeShards(shards []results.Shard, nodes []host.Place) string {
	address := make(map[string]string)
	for _, at := range nodes {
		address[at.Name] = at.Client
	}
	var names, lines []string
	for _, s := range shards {
		names = append(names, s.Name)
		members := make([]string, len(s.Nodes))
		for i, node := range s.Nodes {
			members[i] = fmt.Sprintf("%s (%s)", node, address[node])
		}
		lines = append(lines, "  "+s.Name+": "+cmp.Or(strings.Join(members, ", "), "no known node"))
	}
	found := "found " + humanize.Count(len(shards), "shard")
	if !slices.ContainsFunc(shards, func(s results.Shard) bool { return len(s.Nodes) > 0 }) {
		return found + ": " + strings.Join(names, ", ")
	}
	return found + " on " + humanize.Count(len(nodes), "node") + ":\n" + strings.Join(lines, "\n")
}

// AwaitStatus waits for at most [GlanceTime] until a node has responded to a status request. A sharded cluster then
// has a map.
func (t *Target) AwaitStatus(ctx context.Context) {
	in, ok := t.Cluster.(bench.Inspector)
	if !ok {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, GlanceTime)
	defer cancel()
	up := func(node string) bool { return in.Status(node).Up }
	for !slices.ContainsFunc(t.Cluster.Nodes(), up) && sleep.For(ctx, retryInterval/10) {
	}
}
