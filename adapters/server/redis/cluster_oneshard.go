package redis

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"nines/adapters/server/redis/internal/topology"
)

// noteDenial records that the cluster does not list its nodes, and finds out once whether that hides any shard.
func (c *cluster) noteDenial(node *goredis.Client, denial error) {
	c.counting.Do(func() {
		one := hasOneShard(c.ctx, node) // this outlasts a poll, and the client has its own timeouts
		c.mu.Lock()
		defer c.mu.Unlock()
		c.denied = denial
		c.oneShard = one
	})
}

// concealIfDenied makes the view partial if the cluster may have shards that it does not list. The caller holds the lock.
func (c *cluster) concealIfDenied() {
	if c.denied != nil && !c.oneShard {
		c.topology.Conceal(c.deniedReason())
	}
}

func (c *cluster) deniedReason() string {
	return fmt.Sprintf("this is a Redis Cluster, and nines needs CLUSTER NODES to find its shards: %v", c.denied)
}

// Redis executes a pipeline before it serves other clients, so the reads of the slots are spread over 1.3 s.
const (
	slotBatch    = 256
	slotInterval = 20 * time.Millisecond
)

// hasOneShard reports whether one node serves all slots. It needs no permission beyond those of the probes, because it
// reads a missing key of each slot. Its batches start small, so a cluster with several shards gets only a few reads.
func hasOneShard(ctx context.Context, node *goredis.Client) bool {
	owners := make(map[string]bool) // "" is the node itself
	keys := keyOfEachSlot()
	pace := time.NewTicker(slotInterval)
	defer pace.Stop()
	for size := 8; len(keys) > 0 && len(owners) < 2; size = min(4*size, slotBatch) {
		<-pace.C
		batch := keys[:min(size, len(keys))]
		keys = keys[len(batch):]
		pipe := node.Pipeline()
		for _, key := range batch {
			pipe.Get(ctx, key)
		}
		replies, _ := pipe.Exec(ctx) // each reply has its own error
		for _, reply := range replies {
			owner, moved := goredis.IsMovedError(reply.Err())
			if !moved && !errors.Is(reply.Err(), goredis.Nil) {
				return false
			}
			owners[owner] = true
		}
	}
	return len(owners) == 1
}

func unwrittenKey(i int) string { return "nines/slot/" + strconv.Itoa(i) }

// keyOfEachSlot returns keys that nothing writes, in no order of their slots.
func keyOfEachSlot() (keys []string) {
	var covered [topology.Slots]bool
	for i := 0; len(keys) < topology.Slots; i++ {
		key := unwrittenKey(i)
		if slot := topology.Slot(key); !covered[slot] {
			covered[slot] = true
			keys = append(keys, key)
		}
	}
	return keys
}
