package plot

import (
	"slices"
	"testing"

	"nines/internal/test/golden"
)

// Up to 100 episodes get a dot each. Of 991 episodes, every tenth gets one.
func TestDots(t *testing.T) {
	spread := func(n int) Spread {
		var s Spread
		for i := range n {
			s.Values = append(s.Values, float64(i))
		}
		return s
	}
	if got := spread(100).dots(); len(got) != 100 || got[99] != 99 {
		t.Errorf("of 100: %v", got)
	}
	var want []float64
	for i := range 100 {
		want = append(want, float64(10*i))
	}
	if got := spread(991).dots(); !slices.Equal(got, want) {
		t.Errorf("of 991: %v", got)
	}
	each, some := dotMeaning([]gapRow{{}, {inject: spread(100)}}), dotMeaning([]gapRow{{}, {inject: spread(101)}})
	if each == some {
		t.Errorf("a dot means the same for 100 and for 101 episodes: %s", each)
	}
	messages := golden.Open(t)
	messages.Check(t, "100 episodes", each)
	messages.Check(t, "101 episodes", some)
}
