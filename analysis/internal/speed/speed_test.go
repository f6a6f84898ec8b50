package speed

import (
	"flag"
	"strconv"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/internal/test/testenv"
)

const msec = time.Millisecond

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

func newTrial(in record.Input) *trial {
	return &trial{recordtest.Load(in)}
}

func analyze(in record.Input) Result {
	return Of(recordtest.Load(in))
}
