package loss

import (
	"math"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
	"nines/results"
)

// brokerTrial has faults at 10 s and 30 s. The first delays message 2, and message 3 is delivered twice during the
// second. Message 4 never arrives.
func brokerTrial() *recordtest.Script {
	s := recordtest.NewScript(results.Guarantees{}).Fault("crash(leader)", 10, 12).Fault("kill(all)", 30, 32)
	s.Facts.Object = bench.Messages
	s.Facts.Messages = &results.Messages{Consumed: true, Drained: true}
	for id, at := range []float64{1, 9.5, 20, 29.9} {
		s.Write(at, 1, 0, uint64(id+1))
	}
	for _, d := range []struct {
		id uint64
		at float64
	}{{1, 1.1}, {2, 14.999}, {3, 20.1}, {3, 33}} {
		s.Op(d.at, 1, bench.Sample{Kind: bench.Receive, Class: bench.Delivery, Result: d.id})
	}
	return s
}

func TestDeliveriesByFault(t *testing.T) {
	resumed := func(f record.Span) time.Duration {
		if f.Index == 0 {
			return 13 * time.Second
		}
		return bench.Never
	}
	all, byFault := Of(record.New(brokerTrial().Input)).Deliveries(resumed)
	if byFault[0].Duplicated != 0 || byFault[1].Duplicated != 1 || all.Duplicated != 1 {
		t.Errorf("duplicates: %+v in total, %+v by fault; want one, in the second fault", all, byFault)
	}
	if math.Abs(float64(byFault[0].Backlog)-2000) > 1 || all.Backlog != byFault[0].Backlog {
		t.Errorf("the backlog took %v ms, and %v ms in the trial; want 2 s from when delivery resumed", byFault[0].Backlog, all.Backlog)
	}
	if !math.IsNaN(float64(byFault[1].Backlog)) {
		t.Errorf("the backlog took %v ms, although delivery never resumed", byFault[1].Backlog)
	}
	if all.EndToEnd.N != 3 {
		t.Errorf("%d messages have an end-to-end latency, want 3", all.EndToEnd.N)
	}
}

func TestMissingMessageIsLostOnlyAfterADrain(t *testing.T) {
	s := brokerTrial()
	fates := Of(record.New(s.Input))
	if got := fates.OfFault(1); got.Lost != 1 || fates.OfFault(0).Lost != 0 {
		t.Errorf("the second fault has %+v, want the one lost message", got)
	}
	s.Facts.Messages.Drained = false
	if got := Of(record.New(s.Input)).Total(); got.Lost != 0 || got.LostUpper != 1 {
		t.Errorf("without a complete drain: %+v, want at most one lost message", got)
	}
}

func TestRequestsToAnApplicationAreNoMessages(t *testing.T) {
	s := brokerTrial()
	if missing := Of(record.New(s.Input)).Messages.Missing; len(missing) != 1 {
		t.Fatalf("%d messages are missing, want 1", len(missing))
	}
	s.Facts.Application = &results.Application{Instances: []string{"app1"}}
	if missing := Of(record.New(s.Input)).Messages.Missing; len(missing) != 0 {
		t.Errorf("the application's requests count as lost messages: %v", missing)
	}
}
