package percolator

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"nines/adapters/replica/sim"
	"nines/analysis/txn"
	"nines/internal/testenv"
	"nines/testbed/support/committest"
)

func TestRandomFaults(t *testing.T) {
	for _, lease := range []bool{false, true} {
		t.Run(fmt.Sprint("lease=", lease), func(t *testing.T) {
			t.Parallel()
			seeds := testenv.Seeds(60, 400)
			total := 0
			for seed := range testenv.ConsecutiveSeeds(seeds) {
				v := variant{lease: lease}
				w := committest.ShardWorld(seed, v.machines, points())
				if seed%3 == 0 { // few transactions reach a failpoint during a storm
					w.Storm = sim.Storm{For: w.Storm.For}
				}
				voted, err := committest.CheckShards(t, w, txn.SnapshotIsolation)
				if err == nil {
					err = v.checkStores()
				}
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

// checkStores compares the whole state of the replicas, and checks the order of their timestamps.
func (v *variant) checkStores() error {
	for node, s := range v.replicas {
		first := node - node%s.cfg.groups.Replicas
		if !bytes.Equal(s.Snapshot(), v.replicas[first].Snapshot()) {
			return fmt.Errorf("n%d and n%d differ", first+1, node+1)
		}
		for start, r := range s.store.records {
			if r.status == committed && r.at <= start {
				return fmt.Errorf("a transaction started at %d and committed at %d", start, r.at)
			}
		}
	}
	return nil
}

// anomalies returns what the checker finds in runs without faults.
func anomalies(t *testing.T, v variant, level txn.Level) (names []string) {
	for seed := range uint64(10) {
		w := committest.ShardWorld(seed, v.machines, points())
		w.Storm = sim.Storm{}
		w.Network = sim.Network{}
		w.Faults = nil
		h, err := sim.Run(w)
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range txn.Check(t.Context(), h.Samples, h.Txns, txn.Options{Level: level}).Anomalies {
			names = append(names, a.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func TestWriteSkewIsTheOnlyAnomaly(t *testing.T) {
	if got := anomalies(t, variant{}, txn.Serializable); !slices.Equal(got, []string{txn.WriteSkew}) {
		t.Errorf("the violations of serializability are %v, want write skew", got)
	}
	if got := anomalies(t, variant{}, txn.SnapshotIsolation); len(got) > 0 {
		t.Errorf("snapshot isolation is violated by %v", got)
	}
}

func TestSkippingLocksViolatesSnapshotIsolation(t *testing.T) {
	if len(anomalies(t, variant{skipLocks: true}, txn.SnapshotIsolation)) == 0 {
		t.Error("the checker found nothing")
	}
}
