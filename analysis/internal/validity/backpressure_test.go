package validity

import (
	"slices"
	"testing"
	"time"

	"nines/analysis/internal/recordtest"
	"nines/analysis/internal/speed"
	"nines/bench"
)

func TestBackpressureIsNoFlawOfTheGenerator(t *testing.T) {
	in := recordtest.UncheckedTrial()
	if g, ok := newTrial(in).backpressure(); ok {
		t.Errorf("nothing waited, but got %+v", g)
	}
	for i := range in.Samples {
		s := &in.Samples[i]
		s.Queued = time.Second
		s.Sent = s.Due + s.Queued
		s.Done = s.Sent + time.Millisecond
		if i%5 == 0 {
			s.Outcome = bench.Dropped
			s.Sent = bench.Never
			s.Done = bench.Never
		}
	}
	tr := newTrial(in)
	g, _ := tr.backpressure()
	wants(t, "backpressure", g, warns)
	g, _ = tr.sent(&Measured{Counts: tr.Counts()})
	wants(t, "sent", g, passes)
	if lag := slices.Max(speed.Lags(tr.Requests)); lag != 0 {
		t.Errorf("the send lag is %v, want 0", lag)
	}
}
