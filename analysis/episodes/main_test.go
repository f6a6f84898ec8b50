package episodes

import (
	"flag"
	"strconv"
	"testing"

	"nines/internal/test/testenv"
)

// TestMain sets how many cases each property test generates, unless -rapid.checks does.
func TestMain(m *testing.M) {
	flag.Parse()
	if checks := flag.Lookup("rapid.checks"); checks.Value.String() == checks.DefValue {
		if err := checks.Value.Set(strconv.Itoa(testenv.Seeds(25, 100))); err != nil {
			panic(err)
		}
	}
	m.Run()
}
