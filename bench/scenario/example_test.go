package scenario_test

import (
	"errors"
	"fmt"
	"log"

	"nines/bench/scenario"
	"nines/chaos"
)

func ExampleParse() {
	catalog := scenario.Catalog{
		Systems: []scenario.SystemEntry{{Name: "mydb", Caps: chaos.CanKill}},
		Hosts:   []scenario.HostEntry{{Name: "inproc", Caps: chaos.CanKill}},
	}
	file := []byte(`systems: mydb
faults:
  - {at: 5s, for: 4T, fault: kill(leader)}
`)
	s, err := scenario.Parse("failover.yaml", file, catalog, scenario.Set{Path: "nodes", Value: "5"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("%s: %d nodes, %v for %v\n", s.Name, s.Nodes, s.Faults[0].Fault, s.Faults[0].For)

	_, err = scenario.Parse("failover.yaml", append(file, "repeat: 0\n"...), catalog)
	if problems, ok := errors.AsType[scenario.Errors](err); ok {
		fmt.Printf("an error in line %d, column %d\n", problems[0].Line, problems[0].Col)
	}
	// Output:
	// failover: 5 nodes, kill(leader) for 4s
	// an error in line 4, column 9
}
