package results

import (
	"fmt"
	"strings"
	"testing"
)

// sumTracer finds the first difference at the sum of the digests.
type sumTracer struct{}

func (sumTracer) FirstDifference(a, b uint64) uint64 { return a + b }

func TestOddReplica(t *testing.T) {
	for _, c := range []struct {
		digests []uint64
		cluster any
		want    []string
	}{
		{[]uint64{2, 1, 1}, nil, []string{"n1 differs from n2 and n3, first at or before index 9 "}},
		{[]uint64{1, 2, 1}, sumTracer{}, []string{"n2 differs from n1 and n3, first at index 3 "}},
		{[]uint64{2, 2, 1, 1, 1}, sumTracer{}, []string{"n1 and n2 differ from n3, n4 and n5, first at index 3 "}},
		{[]uint64{1, 2, 3, 1, 1}, sumTracer{}, []string{"n2 differs from n1, n4 and n5, first at index 3 ", "n3 differs from n1, n4 and n5, first at index 4 "}},
		{[]uint64{1, 2}, nil, []string{"n2 differs from n1", "no majority"}},
	} {
		var statuses []Final
		var nodes []string
		for i, digest := range c.digests {
			nodes = append(nodes, fmt.Sprint("n", i+1))
			statuses = append(statuses, Final{Node: nodes[i], Up: true, Applied: 9, Digest: digest})
		}
		TraceDivergence(c.cluster, statuses, nodes)
		got := strings.Split(FindDivergence(statuses).String(), "; ")
		if len(got) != len(c.want) {
			t.Fatalf("%v: %q, want %q", c.digests, got, c.want)
		}
		for i := range got {
			if !strings.HasPrefix(got[i], c.want[i]) {
				t.Errorf("%v: %q, want %q", c.digests, got[i], c.want[i])
			}
		}
	}
}
