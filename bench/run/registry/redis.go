package registry

import (
	"fmt"
	"strconv"

	"nines/adapters/existing/footprint"
	"nines/adapters/host/endpoints"
	"nines/adapters/server"
	"nines/adapters/server/native"
	"nines/adapters/server/redis"
	"nines/adapters/server/route"
	"nines/chaos"
	"nines/results"
	"nines/results/measure/quorum"
)

// redisServer describes Redis with Sentinel, with their default settings.
func redisServer() System {
	return withSentinel(System{
		Name:    "redis",
		About:   "Redis with Sentinel, through go-redis. Each client is co-located with one node and finds the master through that node's Sentinel",
		Program: &server.Program{Name: "redis-server", Not: "valkey", Debian: "redis-server"},
	}, "https://redis.io/docs/latest/operate/oss_and_stack/management/persistence/",
		"https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/", "https://redis.io/docs/latest/commands/wait/")
}

// valkeyServer describes Valkey, which forked from Redis in 2024 and has the same settings and commands.
func valkeyServer() System {
	return withSentinel(System{
		Name:    "valkey",
		About:   "Valkey with Sentinel, through go-redis. Clients behave as they do for redis",
		Program: &server.Program{Name: "valkey-server", Not: "redis", Debian: "valkey-server"},
	}, "https://valkey.io/topics/persistence/", "https://valkey.io/topics/sentinel/", "https://valkey.io/commands/wait/")
}

// withSentinel completes the description of a server that Sentinel monitors. persistenceURL documents the
// writes that survive a restart, dataLossURL those that a failover may lose, and waitURL those that it may
// lose despite WAIT.
func withSentinel(s System, persistenceURL, dataLossURL, waitURL string) System {
	s.Caps = serverCaps() | chaos.CanTransfer | chaos.CanMember | chaos.CanRun
	s.Settings = []Setting{
		{Name: "binary", Default: "", About: "Path to the server binary or its directory. Defaults to the " + s.Program.Name + " on PATH"},
		{Name: "wait", Default: "0", About: "Replicas that must acknowledge each write (WAIT): 0 or 1"},
		{Name: "down-after", Default: "30s", About: "How long the master may be unreachable before a Sentinel considers it down (down-after-milliseconds)"},
		{Name: "append-only", Default: redis.Never, About: "Append-only file (AOF): no, or its fsync policy (appendfsync): everysec, always, or os (left to the kernel)"},
		{Name: "min-replicas", Default: "0", About: "Replicas that must be connected for the master to accept writes (min-replicas-to-write)"},
		{Name: "route", Default: "", About: "How the load reaches the master: hosts (one client knows all Sentinels) or haproxy. By default each session uses one node's Sentinel"},
		endpointsSetting, readOnlySetting, unknownQuotaSetting,
	}
	s.Footprint = footprint.Cost{Record: 110}
	s.Asked = []string{"endpoints", ReadOnly, unknownQuotaSetting.Name, "wait"}
	s.Prepare = func(set map[string]string) (Prepared, error) {
		return prepareRedis(set, persistenceURL, dataLossURL, waitURL)
	}
	s.Lacks = func(set map[string]string) error {
		if route.Route(set["route"]) != route.HAProxy {
			return nil
		}
		_, err := route.Find("haproxy")
		return err
	}
	valkey := s.Name == "valkey"
	s.driver = driver{
		format: native.Redis(s.Name, redis.Master), weaken: weakenRedis, remote: true,
		launch: func(l Launch) (server.Server, error) {
			c, err := redis.Parse(l.Settings)
			c.Binary, c.Password, c.Valkey = l.Binary, l.Secret, valkey
			return redis.New(c), err
		},
		join: func(e Existing) (server.Server, error) {
			if valkey {
				e.Getenv = redis.AsValkey(e.Getenv)
			}
			return joinRedis(e)
		},
	}
	return s
}

func joinRedis(e Existing) (server.Server, error) {
	wait, err := strconv.Atoi(e.Settings["wait"])
	if err != nil {
		return nil, fmt.Errorf("wait: %w", err)
	}
	a, err := redis.ParseAccess(e.Getenv, e.TLS)
	s := redis.NewThere(redis.Config{Wait: wait}, a)
	s.ReadOnly, s.Timeout = e.readOnly(), e.Timeout
	if err != nil || e.Settings["endpoints"] == "" {
		return s, err
	}
	site, err := endpoints.Parse(e.Settings["endpoints"])
	if err != nil {
		return nil, err
	}
	return s, s.DetectSentinels(site.Places())
}

func prepareRedis(s map[string]string, persistenceURL, dataLossURL, waitURL string) (Prepared, error) {
	c, err := redis.Parse(s)
	if err != nil {
		return Prepared{}, err
	}
	g := results.Guarantees{Reads: "local", LeaderReads: true, Replicated: true, Source: persistenceURL, Forgets: dataLossURL}
	if c.Wait > 0 {
		g.Forgets = waitURL
	}
	level := results.DurableUntilRestart // with everysec, Redis may delay even the write to the file
	switch c.AppendOnly {
	case redis.Always:
		level = results.DurableOnPowerLoss
	case "os": // "os" stands for Redis's "appendfsync no"
		level = results.DurableOnCrash
	}
	g = g.WithDurability(level, true)
	if s["endpoints"] != "" {
		return prepareExisting(g, s["endpoints"]), nil
	}
	g.Design.Quorum = quorum.ElectedPrimary(max(c.Wait, c.MinReplicas))
	return Prepared{Guarantees: g, Fits: redis.Fits, Notices: c.DownAfter}, nil
}
