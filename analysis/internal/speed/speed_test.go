package speed

import (
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/testbed/support/property"
)

const msec = time.Millisecond

func TestMain(m *testing.M) {
	property.SetChecks(25, 100)
	m.Run()
}

func newTrial(in record.Input) *trial {
	return &trial{recordtest.Load(in)}
}

func analyze(in record.Input) Result {
	return Of(recordtest.Load(in))
}
