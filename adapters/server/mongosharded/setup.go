package mongosharded

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"nines/adapters/host"
	"nines/adapters/server/route"
	"nines/adapters/server/wire/database"
	"nines/adapters/server/wire/mongoclient"
	"nines/bench"
	"nines/internal/sleep"
	"nines/results/measure/shard"
)

// Open implements [nines/adapters/server.Opener]. It forms the replica sets, and divides the keys between the shards.
func (s *Server) Open(ctx context.Context, _ []host.Place, _ *host.World) (bench.Dialer, error) {
	var sets sync.WaitGroup
	errs := make([]error, shardCount+1)
	for i := range shardCount {
		sets.Go(func() { errs[i] = s.initiate(ctx, s.members[i*shardSize].admin, shard.Name(i), s.addresses(i)) })
	}
	errs[shardCount] = s.initiate(ctx, s.config, configSet, []string{s.routerPlace.PeerAt(configPort)})
	sets.Wait()
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	for _, command := range s.routerCommands() {
		if err := repeat(ctx, command, func() error { return s.router.run(ctx, nil, "%s", command) }); err != nil {
			return nil, err
		}
	}
	err := repeat(ctx, "shard the collection", func() error { return s.client.Setup(ctx, []host.Place{s.routerPlace}) })
	if err != nil {
		return nil, err
	}
	if reason := s.client.ShardMap().PartialView; reason != "" {
		return nil, errors.New(reason)
	}
	if err := repeat(ctx, "wait for the secondaries", func() error { return s.Ready(ctx) }); err != nil {
		return nil, err
	}
	s.formed.Store(true)
	return nil, nil
}

// addresses returns the addresses of a shard's members.
func (s *Server) addresses(shard int) (all []string) {
	for _, m := range s.members[shard*shardSize:][:shardSize] {
		all = append(all, m.PeerAt(shardPort))
	}
	return all
}

// initiate forms a replica set, and makes its first member the primary.
func (s *Server) initiate(ctx context.Context, first admin, name string, addresses []string) error {
	var members []string
	for i, address := range addresses {
		members = append(members, fmt.Sprintf(`{"_id": %d, "host": %q}`, i, address))
	}
	return repeat(ctx, "initiate the replica set "+name, func() error {
		h, err := first.hello(ctx)
		switch {
		case err != nil || h.Writable || h.Secondary && h.Primary != "" && h.Primary != addresses[0]:
			return err
		case h.SetName == "":
			err = first.run(ctx, nil, `{"replSetInitiate": {"_id": %q, "members": [%s], "settings": {"electionTimeoutMillis": %d}}}`,
				name, strings.Join(members, ", "), s.ElectionTimeoutMS)
		case h.Secondary && h.Primary == "": // the first election would otherwise wait for the election timeout
			err = first.run(ctx, nil, `{"replSetStepUp": 1}`)
		}
		return errors.Join(errors.New("it has no primary yet"), err)
	})
}

// routerCommands returns the commands that add the shards, and pin each one's keys as [Owner] describes them.
func (s *Server) routerCommands() []string {
	bounds := [shardCount + 1]string{`{"$minKey": 1}`, `{"$numberLong": "0"}`, `{"$maxKey": 1}`}
	var commands []string
	for i := range shardCount {
		name := shard.Name(i)
		commands = append(commands,
			fmt.Sprintf(`{"addShard": "%s/%s"}`, name, strings.Join(s.addresses(i), ",")),
			fmt.Sprintf(`{"addShardToZone": %q, "zone": %q}`, name, name),
			fmt.Sprintf(`{"updateZoneKeyRange": "%s.%s", "min": {"_id": %s}, "max": {"_id": %s}, "zone": %q}`,
				mongoclient.Database, database.ClientTable, bounds[i], bounds[i+1], name))
	}
	return commands
}

// repeat tries a step until it succeeds or ctx ends.
func repeat(ctx context.Context, what string, try func() error) error {
	if err := sleep.Retry(ctx, 200*time.Millisecond, try); err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

// Database is as in [nines/adapters/server.ClientFuncs].
func (*Server) Database(all []host.Place) route.Database {
	return route.Database{Scheme: route.MongoDB, Hosts: route.HostsOf(all[routerIndex:]), Port: routerPort, Name: "nines"}
}
