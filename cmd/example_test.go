package cmd_test

import (
	"nines/adapters/system"
	"nines/cmd"
	"nines/docs/example/mirror"
)

// This is the whole main function of a nines with one more system.
func ExampleMain() {
	cmd.Main(system.System{Name: "mirror", Open: mirror.Open, Deduplicates: true, Nodes: 2})
}
