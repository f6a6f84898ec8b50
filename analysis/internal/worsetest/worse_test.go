package worsetest

import (
	"fmt"
	"slices"
	"testing"

	"nines/internal/testenv"
)

// A tally counts the thresholds that passed before a change, and those that were refused before and after it.
type tally struct{ passed, refused int }

// More failures, hidden rows, a wider window, weaker evidence, a stricter quorum or a slower recovery never make a
// threshold pass.
func TestWorseIsNeverBetter(t *testing.T) {
	const ( // seeds of rare cases
		failoverOutlastsRepair     = 919864439
		unobservedEndInAComparison = 211531506
		highFloorOfOneTrial        = 163673185
		hiddenFailuresAtTheEnd     = 832098103
	)
	for _, c := range []struct {
		name      string
		check     func(t *testing.T, seed uint64, count *tally)
		few, many int
		always    []uint64
	}{
		{"trials", worseTrials, 24, 120, []uint64{unobservedEndInAComparison, highFloorOfOneTrial}},
		{"logs", worseLog, 24, 240, []uint64{hiddenFailuresAtTheEnd}},
		{"projected runs", worseRun, 4, 50, []uint64{failoverOutlastsRepair}},
		{"projected outages", worseOutages, 4, 50, nil},
		{"quorums", stricterQuorum, 60, 1000, nil},
		{"recoveries", slowerRecovery, 30, 300, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			var count tally
			for _, seed := range slices.AppendSeq(c.always, testenv.SeedRange(c.few, c.many)) {
				t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { c.check(t, seed, &count) })
			}
			lopsided := min(count.passed, count.refused) < (count.passed+count.refused)/10
			if lopsided && testenv.FirstSeed() == 0 { // other seeds may miss this rate by chance
				t.Errorf("%d thresholds passed and %d did not: the bounds are too far from the values", count.passed, count.refused)
			}
		})
	}
}
