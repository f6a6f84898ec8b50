package assembly

import (
	"testing"

	"nines/bench/scenario"
	"nines/internal/base/recorded"
)

func TestSystemsDeclareTheirDesign(t *testing.T) {
	for system, want := range map[string]recorded.Design{
		"2pc":                    {},
		"3pc":                    {Synchronous: true},
		"etcd":                   {ScenarioTiming: true},
		"valkey-cluster":         {PrimaryAlone: true},
		"redis-cluster, wait: 1": {},
		"redis-cluster, args: [--min-replicas-to-write, '1']": {},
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
