package speed

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"nines/analysis/internal/record"
	"nines/analysis/internal/recordtest"
	"nines/bench"
)

// TestEffectiveSize has 100 operations in each of 100 bins, and 100 slow ones. If these are all in one
// bin, the count is 99 above its expectation there and 1 below in the others. The variance of their
// number is then 99² + 99 = 9900, against 10,000 × 0.01 × 0.99 = 99 for independent operations, so
// the effective size is 100: a single event. With one slow operation in each bin, all operations count.
func TestEffectiveSize(t *testing.T) {
	of := func(slow func(i int) bool) float64 {
		in := record.Input{Facts: recordtest.Facts(10 * time.Second)}
		for i, due := range recordtest.Every(msec, 0, 10*time.Second) {
			s := bench.Sample{Due: due, Sent: due, Done: due + msec, Class: bench.Main, Outcome: bench.OK}
			if slow(i) {
				s.Done = due + 50*msec
			}
			in.Samples = append(in.Samples, s)
		}
		_, _, _, rests := newTrial(in).overall()
		for _, x := range rests {
			if x.Of == "response" && x.Q == 0.999 {
				if x.Need != 3688 {
					t.Errorf("%+v, want a need of 3688", x)
				}
				return x.N
			}
		}
		t.Fatal("no p99.9")
		return 0
	}
	if got := of(func(i int) bool { return i/100 == 50 }); math.Abs(got-100) > 1e-6 {
		t.Errorf("in one bin: %v, want 100", got)
	}
	if got := of(func(i int) bool { return i%100 == 50 }); got != 10_000 {
		t.Errorf("one in each bin: %v, want all", got)
	}
	r := rand.New(rand.NewPCG(7, 8))
	if got := of(func(int) bool { return r.Float64() < 0.01 }); got < 5000 {
		t.Errorf("by chance: %v, want about 10,000", got)
	}
}
