package sliceset

import (
	"nines/bench/run/assembly"
	"nines/cmd/internal/console"
	"nines/cmd/internal/thresholdreport"
)

// A Request is what nines merge passes to the command whose slices it has found.
type Request struct {
	*Set
	Out     string // the argument for [Set.OpenOut]
	Output  console.Mode
	Checks  *thresholdreport.Checks
	Outside assembly.Outside
}
