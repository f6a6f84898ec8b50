package results

import (
	"fmt"
	"testing"
)

func part(trial string, number, left int) *Facts {
	return &Facts{Trial: PartName(trial, number), Episodes: &Episodes{Part: number, Left: left}}
}

func TestGroup(t *testing.T) {
	for name, c := range map[string]struct {
		parts []*Facts
		want  string
	}{
		"without episodes":    {[]*Facts{{Trial: "a-1"}, {Trial: "a-2"}}, "[[a-1] [a-2]]"},
		"out of order":        {[]*Facts{part("a-1", 10, 0), part("b-1", 1, 0), part("a-1", 2, 1)}, "[[a-1.2 a-1.10] [b-1]]"},
		"a dot in the name":   {[]*Facts{part("v1.2", 1, 1), part("v1", 1, 1), part("v1.2", 2, 0)}, "[[v1.2 v1.2.2] [v1]]"},
		"two runs":            {[]*Facts{part("a-1", 1, 1), part("a-1", 2, 0), part("a-1", 1, 1), part("a-1", 2, 0)}, "[[a-1 a-1.2] [a-1 a-1.2]]"},
		"whole in one of two": {[]*Facts{part("a-1", 1, 0), part("a-1", 1, 1), part("a-1", 2, 0)}, "[[a-1] [a-1 a-1.2]]"},
	} {
		var names [][]string
		for _, trial := range GroupParts(c.parts, func(f *Facts) *Facts { return f }) {
			var parts []string
			for _, f := range trial {
				parts = append(parts, f.Trial)
			}
			names = append(names, parts)
		}
		if got := fmt.Sprint(names); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestAreAll(t *testing.T) {
	for _, c := range []struct {
		parts  int
		latest *Facts
		want   bool
	}{
		{1, &Facts{}, true},
		{3, part("a-1", 3, 0), true},
		{2, part("a-1", 3, 0), false},
		{3, part("a-1", 3, 1), false},
	} {
		if got := AreAllParts(c.parts, c.latest); got != c.want {
			t.Errorf("%d parts up to %+v: got %v", c.parts, c.latest.Episodes, got)
		}
	}
}
