package errorcount

import (
	"fmt"
	"testing"
)

func TestFrequentErrorAmongUniqueOnes(t *testing.T) {
	var c Counter
	for i := range 1000 {
		c.Add(fmt.Sprint("transaction ", i, " aborted"), 1)
		if i >= 500 && i%2 == 0 {
			c.Add("no space", 1)
		}
	}
	counts := c.Counts()
	total := 0
	for _, n := range counts {
		total += n
	}
	if len(counts) > capacity+1 || total != 1250 || Ranked(counts)[0] != "no space" || counts["no space"] != 250 {
		t.Errorf("counts %v, want 1250 in all, led by 250 of no space", counts)
	}
}
