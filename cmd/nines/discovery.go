package main

import (
	"context"
	"math"
	"os"
	"slices"
	"strconv"

	"nines/adapters"
	"nines/adapters/host/endpoints"
	"nines/bench/scenario"
	"nines/cmd/nines/internal/ci"
	"nines/cmd/nines/internal/contact"
	"nines/cmd/nines/internal/credentials"
	"nines/cmd/nines/internal/prober"
	"nines/internal/optional"
	"nines/internal/outage"
	"nines/internal/run/assembly"
	"nines/internal/shard"
)

// wholeCluster returns the overrides that extend the endpoints of a scenario to all nodes of their cluster, or nil if
// they are all that there is to know. It ignores errors, which reading the scenario or starting the trial explains.
// sets are the other overrides.
func wholeCluster(ctx context.Context, from scenarioSource, sets []scenario.Set) []scenario.Set {
	if from.err != nil {
		return nil
	}
	// The faults may name nodes that are not known yet.
	sets = append(slices.Clone(sets), scenario.Set{Path: "faults"}, scenario.Set{Path: "thresholds"})
	given, err := scenario.Parse(from.file, from.data, ci.Catalog(), sets...)
	if err != nil || len(given.Systems) != 1 || len(given.Matrix) > 0 {
		return nil
	}
	all, shards := discoverEndpoints(ctx, given.Systems[0], given)
	site, err := endpoints.Parse(all)
	if all == "" || err != nil {
		return nil
	}
	nodes := len(site.Places())
	found := []scenario.Set{{Path: "systems[0].endpoints", Value: all}, {Path: "nodes", Value: strconv.Itoa(nodes)}}
	whole, err := scenario.Parse(from.file, from.data, ci.Catalog(), slices.Concat(sets, found)...)
	if err != nil || shards == nil {
		return found
	}
	// Only the default is a rate for all nodes together. The user's is one for each node, and stays.
	total := given.Probes.Rate * float64(given.Nodes)
	rate := prober.ShardRate(total, outage.Schedule{Nodes: nodes, Shards: len(shards.Shards), Routed: shards.Routed})
	if nodes > given.Nodes && math.Round(whole.Probes.Rate*float64(nodes)) == math.Round(total) && total > 0 && rate > total {
		found = append(found, scenario.Set{Path: "probes.rate", Value: strconv.FormatFloat(rate/float64(nodes), 'f', -1, 64)})
	}
	return found
}

// discoverEndpoints is [contact.Discover] for a system of a scenario. It also returns the shards, if they are known.
func discoverEndpoints(ctx context.Context, y scenario.System, s *scenario.Scenario) (string, *shard.Map) {
	given := y.Settings["endpoints"]
	site, err := endpoints.Parse(given)
	if given == "" || err != nil {
		return "", nil
	}
	sys, err := assembly.SystemOf(y)
	if err != nil {
		return "", nil
	}
	get, err := credentials.Lookup(os.Getenv(credentials.FileVar))
	if err != nil {
		return "", nil
	}
	client, err := sys.Join(adapters.Existing{Settings: sys.Effective(y.Settings), TLS: site.TLS, Getenv: get, Timeout: s.Load.Abandon})
	if err != nil {
		return "", nil
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, contact.RetryTime)
	defer cancel()
	all := contact.Discover(ctx, client, given)
	return all, optional.Of(client).Shards()
}
