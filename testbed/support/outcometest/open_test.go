//go:build unix

package outcometest_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"nines/adapters/host"
	"nines/adapters/host/endpoints"
	"nines/adapters/server"
	"nines/adapters/server/redis"
	"nines/adapters/server/sysfile"
	"nines/adapters/server/wire"
	"nines/bench"
	"nines/bench/run/registry"
	"nines/testbed/support/livetest"
	"nines/testbed/support/outcometest"
	"nines/testbed/support/sentineltest"
)

// keys is the prefix of all keys.
const keys = "nines/test/"

// An opener returns a new instance of a client for a node.
type opener = func(t *testing.T, at host.Place) outcometest.Instance

// An adapter is what [server.Server] and [wire.Client] have in common.
type adapter interface {
	Dial(ctx context.Context, at host.Place, keys string, session uint64) (bench.Client, error)
	Close() error
}

// An instance opens the sessions of an adapter with one node, or those of its application.
type instance struct {
	adapter
	at    host.Place
	front bench.Dialer // nil if there is no application
}

func (i instance) Dial(ctx context.Context, node string, session uint64) (bench.Client, error) {
	if i.front != nil {
		return i.front.Dial(ctx, node, session)
	}
	return i.adapter.Dial(ctx, i.at, keys, session)
}

func noEnvironment(string) string { return "" }

// world returns the configuration of a cluster whose only node is at.
func world(t *testing.T, at host.Place) *host.World {
	site, err := endpoints.Parse(at.Name + "=" + at.Client)
	if err != nil {
		t.Fatal(err)
	}
	return &host.World{Nodes: site.Names(), Site: site, Keys: keys, Messages: hasMessages(t), Events: func(time.Time, bench.Event) {}}
}

// hasMessages reports whether a test is that of a client for the workload messages.
func hasMessages(t *testing.T) bool { return strings.Contains(t.Name(), "-messages") }

// open takes an adapter through the steps with which a cluster begins.
func open(t *testing.T, a adapter, at host.Place, application bool) outcometest.Instance {
	t.Helper()
	i, all, w := instance{adapter: a, at: at}, []host.Place{at}, world(t, at)
	funcs := server.FuncsOf(a)
	livetest.Await(t, "the client's setup", func() (err error) {
		if funcs.Attach != nil {
			err = funcs.Attach(w)
		}
		if s, ok := a.(wire.Client); ok && err == nil {
			err = s.Setup(t.Context(), all)
		}
		if funcs.Prepare != nil && err == nil {
			err = funcs.Prepare(t.Context(), at, keys)
		}
		if funcs.Open != nil && err == nil {
			i.front, err = funcs.Open(t.Context(), all, w)
		}
		return err
	})
	if (i.front != nil) != application {
		t.Fatalf("got the application %v, want one to be %t", i.front, application)
	}
	return i
}

func lookup(t *testing.T, name string) registry.System {
	t.Helper()
	s, err := registry.Lookup(name)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// started opens the client of a cluster that nines starts. The route hosts selects its application.
func started(system string, settings map[string]string) opener {
	return func(t *testing.T, at host.Place) outcometest.Instance {
		sys := lookup(t, system)
		s, err := sys.Launch(registry.Launch{Settings: sys.Effective(settings)})
		if err != nil {
			t.Fatal(err)
		}
		if system == "redis" {
			s.Processes(0, []host.Place{at}, world(t, at)) // tells the client the nodes
			sentineltest.Start(t, at.ClientAt(redis.SentinelPort), at.ClientAt(redis.Port))
			livetest.Await(t, "the Sentinel", func() error { _, err := s.Status(t.Context(), at); return err })
		}
		return open(t, s, at, settings["route"] == "hosts")
	}
}

// existing opens the client of an existing cluster. The node's endpoint is its IP address between before and
// after.
func existing(system, before, after string) opener {
	return func(t *testing.T, at host.Place) outcometest.Instance {
		sys, endpoint := lookup(t, system), at.Name+"="+before+at.Client+after
		site, err := endpoints.Parse(endpoint)
		if err != nil {
			t.Fatal(err)
		}
		var s server.Server
		livetest.Await(t, "the endpoint", func() (err error) {
			s, err = sys.Join(registry.Existing{Settings: sys.Effective(map[string]string{"endpoints": endpoint}), Getenv: noEnvironment})
			return err
		})
		return open(t, s, site.Places()[0], false)
	}
}

// behindSentinel opens the client of an existing Redis whose endpoint is a Sentinel.
func behindSentinel(t *testing.T, at host.Place) outcometest.Instance {
	sentineltest.Start(t, at.ClientAt(redis.SentinelPort), at.ClientAt(redis.Port))
	return existing("redis", "", ":"+redis.SentinelPort)(t, at)
}

// file opens the client of a system file.
func file(c wire.Config) opener {
	return func(t *testing.T, at host.Place) outcometest.Instance {
		client, err := sysfile.NewClient(c)
		if err != nil {
			t.Fatal(err)
		}
		return open(t, client, at, c.Options["route"] == "hosts")
	}
}

// throughCoordinator opens a client of a new coordinator of two-phase commit, whose shard is at.
func throughCoordinator(t *testing.T, shard host.Place) outcometest.Instance {
	at := newPlace(t)
	serveCoordinator(t, at.Client, shard.Client)
	return started("pg2pc", nil)(t, at)
}
