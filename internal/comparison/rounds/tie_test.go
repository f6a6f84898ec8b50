package rounds

import "testing"

func TestALargeDifferenceFollowsItsInterval(t *testing.T) {
	for scale, want := range map[float64]Result{1: Slower, 0.2: Tie} {
		logs := []float64{-0.6, -0.45, -0.35, -0.25, -0.2, -0.1, -0.02, 0.1}
		for i := range logs {
			logs[i] *= scale
		}
		if r, got := ratioOf(logs), resultOf(logs, levelFor(3)); r.High >= 1 || got != want {
			t.Errorf("%+v is %s, want %s", r, got, want)
		}
	}
}

func TestOnlyAWideTieNeedsMoreTime(t *testing.T) {
	for _, c := range []struct {
		system System
		want   bool
	}{
		{System{Ratio: Ratio{0.8, 0.6, 1.1}, TiesWith: []string{"a"}}, true},
		{System{Ratio: Ratio{1, 0.97, 1.03}, TiesWith: []string{"a"}}, false},
		{System{Ratio: Ratio{0.5, 0.4, 0.6}, SlowerThan: []string{"a"}}, false},
	} {
		if got := (&Comparison{Systems: []System{c.system}}).HasWideTie(); got != c.want {
			t.Errorf("%+v: got %t, want %t", c.system, got, c.want)
		}
	}
}
