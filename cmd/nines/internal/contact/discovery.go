package contact

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/bench"
	"nines/internal/base/humanize"
	"nines/internal/base/sleep"
	"nines/internal/optional"
	"nines/results"
)

// Discover returns the endpoints of the whole cluster that the given endpoints are part of. Its nodes are reached in
// the same way as the given ones. It returns "" if there is no such cluster, or if no endpoint has said so. The first
// requests of a [Target] then explain why.
func Discover(ctx context.Context, client any, given string) string {
	find := optional.Of(client).Members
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

// seedsFirst returns the seeds, followed by the other members. Those are named after their position, because the
// target n4 of a fault is the fourth node.
func seedsFirst(members, seeds []host.Place) []host.Place {
	all := slices.Clone(seeds)
	isSeed := func(name string) bool {
		return slices.ContainsFunc(seeds, func(at host.Place) bool { return at.Name == name })
	}
	for _, at := range members {
		if isSeed(at.Name) {
			continue
		}
		for at.Name = fmt.Sprint("n", len(all)+1); isSeed(at.Name); {
			at.Name += "x"
		}
		all = append(all, at)
	}
	return all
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
		if len(members) > 0 {
			lines = append(lines, "  "+s.Name+": "+strings.Join(members, ", "))
		}
	}
	found := "found " + humanize.Count(len(shards), "shard")
	if len(lines) == 0 {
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
