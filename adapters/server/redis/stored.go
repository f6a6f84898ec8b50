package redis

import (
	"context"
	"errors"
	"fmt"

	"nines/adapters/existing/footprint"
	"nines/adapters/host"
)

// Stored lists the data that any nines watch or trial has stored in the selected database.
func (s *There) Stored(ctx context.Context, at host.Place) (all []footprint.Data, err error) {
	if err := s.checkMode(ctx, at); err != nil {
		return nil, err
	}
	if c := s.cluster.Load(); c != nil {
		return s.storedIn(ctx, c, at)
	}
	c := s.client(at)
	switch r, err := role(ctx, c); {
	case err != nil:
		return nil, err
	case r != master:
		return nil, errReplica
	}
	keys, err := scanKeys(ctx, c, footprint.Root)
	if err != nil {
		return nil, fmt.Errorf("list keys: %w", err)
	}
	for prefix, own := range footprint.ByPrefix(keys) {
		values, err := c.MGet(ctx, footprint.Busiest(own)...).Result()
		if err != nil {
			return nil, fmt.Errorf("read keys: %w", err)
		}
		all = append(all, footprint.Data{
			Prefix: prefix, Name: prefix, Keys: len(own), Version: fmt.Sprintf("%.8q", values), // a value starts with its ID
			Remove: func(ctx context.Context) error {
				left, err := s.remove(ctx, c, own)
				if err == nil && len(left) > 0 {
					err = errors.New("the keys reappeared after being deleted")
				}
				return err
			},
		})
	}
	return all, nil
}

// storedIn is [There.Stored] for all shards of a Redis Cluster.
func (s *There) storedIn(ctx context.Context, c *cluster, at host.Place) (all []footprint.Data, err error) {
	if err := c.survey(ctx, []host.Place{at}); err != nil {
		return nil, err
	}
	keys, err := c.list(ctx, footprint.Root)
	if err != nil {
		return nil, fmt.Errorf("list keys: %w", err)
	}
	for prefix, own := range footprint.ByPrefix(keys) {
		values, err := c.forEachKey(ctx, "get", footprint.Busiest(own))
		if err != nil {
			return nil, fmt.Errorf("read keys: %w", err)
		}
		var version []any
		for _, key := range footprint.Busiest(own) {
			version = append(version, values[key])
		}
		all = append(all, footprint.Data{
			Prefix: prefix, Name: prefix, Keys: len(own), Version: fmt.Sprintf("%.8q", version),
			Remove: func(ctx context.Context) error {
				_, err := s.removeFrom(ctx, c, own)
				return err
			},
		})
	}
	return all, nil
}
