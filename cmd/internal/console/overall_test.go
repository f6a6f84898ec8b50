package console

import (
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestOverallFollowsThePaceOfItsStage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := NewDisplay(io.Discard, false)
		defer d.Close()
		d.BeginOverall(About(160 * time.Second))
		want := func(when string, left time.Duration) {
			t.Helper()
			if got := d.Overall.Left().Usual; (got - left).Abs() > left/20 {
				t.Errorf("%s: %v left, want %v", when, got, left)
			}
		}
		d.Overall.Stage("first", 100*time.Second)
		want("at the start", 160*time.Second)
		step := d.Nested(true)
		for range 50 {
			time.Sleep(3 * time.Second)
			step.Overall.Advance(time.Second)
		}
		want("halfway through a stage at a third of its planned speed", 210*time.Second)
		time.Sleep(time.Hour)
		want("after its estimate", time.Minute)
		d.Overall.Stage("second", time.Minute)
		time.Sleep(20 * time.Second)
		want("in the last stage", 40*time.Second)
	})
}

func TestTimeLeftIsARangeUntilThePaceIsMeasured(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := NewDisplay(io.Discard, false)
		defer d.Close()
		d.BeginOverall(Estimate{Least: 20 * time.Second, Usual: 40 * time.Second, Most: 2 * time.Minute})
		d.Overall.Stage("only", 40*time.Second)
		before := d.TimeLeft()
		time.Sleep(10 * time.Second)
		d.Overall.Advance(10 * time.Second)
		if after := d.TimeLeft(); before != ", 20s to 2m left" || after != ", about 30s left" {
			t.Errorf("%q before any work, and %q after a quarter", before, after)
		}
	})
}
