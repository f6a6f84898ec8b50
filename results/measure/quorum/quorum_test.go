package quorum

import "testing"

func TestSizes(t *testing.T) {
	for _, c := range []struct {
		rule  string
		nodes int
		want  Sizes
	}{
		{"majority", 2, Sizes{2, 2, 2}},
		{"majority", 5, Sizes{5, 3, 3}},
		{"all", 4, Sizes{4, 4, 4}},
		{"1", 3, Sizes{3, 1, 1}},
		{"4/2", 5, Sizes{5, 4, 2}},
		{"2/4", 5, Sizes{5, 4, 4}},
		{"majority/1", 3, Sizes{3, 2, 1}},
		{"majority of 3", 7, Sizes{3, 2, 2}},
		{"", 2, Sizes{2, 1, 1}},
		{"", 4, Sizes{4, 3, 3}},
	} {
		var r Rule
		if err := r.UnmarshalText([]byte(c.rule)); err != nil || r.For(c.nodes) != c.want || r.String() != c.rule {
			t.Errorf("%q for %d nodes: %q is %+v, want %+v; %v", c.rule, c.nodes, r, r.For(c.nodes), c.want, err)
		}
	}
}

func TestImpossibleRules(t *testing.T) {
	for _, text := range []string{"", "0", "-1", "most", "2/", "1/2/3", "1.5", "3 of 2", "1 of all", "1 of 0", "4", "1/4", "majority of 4"} {
		if r, err := Parse(text); err == nil && r.Fits(3) == nil {
			t.Errorf("%q is accepted for 3 nodes as %q", text, r)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("majority/1 of 3")
	f.Fuzz(func(t *testing.T, text string) {
		r, err := Parse(text)
		if again, _ := Parse(r.String()); err == nil && again != r {
			t.Errorf("%q is %q, and then %q", text, r, again)
		}
	})
}
