package redisclient

import (
	"context"
	"errors"
	"fmt"

	"nines/adapters/host"
	"nines/internal/existing/footprint"
)

// Stored lists the data that any nines watch or trial has stored in the selected database.
func (s *There) Stored(ctx context.Context, at host.Place) (all []footprint.Data, err error) {
	if err := s.checkMode(ctx, at); err != nil {
		return nil, err
	}
	c := s.client(at)
	switch r, err := role(ctx, c); {
	case err != nil:
		return nil, err
	case r != master:
		return nil, errors.New("it is a replica")
	}
	const scanBatch = 1000 // keys examined per SCAN, which blocks other clients
	var keys []string
	scan := c.Scan(ctx, 0, footprint.Root+"*", scanBatch).Iterator()
	for scan.Next(ctx) {
		keys = append(keys, scan.Val())
	}
	if err := scan.Err(); err != nil {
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
