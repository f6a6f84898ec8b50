package redis

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestDirectory(t *testing.T) {
	// A response is "SECOND SENTINEL MASTER EPOCH". want has the masters of the clients at n1, at n2, and at
	// no Sentinel.
	const start = "0 n1 a 0, 0 n2 a 0, "
	for name, test := range map[string]struct{ responses, want string }{
		"before its Sentinel responds":   {"0 n2 b 3", "b b b"},
		"isolated master":                {start + "5 n1 a 0, 5.5 n2 b 1, 30 n1 a 0, 30.5 n2 b 1", "a b b"},
		"healed partition":               {start + "5 n1 a 0, 5.5 n2 b 1, 6 n1 b 1", "b b b"},
		"crashed Sentinel":               {start + "5 n2 b 1", "b b b"},
		"restarted Sentinel":             {start + "5 n2 b 1, 7 n1 a 0", "b b b"},
		"restarted while others stall":   {start + "5 n2 b 1, 60 n1 a 0, 65 n1 a 0", "b b b"},
		"restarted and never catches up": {start + "5 n2 b 1, 7 n1 a 0, 15 n2 b 1, 20 n1 a 0", "b b b"},
		"another master, same epoch":     {start + "0.5 n2 b 0", "a a a"},
		"reset by an operator":           {"0 n1 b 4, 0 n2 b 4, 1 n1 a 0, 1 n2 a 0, 11 n1 a 0, 11 n2 a 0", "a a a"},
	} {
		var d directory
		for response := range strings.SplitSeq(test.responses, ", ") {
			var (
				second float64
				node   string
				v      view
			)
			if _, err := fmt.Sscan(response, &second, &node, &v.master, &v.epoch); err != nil {
				t.Fatal(err)
			}
			v.at = time.UnixMilli(int64(1000 * second))
			d.record(node, v)
		}
		if got := d.master("n1") + " " + d.master("n2") + " " + d.master(anySentinel); got != test.want {
			t.Errorf("%s: got the masters %q, want %q", name, got, test.want)
		}
	}
}
