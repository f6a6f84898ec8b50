package twopcraft

import (
	"fmt"
	"testing"

	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/step"
	"nines/analysis/txn"
	"nines/internal/testenv"
	"nines/testbed/support/committest"
)

func TestRandomFaults(t *testing.T) {
	for _, parallel := range []bool{false, true} {
		t.Run(fmt.Sprint("parallel=", parallel), func(t *testing.T) {
			t.Parallel()
			machines := func(groups raftshard.Config) step.New { return New(Config{groups, parallel}) }
			seeds := testenv.Seeds(60, 400)
			total := 0
			for seed := range testenv.ConsecutiveSeeds(seeds) {
				voted, err := committest.CheckShards(t, committest.ShardWorld(seed, machines, Points()), txn.StrictSerializable)
				if err != nil {
					t.Errorf("seed %d: %v", seed, err)
				}
				total += voted
			}
			t.Logf("%d transactions had all their votes", total)
			if total < 5*seeds {
				t.Error("that is too few for a meaningful test")
			}
		})
	}
}
