package redis_test

import (
	"strings"
	"testing"

	"nines/adapters/host"
	"nines/adapters/server/redis"
)

// Whichever node is replaced, it follows the current master, and has no identity or peers from the first start.
func TestAsReplacement(t *testing.T) {
	places := []host.Place{{Name: "a", Client: "10.0.0.1"}, {Name: "b", Client: "10.0.0.2"}, {Name: "c", Client: "10.0.0.3"}}
	for self := range 2 {
		usual := redis.Config{AppendOnly: redis.Never}.Processes(self, places, nil)
		files := redis.AsReplacement(usual, places[2], places, "new")[0].Files
		both := files["redis.first"] + files["sentinel.first"]
		for text, want := range map[string]int{
			"replicaof ": 1, "replicaof 10.0.0.3 6379\n": 1,
			"sentinel monitor ": 1, "sentinel monitor mymaster 10.0.0.3 6379 2\n": 1,
			"myid ": 1, "myid new\n": 1,
			"known-replica ": 2, "known-replica mymaster 10.0.0.3": 0, "known-sentinel ": 0,
		} {
			if got := strings.Count(both, text); got != want {
				t.Errorf("node %d has %q %d times, want %d:\n%s", self, text, got, want, both)
			}
		}
		if usual[0].Files["redis.first"] == files["redis.first"] {
			t.Errorf("the usual processes of node %d were changed", self)
		}
	}
}
