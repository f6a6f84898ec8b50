package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/host"
	"nines/adapters/server/redis/internal/topology"
	"nines/bench"
)

// byOwner groups keys by the address of the node that serves them.
func (c *cluster) byOwner(keys []string) map[string][]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	groups := make(map[string][]string)
	for _, key := range keys {
		owner := cmp.Or(c.topology.Owner(topology.Slot(key)), c.entry)
		groups[owner] = append(groups[owner], key)
	}
	return groups
}

// forEachKey sends a command such as DEL for each key, because one command may name only keys of one slot. The
// shards proceed independently, so one that is down holds up no other. It returns the reply for each key for which
// the command succeeded.
func (c *cluster) forEachKey(ctx context.Context, command string, keys []string) (replies map[string]any, err error) {
	replies = make(map[string]any)
	var mu sync.Mutex
	var all sync.WaitGroup
	for address, own := range c.byOwner(keys) {
		all.Go(func() {
			failure := c.forEachKeyAt(ctx, address, command, own, func(key string, reply any) {
				mu.Lock()
				defer mu.Unlock()
				replies[key] = reply
			})
			if failure != nil {
				c.refresh(topology.Slot(own[0]))
				mu.Lock()
				defer mu.Unlock()
				err = fmt.Errorf("%s: %w", address, failure)
			}
		})
	}
	all.Wait()
	return replies, err
}

func (c *cluster) forEachKeyAt(ctx context.Context, address, command string, keys []string, done func(string, any)) error {
	var refused error // a slot without an owner must not hold up the keys of the others
	for page := range slices.Chunk(keys, scanPageSize) {
		pipe, commands := c.node(address).Pipeline(), make([]*goredis.Cmd, len(page))
		for i, key := range page {
			commands[i] = pipe.Do(ctx, command, key)
		}
		if _, err := pipe.Exec(ctx); err != nil && !isErrorReply(err) {
			return err
		}
		for i, sent := range commands {
			err := sent.Err()
			if isRedirection(err) {
				err = c.send(ctx, page[i], &request{command: sent, kind: bench.Write})
			}
			switch {
			case err == nil || errors.Is(err, goredis.Nil):
				done(page[i], sent.Val())
			case isErrorReply(err) || errors.Is(err, errNoAddress):
				refused = err
			default:
				return err
			}
		}
	}
	return refused
}

// list returns the keys with a prefix on all primaries.
func (c *cluster) list(ctx context.Context, prefix string) (keys []string, err error) {
	c.mu.Lock()
	primaries := c.topology.Primaries()
	if c.denied != nil {
		err = errors.New(c.deniedReason())
	}
	c.mu.Unlock()
	if err != nil {
		return nil, err
	}
	for _, address := range primaries {
		own, err := scanKeys(ctx, c.node(address), prefix)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", address, err)
		}
		keys = append(keys, own...)
	}
	slices.Sort(keys)
	return slices.Compact(keys), nil // a key that is being moved may be listed twice
}

// readOwn visits those of the keys that one node stores for its shard, whether it is the primary or a replica.
func (c *cluster) readOwn(ctx context.Context, at host.Place, keys []string, visit func(string, []byte)) error {
	c.mu.Lock()
	address := c.topology.Direct(at.ClientAt(Port))
	listed := c.topology.InShard(address)
	c.mu.Unlock()
	if !listed { // it would be compared with the replicas of other keys
		return errors.ErrUnsupported
	}
	o := c.options(address)
	o.OnConnect = func(ctx context.Context, conn *goredis.Conn) error { return conn.ReadOnly(ctx).Err() }
	client := newClient(o)
	defer client.Close()
	err := readKeys(ctx, client, keys, visit)
	if isUnavailable(err) {
		return errors.ErrUnsupported
	}
	return err
}
