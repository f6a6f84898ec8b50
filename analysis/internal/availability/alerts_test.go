package availability

import (
	"testing"
	"time"

	"nines/analysis/internal/number"
	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// outageTrial returns a 72 s trial with one operation per 10 ms bin. A fault starts at 29.9 s, and the
// operations due in [30, 32) s fail. The 72 s stand for 72 h, so the rules' long and short windows are
// 1 s and 80 ms (8.33 bins), 6 s and 500 ms, and 72 s and 6 s.
func outageTrial(target float64) record.Input {
	in := record.Input{Facts: recordtest.Facts(72 * time.Second)}
	in.Facts.SLOTarget = target
	for i, due := range recordtest.Every(windowBin, 0, 72*time.Second) {
		s := bench.Sample{Due: due, Sent: due, Done: due + msec, Class: bench.Main, Outcome: bench.OK, Kind: bench.Write, Arg: uint64(i + 1)}
		if due >= 30*time.Second && due < 32*time.Second {
			s.Outcome = bench.Unknown
		}
		in.Samples = append(in.Samples, s)
	}
	in.Faults = []bench.Interval{{Fault: "f", NA: "n/a"}, {Fault: "g", Start: 29900 * msec, HealFrom: 32 * time.Second, End: 32 * time.Second}}
	return in
}

func alertsOf(in record.Input) []Alert {
	t := newTrial(in)
	return t.alerts(t.requestSums(t.Grid(), t.Requests))
}

// An alert starts when the error rate in the long window reaches rate × (1 - target), and ends when the
// rate in the short window falls below that. The outage fails 200 bins. The rules need these numbers of
// failed bins:
//
//	target  error rate  long window  short window
//	95%     0.72        72 of 100    6 of 8
//	95%     0.3         180 of 600   15 of 50
//	95%     0.05        360 of 7200  (never fires)
//	99%     0.144       15 of 100    2 of 8
//	99%     0.06        36 of 600    3 of 50
//	99%     0.01        72 of 7200   6 of 600
//
// At 95%, the first rule therefore fires from 30.72 s until two bins after the outage ends at 32 s, and
// the second rule until 35 bins after it.
func TestAlertsByHand(t *testing.T) {
	want := map[float64][3]*Firing{
		0.95: {{From: 30720, To: 32020}, {From: 31800, To: 32350}, nil},
		0.99: {{From: 30150, To: 32060}, {From: 30360, To: 32470}, {From: 30720, To: 37940}},
	}
	seen := 0
	for i, a := range alertsOf(outageTrial(0.95)) {
		w, ok := want[a.Target]
		if !ok {
			continue
		}
		seen++
		switch f := w[i%3]; {
		case a.Never, f == nil && len(a.Fired) > 0, f != nil && len(a.Fired) != 1:
			t.Errorf("%+v, want it to fire: %+v", a, f)
		case f != nil && (a.Fired[0].From != f.From || a.Fired[0].To != f.To || a.Fired[0].Fault != 2 || a.Fired[0].After != f.From-29900):
			t.Errorf("%+v, want %+v, after the second fault", a, *f)
		}
	}
	if seen != 6 {
		t.Errorf("%d alerts of the two targets, want 6", seen)
	}
}

func TestAlertWindows(t *testing.T) {
	got := alertsOf(outageTrial(0.9))
	if len(got) != 9 {
		t.Fatalf("%d alerts, want three rules for each of 90 %%, 99 %% and 99.9 %%", len(got))
	}
	for i, w := range []struct {
		severity    string
		long, short number.MS
		never       bool
	}{{"page", 1000, 80, true}, {"page", 6000, 500, false}, {"ticket", 72000, 6000, false}} { // the first rule never fires: it would need an error rate of 14.4 × 0.1, which exceeds 1
		if a := got[i]; a.Severity != w.severity || a.Long != w.long || a.Short != w.short || a.Never != w.never || a.Never && a.Fired != nil {
			t.Errorf("%+v, want %+v", a, w)
		}
	}
	for _, target := range []float64{0, 1, 0.99} { // no SLO, an impossible one, and a duplicate of a standard one
		if got := alertsOf(outageTrial(target)); len(got) != 6 {
			t.Errorf("target %v: %d alerts, want six", target, len(got))
		}
	}
}

// A failure at the very start raises no alert, because the time before the trial counts as served. A
// later fault is not given as the cause.
func TestAlertsAtTheStart(t *testing.T) {
	in := outageTrial(0)
	for i := range in.Samples {
		in.Samples[i].Outcome = bench.OK
	}
	in.Samples[0].Outcome = bench.Unknown
	for _, a := range alertsOf(in) {
		if len(a.Fired) > 0 {
			t.Errorf("%+v", a)
		}
	}
	for i := range 200 { // an outage that began before the trial
		in.Samples[i].Outcome = bench.Unknown
	}
	if a := alertsOf(in)[0]; len(a.Fired) != 1 || a.Fired[0].From != 150 || a.Fired[0].Fault != 0 || a.Fired[0].After == a.Fired[0].After {
		t.Errorf("%+v, want it to fire at 150 ms, after no fault", a)
	}
	// An operation that is due within the deadline of 100 ms before a fault may fail because of it.
	in.Faults = []bench.Interval{{Fault: "f", Start: 250 * msec, HealFrom: time.Second, End: time.Second}}
	if a := alertsOf(in)[0]; len(a.Fired) != 1 || a.Fired[0].Fault != 1 || a.Fired[0].After != 0 {
		t.Errorf("%+v, want the fault at 250 ms to be the cause", a)
	}
	in.Faults[0].Start += msec
	if a := alertsOf(in)[0]; len(a.Fired) != 1 || a.Fired[0].Fault != 0 {
		t.Errorf("%+v, want no cause", a)
	}
	for i := range in.Samples { // an outage that never ends
		in.Samples[i].Outcome = bench.Unknown
	}
	if a := alertsOf(in)[0]; len(a.Fired) != 1 || a.Fired[0].To != 72000 {
		t.Errorf("%+v, want it to fire to the end", a)
	}
	in.Samples = nil
	for _, a := range alertsOf(in) {
		if len(a.Fired) > 0 {
			t.Errorf("nothing was due: %+v", a)
		}
	}
}
