package analysis

import (
	"fmt"

	"nines/analysis/internal/recordtest"
)

func ExampleAnalyze() {
	s := Analyze(recordtest.StallTrial(), Options{})
	fmt.Printf("%d gap, of %v ms ± %v ms, although every operation was good: success ratio %v\n",
		s.Gaps.Count, s.Gaps.Max, s.Gaps.Resolution, s.SuccessRatio)
	// Output: 1 gap, of 78 ms ± 10 ms, although every operation was good: success ratio 1
}
