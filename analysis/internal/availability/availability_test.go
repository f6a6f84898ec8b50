package availability

import (
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/testbed/support/property"
)

const msec = time.Millisecond

func TestMain(m *testing.M) {
	property.SetChecks(25, 100)
	m.Run()
}

// windowBin is the width of the bins of [record.Grid] in a short trial.
const windowBin = 10 * msec

func newTrial(in record.Input) *trial {
	return &trial{recordtest.Load(in)}
}

// analyze measures a trial without probes.
func analyze(in record.Input) Result {
	return Of(recordtest.Load(in), nil, 0)
}

// A request is one workload read. due is in milliseconds.
type request struct {
	user uint32
	due  int
	good bool
}

func requestsTrial(asks ...request) record.Input {
	in := record.Input{Facts: recordtest.Facts(time.Second)}
	for _, a := range asks {
		s := bench.Sample{Due: time.Duration(a.due) * msec, User: a.user, Class: bench.Main, Kind: bench.Read, Outcome: bench.OK}
		s.Sent, s.Done = s.Due, s.Due+msec
		if !a.good {
			s.Done = s.Due + time.Second
		}
		in.Samples = append(in.Samples, s)
	}
	return in
}
