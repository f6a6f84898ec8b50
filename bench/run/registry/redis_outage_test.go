//go:build unix

package registry_test

import (
	"testing"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/redis"
	"nines/bench"
	"nines/internal/testenv"
	"nines/testbed/support/noise"
	"nines/testbed/support/servertest"
)

// An independent measurement with redis-cli agrees with the trial's, within the resolution of both. The
// master crashes and stays down.
func TestAccuracyOutageAsRedisCLISeesIt(t *testing.T) {
	testenv.Accuracy(t)
	path := testenv.Program(t, "redis-server")
	const text = `{systems: [{system: redis, down-after: 2s}], duration: 13s, load: {rate: 50}, probes: {rate: 50, once: on},
		workload: {name: ycsb-a, keys: 20}, faults: [{at: 3s, for: 9s, fault: crash(leader)}]}`
	var script *servertest.Outsider
	s := servertest.Trial(t, text, func(w host.World) (bench.Cluster, error) {
		args := []string{"18"} // the script runs for 18 s, which covers the whole load
		for _, p := range w.Site.Places() {
			args = append(args, p.Client)
		}
		settings := map[string]string{"wait": "0", "min-replicas": "0", "down-after": "2s", "append-only": redis.Never, "route": "nodes"}
		cfg, err := redis.Parse(settings)
		if err != nil {
			return nil, err
		}
		cfg.Binary = path
		c, err := server.Start(redis.New(cfg))(w)
		if err != nil {
			return nil, err
		}
		script = servertest.Time(t, "server/redis/outage.sh", args...)
		return c, nil
	})
	noise.Only(t, &s)
	script.Agrees(t, s, 2000)
}
