package chaos_test

import (
	"fmt"
	"log"

	"nines/chaos"
)

func ExampleParse() {
	fault, err := chaos.Parse("partition(leader|rest) + slow-sync(n3, 0.02s)")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(fault)
	fmt.Println("needs disk faults:", fault.Needs()&chaos.CanDisk != 0)
	fmt.Println("possible on two nodes:", chaos.Check(fault, 2) == nil)
	// Output:
	// partition(leader | rest) + slow-sync(n3, 20ms)
	// needs disk faults: true
	// possible on two nodes: false
}
