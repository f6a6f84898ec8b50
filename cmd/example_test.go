package cmd_test

import "nines/cmd"

// This is the whole main function of nines.
func ExampleMain() {
	cmd.Main()
}
