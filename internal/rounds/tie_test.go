package rounds

import "testing"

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
