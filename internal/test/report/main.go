// Report runs the steps of the Makefile, and summarizes them on one screen.
//
//	report run DIR NAME COMMAND...
//	report summary DIR
//
// The first form runs a command and records its duration and its failures in DIR. If the command is
// go test -json, it prints the results as go test would without -v. It also appends the integration
// tests that were turned off to DIR/deferred, one line each with the package and the name, so that a
// later step can run exactly those.
//
// The second form prints the slowest tests, the time of each step, the tests that did not run, and each
// failed test with its assertion. Both forms exit with 1 if a step failed.
package main

import (
	"fmt"
	"os"
)

func main() {
	var (
		passed bool
		err    error
	)
	switch args := os.Args[1:]; {
	case len(args) >= 4 && args[0] == "run":
		passed, err = run(args[1], args[2], args[3:], os.Stdout)
	case len(args) == 2 && args[0] == "summary":
		passed, err = summarize(args[1], os.Stdout)
	default:
		fmt.Fprintln(os.Stderr, "usage: report run DIR NAME COMMAND..., or report summary DIR")
		os.Exit(2)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "report:", err)
	}
	if err != nil || !passed {
		os.Exit(1)
	}
}
