package workloads_test

import (
	"fmt"

	"nines/bench"
	"nines/workloads"
)

// This example preloads a workload of three keys, and then draws one operation from it.
func ExampleNew() {
	w, err := workloads.New("ycsb-c", workloads.Config{Keys: 3})
	if err != nil {
		fmt.Println(err)
		return
	}
	var op bench.Op
	for preload := w.Preload(1)(0); preload.Next(&op); {
		fmt.Println("preload:", op.Kind, "key", op.Key)
	}
	w.Source().Next(&op)
	fmt.Println("load:", op.Kind)
	// Output:
	// preload: write key 0
	// preload: write key 1
	// preload: write key 2
	// load: read
}
