// Measure holds a store of its own against an open-loop load. See docs/library.md.
package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"nines/analysis"
	"nines/analysis/linear"
	"nines/bench"
	"nines/results"
	"nines/workloads"
)

func main() {
	var values sync.Map
	store := bench.Func(func(_ context.Context, op *bench.Op) (reply bench.Reply, err error) { // or ask a server
		if op.Kind == bench.Write {
			values.Store(op.Key, op.Arg)
		} else if v, ok := values.Load(op.Key); ok {
			reply.Value = v.(uint64)
		}
		return reply, nil
	})
	load, err := workloads.New("ycsb-a", workloads.Config{})
	if err != nil {
		panic(err)
	}
	var history bench.History
	facts := results.Facts{Nodes: store.Nodes(), Rate: 500, Duration: 2 * time.Second, Deadline: 100 * time.Millisecond}
	_, err = bench.Run(context.Background(), bench.Config{Cluster: store, Base: time.Now(), Recorder: &history,
		Open: []bench.Open{{Class: bench.Main, Arrivals: bench.Constant(facts.Rate, 0, facts.Duration),
			Source: load.Source(), Picker: bench.Pinned(0), MaxInFlight: 1000}}})
	if err != nil {
		panic(err)
	}
	s := analysis.Analyze(analysis.Input{Samples: history, Facts: facts}, analysis.Options{})
	order := linear.Check(context.Background(), history, linear.Options{})
	fmt.Printf("%.0f op/s, p99 %.2f ms, history %s\n", s.Throughput, s.Response.P99, order.Verdict)
}
