// Nines measures the latency, availability and consistency of replicated systems under faults. See
// README.md, or run nines --help.
package main

import "nines/cmd"

func main() { cmd.Main() }
