package plot

import (
	"slices"
	"testing"

	"nines/analysis/internal/metric"
	"nines/testbed/support/golden"
)

// Up to 100 episodes get a dot each. Of 991 episodes, every tenth gets one.
func TestDots(t *testing.T) {
	dots := func(n int) (values []float64) {
		var all []metric.Sample
		for i := range n {
			all = append(all, metric.Of(float64(i)))
		}
		for _, s := range dotsOf(all) {
			values = append(values, s.Estimate)
		}
		return values
	}
	if got := dots(100); len(got) != 100 || got[99] != 99 {
		t.Errorf("of 100: %v", got)
	}
	var want []float64
	for i := range 100 {
		want = append(want, float64(10*i))
	}
	if got := dots(991); !slices.Equal(got, want) {
		t.Errorf("of 991: %v", got)
	}
	each, some := dotMeaning(100), dotMeaning(101)
	if each == some {
		t.Errorf("a dot means the same for 100 and for 101 episodes: %s", each)
	}
	messages := golden.Open(t)
	messages.Check(t, "100 episodes", each)
	messages.Check(t, "101 episodes", some)
}
