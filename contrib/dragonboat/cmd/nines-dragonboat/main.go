// Nines-dragonboat is nines with the additional system dragonboat.
package main

import (
	dragonboat "nines-dragonboat"

	"nines/cmd"
)

func main() { cmd.Main(dragonboat.System()) }
