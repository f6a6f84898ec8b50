package readback

import "testing"

func TestReferenceInTheMinority(t *testing.T) {
	holds := func(value uint64) Scan { return Scan{Values: map[string]uint64{"k": value}} }
	for _, c := range []struct {
		scans []Scan
		want  bool
	}{
		{[]Scan{holds(1), holds(2), holds(2)}, true},
		{[]Scan{holds(1), holds(2), holds(3)}, false},
		{[]Scan{holds(1), holds(1), holds(1)}, false},
	} {
		r := Compare([]string{"n1", "n2", "n3"}, c.scans, 0)
		if r.Nodes[0].InMajority || r.Nodes[1].InMajority != c.want || r.Nodes[2].InMajority != c.want {
			t.Errorf("%v: %+v", c.scans, r.Nodes)
		}
	}
}
