package testenv

import (
	"flag"
	"strconv"
)

// RapidChecks sets how many cases each property test of package rapid generates, as [Seeds] chooses, unless
// the flag -rapid.checks does. TestMain calls it before it runs the tests.
func RapidChecks(few, many int) {
	flag.Parse()
	checks := flag.Lookup("rapid.checks")
	if checks.Value.String() != checks.DefValue {
		return
	}
	if err := checks.Value.Set(strconv.Itoa(Seeds(few, many))); err != nil {
		panic(err)
	}
}
