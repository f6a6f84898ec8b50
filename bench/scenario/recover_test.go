package scenario

import (
	"fmt"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

// Detecting recovery takes five buckets that start up to one bucket after healing, plus the deadline of
// 100 ms and 200 ms for the last sample to arrive. A bucket is 100 ms, or two probe periods (400 ms at 5
// probes/s), or four operations without probes.
func TestMinRecover(t *testing.T) {
	messages := golden.Open(t)
	for _, c := range []struct{ text, least, below string }{
		{"", "900ms", "899ms"},                                                                       // 6 buckets of 100 ms + 100 ms deadline + 200 ms
		{"probes: {rate: 5}\n", "2700ms", "2.699s"},                                                  // slow probes widen the buckets to 400 ms
		{"probes: {rate: 0}\n", "900ms", "899ms"},                                                    // the load alone fills 100 ms buckets
		{"probes: {rate: 0}\nload: {rate: 10}\n", "2700ms", "2.699s"},                                // four operations take 400 ms
		{"load: {deadline: 1s}\n", "1800ms", "1.799s"},                                               // 6 buckets of 100 ms + 1 s deadline + 200 ms
		{"probes: {rate: 0}\nload: {rate: 50% of knee, knee: {etcdraft: 20}}\n", "2700ms", "2.699s"}, // half the knee is 10 op/s, so buckets are 400 ms
	} {
		text := "systems: etcdraft\n" + c.text + "faults: [{at: 5s, for: 2s, fault: kill(leader), episodes: 3, recover: "
		if _, err := Parse("case.yaml", []byte(text+c.least+"}]\n"), fakeCatalog()); err != nil {
			t.Errorf("%q: %v", c.text, err)
		}
		_, err := Parse("case.yaml", []byte(text+c.below+"}]\n"), fakeCatalog())
		least, _ := time.ParseDuration(c.least)
		golden.Error(t, messages, c.text, err, fmt.Sprint("faults[0].recover ", c.below, " ", least))
	}
}
