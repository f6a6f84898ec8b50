package results_test

import (
	"fmt"
	"log"

	"nines/results"
)

// Open reads a results directory, here one of the published reference runs.
func ExampleOpen() {
	run, err := results.Open("reference/power-loss")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(run.Manifest().Name)
	// Output: power-loss
}
