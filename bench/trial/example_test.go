package trial_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"nines/bench"
	"nines/bench/trial"
	"nines/results"
	"nines/workloads"
)

// firstNode is a [trial.Balancer] that sends every operation to the first node.
type firstNode struct{}

func (firstNode) Picker(int) bench.Picker { return bench.Pinned(0) }
func (firstNode) Dialer() bench.Dialer    { return nil }

// This example runs 100 operations per second for 200 ms against a cluster that does nothing.
func ExampleRun() {
	workload, err := workloads.New("ycsb-a", workloads.Config{Keys: 10, Seed: 1})
	if err != nil {
		log.Fatal(err)
	}
	result, err := trial.Run(context.Background(), trial.Config{
		Facts: results.Facts{Duration: 200 * time.Millisecond, Abandon: 10 * time.Second},
		Start: func(context.Context, func(time.Time, bench.Event)) (bench.Cluster, error) {
			return bench.Func(func(context.Context, *bench.Op) (bench.Reply, error) { return bench.Reply{}, nil }), nil
		},
		Load: trial.Load{
			Arrivals:    func(from, until time.Duration) bench.Arrivals { return bench.Constant(100, from, until) },
			MaxInFlight: 100,
			Balance:     func(bench.Cluster, func() uint64) (trial.Balancer, error) { return firstNode{}, nil },
		},
		Sources: trial.Sources{
			Main:  func(int) bench.Source { return workload.Source() },
			Final: func(n int) func(int) bench.Source { return workload.Final(n, 1) },
		},
		Settle:   time.Second,
		Recorder: new(bench.History),
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%d operations, failure: %q\n", result.Facts.Offered, result.Facts.Failure)
	// Output: 20 operations, failure: ""
}
