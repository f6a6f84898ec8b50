// Package property runs the property tests of package rapid with a reproducible seed. By itself, rapid draws
// a new seed in every run.
package property

import (
	"flag"
	"os"
	"strconv"
	"sync"

	"pgregory.net/rapid"

	"nines/internal/testenv"
)

// Check is [rapid.Check] with the seed [testenv.FirstSeed] + 1, unless -rapid.seed or RAPID_SEED gives one.
func Check(t rapid.TB, property func(*rapid.T)) {
	t.Helper()
	seedOnce()
	rapid.Check(t, property)
}

// seedOnce writes rapid's seed before any test reads it, so parallel tests do not race.
var seedOnce = sync.OnceFunc(func() { setSeed(flag.CommandLine) })

func setSeed(flags *flag.FlagSet) {
	setDefault(flags, "rapid.seed", "RAPID_SEED", testenv.FirstSeed()+1) // to rapid, 0 means a random seed
}

// SetChecks sets how many cases each property test generates, as [testenv.Seeds] chooses, unless -rapid.checks
// or RAPID_CHECKS does. TestMain calls it before it runs the tests.
func SetChecks(few, many uint64) {
	flag.Parse()
	setDefault(flag.CommandLine, "rapid.checks", "RAPID_CHECKS", testenv.Seeds(few, many))
}

// setDefault sets a flag, unless the command line or the flag's environment variable has set it.
func setDefault(flags *flag.FlagSet, name, variable string, value uint64) {
	_, given := os.LookupEnv(variable)
	flags.Visit(func(f *flag.Flag) { given = given || f.Name == name })
	if given {
		return
	}
	// FlagSet.Set would also write to a map that other goroutines may be reading.
	if err := flags.Lookup(name).Value.Set(strconv.FormatUint(value, 10)); err != nil {
		panic(err)
	}
}
