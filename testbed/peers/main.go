// Command peers benchmarks the load generator, linearizability checker and consensus implementations of
// nines against comparable tools. It is a separate module, so that nines does not depend on them. Each
// benchmark's file describes what it measures and how it is kept fair.
package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
)

func main() {
	rounds := flag.Int("rounds", 5, "number of times to run each benchmark")
	only := flag.String("only", "", "run only the comparisons with this tool, such as vegeta")
	flag.Parse()
	debug.SetGCPercent(400) // the value that trials use, applied to all candidates
	if err := compare(os.Stdout, *rounds, *only); err != nil {
		fmt.Fprintln(os.Stderr, "peers:", err)
		os.Exit(1)
	}
}

// compare runs the comparisons with one tool, or all if only is empty, and prints one table.
func compare(w io.Writer, rounds int, only string) error {
	if rounds < 1 {
		return fmt.Errorf("%d rounds: want at least 1", rounds)
	}
	var rows []row
	for _, next := range []func() comparison{generators, httpClosedLoops, httpOpenLoops, arrivals, checkers, consensus} {
		c := next()
		if only != "" && !slices.ContainsFunc(c.theirs, func(e candidate) bool { return e.name == only }) {
			continue
		}
		more, err := c.run(rounds)
		if err != nil {
			return err
		}
		rows = append(rows, more...)
	}
	if len(rows) == 0 {
		return fmt.Errorf("-only %s: nines is compared with no such tool: want a name from the column theirs, such as vegeta", only)
	}
	return table(w, rows)
}
