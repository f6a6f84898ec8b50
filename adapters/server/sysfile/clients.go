package sysfile

import (
	"fmt"

	"nines/adapters/server/internal/maelstrom"
	"nines/adapters/server/wire"
	"nines/adapters/server/wire/amqpclient"
	"nines/adapters/server/wire/driver"
	"nines/adapters/server/wire/httpclient"
	"nines/adapters/server/wire/mongoclient"
	"nines/adapters/server/wire/mysqlclient"
	"nines/adapters/server/wire/redis"
)

// A protocol is a value of client.protocol, with what the rest of a system file must know about its client.
type protocol struct {
	name            string
	newClient       func(wire.Config) (wire.Client, error)
	findsShards     bool // the client discovers the shards in its setup
	readsFromLeader bool // the client sends reads to the node that the leader check names
}

func protocols() []protocol {
	return []protocol{
		{name: "http", newClient: asClient(httpclient.New)},
		{name: "postgres", newClient: asClient(NewPostgresClient), readsFromLeader: true},
		{name: "mysql", newClient: asClient(mysqlclient.New), readsFromLeader: true},
		{name: "mongodb", newClient: asClient(mongoclient.New), readsFromLeader: true, findsShards: true},
		{name: "redis", newClient: redis.New, findsShards: true},
		{name: "etcd", newClient: asClient(NewEtcdClient)},
		{name: "amqp", newClient: asClient(amqpclient.New)},
		{name: maelstromProtocol, newClient: asClient(maelstrom.New)},
	}
}

func asClient[C wire.Client](open func(wire.Config) (C, error)) func(wire.Config) (wire.Client, error) {
	return func(c wire.Config) (wire.Client, error) { return open(c) }
}

// protocolOf returns the protocol with a name. It is the zero value for a driver, and for an unknown name.
func protocolOf(name string) protocol {
	for _, p := range protocols() {
		if p.name == name {
			return p
		}
	}
	return protocol{}
}

// Protocols returns the values of client.protocol.
func Protocols() (names []string) {
	for _, p := range protocols() {
		names = append(names, p.name)
	}
	return names
}

// NewClient returns the client for a configuration. It connects to nothing.
func NewClient(c wire.Config) (wire.Client, error) {
	if c.Protocol == "" {
		return driver.New(c)
	}
	if p := protocolOf(c.Protocol); p.newClient != nil {
		return p.newClient(c)
	}
	return nil, fmt.Errorf("protocol %q: want one of %v", c.Protocol, Protocols())
}
