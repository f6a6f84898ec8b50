package patroniclient_test

import (
	"testing"

	"nines/adapters/host"
	"nines/adapters/server"
	"nines/adapters/server/patroni/patroniclient"
	"nines/adapters/server/route"
	"nines/adapters/server/servertest"
	"nines/analysis"
	"nines/bench"
	"nines/internal/test/noise"
	"nines/internal/test/testenv"
)

// An independent measurement with psql agrees with the trial's, within the resolution of both. The
// primary is stopped gracefully.
func TestAccuracyOutageAsPsqlSeesIt(t *testing.T) {
	testenv.Accuracy(t)
	cfg := config(t, route.Hosts)
	var script *servertest.Outsider
	text := "{systems: [patroni], duration: 20s, load: {rate: 20}, probes: {rate: 20}, workload: {name: ycsb-a, keys: 20}, faults: [{at: 4s, for: 10s, fault: stop(leader)}]}"
	s := servertest.Trial(t, text, func(w host.World) (bench.Cluster, error) {
		w.Site = servertest.Sandbox(t, w.Nodes...)
		c, err := server.Start(patroniclient.New(cfg))(w)
		if err != nil {
			return nil, err
		}
		args := []string{"25"} // the script runs for 25 s, which covers the whole load
		for _, p := range w.Site.Places() {
			args = append(args, p.Client)
		}
		script = servertest.Time(t, "../outage.sh", args...)
		return c, nil
	})
	noise.Only(t, &s, analysis.GateEnough) // the load is too light for a p99
	script.Agrees(t, s, 0)
}
