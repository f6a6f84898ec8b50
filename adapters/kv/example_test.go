package kv_test

import (
	"fmt"

	"nines/adapters/kv"
	"nines/bench"
)

func ExampleState_Apply() {
	m := kv.New()
	c := kv.Command{Session: 1, Seq: 1, Kind: bench.Write, Key: 7, Arg: 100, Size: 16}
	for index := range uint64(2) { // the second time as a retry
		_, _, err := m.Apply(index+1, c.AppendTo(nil))
		fmt.Println(m.Read(7).Value, err)
	}
	// Output:
	// 100 <nil>
	// 100 <nil>
}
