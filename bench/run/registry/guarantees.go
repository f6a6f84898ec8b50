package registry

import (
	"slices"
	"strings"

	"nines/results"
)

// Guarantees returns the guarantees of a prepared system, weakened by the options in the user's args, env
// and config that give up durability.
func (s *System) Guarantees(p *Prepared, custom Resolved) results.Guarantees {
	if s.driver.weaken == nil {
		return p.Guarantees
	}
	return s.driver.weaken(p.Guarantees, custom.Options)
}

// atMost returns the guarantees with their durability capped at the given level.
func atMost(g results.Guarantees, level results.DurabilityLevel) results.Guarantees {
	if level.Covers(g.Survives) {
		return g
	}
	return g.WithDurability(level, g.AsyncReplication)
}

// prepareExisting describes an existing cluster of a product whose durability depends on its configuration.
func prepareExisting(g results.Guarantees, endpoints string) Prepared {
	g = g.WithDurability(results.DurableNever, g.AsyncReplication)
	g.Durability = asConfigured
	return Prepared{Guarantees: g, Fits: func(nodes int) error { return checkEndpoints(endpoints, nodes) }}
}

func isOff(value string) bool {
	return slices.Contains([]string{"off", "false", "f", "no", "0"}, value)
}

// weakenEtcd lowers etcd's durability guarantee if --unsafe-no-fsync is set. With that flag, some
// releases do not even write their log before they acknowledge.
func weakenEtcd(g results.Guarantees, options map[string]string) results.Guarantees {
	if value, ok := options["unsafe-no-fsync"]; ok && !isOff(value) {
		return atMost(g, results.DurableUntilRestart)
	}
	return g
}

// weakenZooKeeper lowers ZooKeeper's durability guarantee if forceSync=no turns off fsync: writes then
// survive a process crash, but not a power loss.
func weakenZooKeeper(g results.Guarantees, options map[string]string) results.Guarantees {
	if options["forceSync"] == "no" {
		return atMost(g, results.DurableOnCrash)
	}
	return g
}

// weakenRedis lowers the durability guarantee of Redis if keys may be evicted, or if fsyncs are skipped
// while the AOF is rewritten. The volatile-* policies evict only keys with an expiry, and nines sets none.
func weakenRedis(g results.Guarantees, options map[string]string) results.Guarantees {
	limit, policy := options["maxmemory"], options["maxmemory-policy"]
	switch {
	case limit != "" && limit != "0" && strings.HasPrefix(strings.ToLower(policy), "allkeys-"):
		return atMost(g, results.DurableNever)
	case options["no-appendfsync-on-rewrite"] == "yes":
		return atMost(g, results.DurableOnCrash)
	}
	return g
}

// weakenPostgreSQL lowers PostgreSQL's durability guarantee according to the level of synchronous_commit
// and the parameters in https://www.postgresql.org/docs/current/non-durability.html.
func weakenPostgreSQL(g results.Guarantees, options map[string]string) results.Guarantees {
	switch commit := options["synchronous_commit"]; {
	case isOff(commit):
		g = g.WithDurability(g.Survives, g.Replicated)
		g = atMost(g, results.DurableUntilRestart)
	case commit == "local":
		g = g.WithDurability(g.Survives, g.Replicated)
	case commit == "remote_write" && g.Replicated && !g.AsyncReplication: // the standby acknowledges before it fsyncs
		g = atMost(g, results.DurableOnCrash)
	}
	if isOff(options["fsync"]) || isOff(options["full_page_writes"]) {
		g = atMost(g, results.DurableOnCrash)
	}
	return g
}
