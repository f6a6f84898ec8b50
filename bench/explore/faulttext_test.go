package explore

import (
	"slices"
	"testing"

	"nines/chaos"
	"nines/internal/testenv"
	"nines/results/measure/faultexpr"
)

func TestGeneratedFaultsAreReadAsChaosPrintsThem(t *testing.T) {
	t.Parallel()
	for _, system := range []string{"etcd", "raft", "2pc", "2pc-raft", "redis-cluster", "patroni", upgradable} {
		s := spaceOf(t, system)
		for seed := range testenv.SeedRange(2, 40) {
			for n := range uint64(60) {
				for _, f := range s.Plan(seed, n).Faults {
					parsed, err := chaos.Parse(f.Text())
					if err != nil {
						t.Fatalf("%s, seed %d: %v", system, seed, err)
					}
					e := faultexpr.Parse(parsed.String())
					var kinds []string
					for _, c := range faultexpr.Calls(e) {
						kinds = append(kinds, c.InjectedKind())
					}
					if faultexpr.Has[faultexpr.Opaque](e) || e.String() != parsed.String() || !slices.Equal(kinds, chaos.KindsOf(parsed)) {
						t.Errorf("%s, seed %d: %s is read as %s, with the kinds %q", system, seed, parsed, e, kinds)
					}
				}
			}
		}
	}
}
