package linear_test

import (
	"context"
	"fmt"
	"time"

	"nines/analysis/linear"
	"nines/bench"
)

// A deposed leader served a stale read from its local state.
func ExampleCheck() {
	const ms = time.Millisecond
	samples := []bench.Sample{
		{Session: 1, Node: 0, Kind: bench.Write, Key: 17, Arg: 812, Sent: 5005 * ms, Done: 5010 * ms, Outcome: bench.OK},
		{Session: 2, Node: 1, Kind: bench.Write, Key: 17, Arg: 940, Sent: 5012 * ms, Done: 5015 * ms, Outcome: bench.OK},
		{Session: 9, Node: 2, Kind: bench.Read, Key: 17, Result: 812, Sent: 5021 * ms, Done: 5023 * ms, Outcome: bench.OK},
	}
	r := linear.Check(context.Background(), samples, linear.Options{Nodes: []string{"n1", "n2", "n3"}})
	fmt.Println(r.Verdict, r.Bad) // r.Why explains in words how these samples contradict each other
	// Output: illegal [0 1 2]
}
