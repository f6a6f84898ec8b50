package assembly

import (
	"testing"

	"nines/bench/scenario"
	"nines/results"
	"nines/results/measure/quorum"
)

func TestSystemsDeclareTheirDesign(t *testing.T) {
	for system, want := range map[string]results.Design{
		"2pc":                    {Quorum: quorum.All()},
		"3pc":                    {Synchronous: true, Quorum: quorum.All()},
		"2pc-raft":               {Quorum: quorum.Of(2)},
		"paxos, quorums: 3/1":    {Quorum: quorum.Rule{Elect: 3, Serve: 1}},
		"etcd":                   {ScenarioTiming: true, Quorum: quorum.Of(2)},
		"patroni":                {Quorum: quorum.Majority()},
		"mongodb-sharded":        {Quorum: quorum.Majority()},
		"redis":                  {Quorum: quorum.ElectedPrimary(0)},
		"redis, wait: 1":         {Quorum: quorum.ElectedPrimary(1)},
		"valkey-cluster":         {PrimaryAlone: true, Quorum: quorum.Of(1)},
		"redis-cluster, wait: 1": {Quorum: quorum.Of(2)},
		"redis-cluster, args: [--min-replicas-to-write, '1']": {Quorum: quorum.Of(2)},
	} {
		s, err := scenario.Parse("my.yaml", []byte("systems: [{system: "+system+"}]"), Catalog())
		if err != nil {
			t.Fatal(err)
		}
		x, err := Specify(List(s)[0])
		if err != nil {
			t.Fatal(err)
		}
		if got := x.Facts().Guarantees.Design; got != want {
			t.Errorf("%s: got %+v, want %+v", system, got, want)
		}
	}
}
