package trial

import "nines/internal/shard"

// recordShards adds what the cluster knows about its shards to the facts.
func (t *trial) recordShards() { shard.Record(&t.result.Facts, shard.MapOf(t.cluster)) }
