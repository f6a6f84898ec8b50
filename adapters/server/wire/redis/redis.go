// Package redis is the client of system files for servers that speak Redis's protocol. Its sessions are those
// of an existing Redis: each uses its own node unless that is a replica, or the cluster client if the nodes
// belong to a Redis Cluster.
//
// Only refusals such as READONLY, LOADING and CLUSTERDOWN count as having had no effect.
//
// This package is an implementation detail of nines.
package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"nines/internal/suggest"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/redis"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/internal/command"
)

const defaultPort = 6379

// Client implements [wire.Client].
type Client struct {
	server.ClientFuncs // of the cluster

	config  wire.Config
	cluster *redis.There
	roles   *wire.Poller
	world   *host.World // set by Attach; its places have their ports
}

// New returns a [*Client]. Its only option is wait, the number of replicas that must acknowledge each write.
//
// The result is an interface, because a package that can reach the types of go-redis compiles wrappers
// for all their methods, which takes seconds.
func New(c wire.Config) (wire.Client, error) {
	for name := range c.Options {
		if name != "wait" {
			return nil, suggest.Unknown("option", name, []string{"wait"})
		}
	}
	wait, err := strconv.ParseUint(cmp.Or(c.Options["wait"], "0"), 10, 16)
	if err != nil {
		return nil, fmt.Errorf("wait: %q: want a number of replicas, such as 1", c.Options["wait"])
	}
	if _, err := strconv.ParseUint(cmp.Or(c.Database, "0"), 10, 31); err != nil {
		return nil, fmt.Errorf("database: %q: want a number, such as 0", c.Database)
	}
	var access redis.Access
	if c.Existing != nil {
		if access, err = redis.ParseAccess(c.Existing.Getenv, c.Existing.TLS); err != nil {
			return nil, err
		}
	}
	access.User, access.Password = cmp.Or(access.User, c.User), cmp.Or(access.Password, c.Password)
	cluster := redis.NewThere(redis.Config{Wait: int(wait)}, access)
	if cluster.Started = c.Existing == nil; !cluster.Started {
		cluster.ReadOnly, cluster.Timeout = c.Existing.ReadOnly, c.Existing.Timeout
	}
	client := &Client{config: c, cluster: cluster}
	client.ClientFuncs = server.FuncsOf(cluster).MapPlaces(client.place)
	client.LogPhrases = nil // many other servers speak the protocol
	client.roles = wire.NewPoller(client.status)
	return client, nil
}

// place returns a node with its port, and with the file's database unless the endpoint is a URL.
func (c *Client) place(at host.Place) host.Place {
	at.Client = c.config.Address(at, defaultPort)
	at.ConnString = cmp.Or(at.ConnString, "redis://"+at.Client+"/"+cmp.Or(c.config.Database, "0"))
	return at
}

func (c *Client) status(ctx context.Context, at host.Place) (bench.Status, error) {
	return c.cluster.Status(ctx, c.place(at))
}

// Supports implements [wire.Client].
func (*Client) Supports(kind bench.Kind) bool {
	return kind == bench.Read || kind == bench.Write || kind == bench.CAS
}

// Setup implements [wire.Client]. It succeeds once a node is a master. A Redis Cluster that nines has started
// has its shards by now.
func (c *Client) Setup(ctx context.Context, nodes []host.Place) error {
	if c.cluster.ReadOnly {
		return nil
	}
	if err := c.roles.FindPrimary(ctx, nodes); err != nil || c.world == nil || c.config.Existing != nil {
		return err
	}
	return c.cluster.Attach(c.world)
}

// Dial implements [wire.Client].
func (c *Client) Dial(ctx context.Context, at host.Place, keys string, id uint64) (bench.Client, error) {
	c.roles.Add(at)
	return c.cluster.Dial(ctx, c.place(at), keys, id)
}

// Ping implements [wire.Client]. It fails while the server loads its data.
func (c *Client) Ping(ctx context.Context, at host.Place) error {
	_, err := c.Query(ctx, at, "ping")
	return err
}

// Query implements [wire.Client]. The command is split into words as by a shell. The result has a line for
// each element of the reply.
func (c *Client) Query(ctx context.Context, at host.Place, query string) (string, error) {
	words, err := command.Words(query)
	if err != nil {
		return "", err
	}
	reply, err := c.cluster.Command(ctx, c.place(at), words)
	if errors.Is(err, goredis.Nil) {
		return "", nil
	}
	return strings.Join(lines(reply), "\n"), err
}

// lines flattens a reply. Each entry of a map is one line, with a space after the key.
func lines(reply any) (all []string) {
	switch r := reply.(type) {
	case nil:
		return []string{""}
	case []any:
		for _, element := range r {
			all = append(all, lines(element)...)
		}
		return all
	case map[any]any:
		for key, value := range r {
			all = append(all, fmt.Sprint(key, " ", strings.Join(lines(value), " ")))
		}
		slices.Sort(all)
		return all
	}
	return []string{strings.TrimSpace(strings.ReplaceAll(fmt.Sprint(reply), "\r\n", "\n"))}
}

// Close implements [wire.Client].
func (c *Client) Close() error {
	c.roles.Stop()
	return c.cluster.Close()
}
