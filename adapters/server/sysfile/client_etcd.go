package sysfile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/etcd"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/internal/suggest"
)

// This file is the client of system files for servers that speak etcd's v3 gRPC API. Its sessions are
// those of the built-in etcd.

const etcdPort = 2379

// EtcdClient implements [wire.Client].
type EtcdClient struct {
	server.ClientFuncs // of etcd

	config wire.Config
	etcd   *etcd.Server
}

// NewEtcdClient returns a client. Its options are reads and route, as for the built-in etcd.
func NewEtcdClient(c wire.Config) (*EtcdClient, error) {
	for name := range c.Options {
		if name != "reads" && name != "route" {
			return nil, suggest.Unknown("option", name, []string{"reads", "route"})
		}
	}
	if c.Database != "" {
		return nil, errors.New("database: etcd has no databases: remove it")
	}
	if (c.User == "") != (c.Password == "") {
		return nil, errors.New("etcd needs both user and password, or neither")
	}
	settings, err := etcd.Parse(map[string]string{"reads": cmp.Or(c.Options["reads"], etcd.Linearizable), "route": c.Options["route"]})
	if err != nil {
		return nil, err
	}
	s := etcd.New(settings)
	if c.Existing != nil {
		s.BypassLearners = true
		if s.Access, err = etcd.ParseAccess(c.Existing.Getenv, c.Existing.TLS); err != nil {
			return nil, err
		}
	}
	if s.Access.User == "" {
		s.Access.User, s.Access.Password = c.User, c.Password
	}
	client := &EtcdClient{config: c, etcd: s}
	client.ClientFuncs = server.FuncsOf(s).MapPlaces(client.place)
	return client, nil
}

// place returns a node with the port at which it serves clients.
func (c *EtcdClient) place(at host.Place) host.Place {
	at.Client = c.config.Address(at, etcdPort)
	return at
}

// Supports implements [wire.Client].
func (*EtcdClient) Supports(kind bench.Kind) bool { return kind != bench.Receive }

// Setup implements [wire.Client]. There is nothing to create.
func (*EtcdClient) Setup(context.Context, []host.Place) error { return nil }

// Open returns the application's client if the route option is "hosts", and otherwise nil.
func (c *EtcdClient) Open(ctx context.Context, nodes []host.Place, w *host.World) (bench.Dialer, error) {
	for _, at := range nodes {
		_ = c.Ping(ctx, at) // this only learns the node's member ID, by which responses are attributed to it
	}
	return c.ClientFuncs.Open(ctx, nodes, w)
}

// Dial implements [wire.Client].
func (c *EtcdClient) Dial(ctx context.Context, at host.Place, keys string, session uint64) (bench.Client, error) {
	return c.etcd.Dial(ctx, c.place(at), keys, session)
}

// Ping implements [wire.Client].
func (c *EtcdClient) Ping(ctx context.Context, at host.Place) error {
	_, err := c.etcd.Status(ctx, c.place(at))
	return err
}

// Query implements [wire.Client]. The only query is "status". Its result is a line such as
// "leader=n2 term=5 applied=1042", where the name is empty if the node knows no leader.
func (c *EtcdClient) Query(ctx context.Context, at host.Place, query string) (string, error) {
	if strings.TrimSpace(query) != "status" {
		return "", fmt.Errorf("query %q: the etcd protocol has only the query status: %w", query, errors.ErrUnsupported)
	}
	s, err := c.etcd.Status(ctx, c.place(at))
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("leader=%s term=%d applied=%d", s.Leader, s.Term, s.Applied), nil
}

// Close implements [wire.Client].
func (c *EtcdClient) Close() error { return c.etcd.Close() }
