package bench_test

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"nines/bench"
)

type history struct {
	samples []bench.Sample
	err     error
}

func (h *history) Record(batch []bench.Sample) error {
	h.samples = append(h.samples, batch...)
	return h.err
}

func sentAt(at time.Duration) bench.Sample {
	return bench.Sample{Due: at, Sent: at, Done: at + time.Millisecond}
}

func TestOnlyTheClientsSamplesAreShifted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r bench.MergingRecorder
		var h history
		r.Add(sentAt(time.Second))
		r.Start(&h, -3*time.Second)
		time.Sleep(time.Second) // long enough for the samples to be passed on
		if err := r.Record([]bench.Sample{sentAt(0)}); err != nil {
			t.Error(err)
		}
		r.Add(sentAt(4 * time.Second))
		if err := errors.Join(r.Stop(), r.Stop()); err != nil {
			t.Error(err)
		}
		if want := []bench.Sample{sentAt(-2 * time.Second), sentAt(0), sentAt(time.Second)}; !slices.Equal(h.samples, want) {
			t.Errorf("recorded %+v, want %+v", h.samples, want)
		}
	})
}

func TestStopReturnsTheFirstFailure(t *testing.T) {
	full := errors.New("the disk is full")
	var r bench.MergingRecorder
	r.Add(sentAt(0))
	r.Start(&history{err: full}, 0)
	if err := r.Stop(); !errors.Is(err, full) {
		t.Errorf("got %v, want %v", err, full)
	}
	r.Fail(errors.New("a later error"))
	if err := r.Err(); !errors.Is(err, full) {
		t.Errorf("got %v after another error, want %v", err, full)
	}
}
