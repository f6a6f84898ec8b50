package outage

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/testbed/support/property"
)

const ms = time.Millisecond

func period(from, to time.Duration) Outage { return Outage{From: from * ms, To: to * ms} }

// The result of Remove must not depend on the order of the unobserved periods, because a watch learns of
// them in one order and records them in another.
func TestRemoveIgnoresOrder(t *testing.T) {
	somePeriod := rapid.Custom(func(t *rapid.T) Outage {
		from := time.Duration(rapid.IntRange(0, 1000).Draw(t, "from"))
		return period(from, from+time.Duration(rapid.IntRange(1, 300).Draw(t, "length")))
	})
	property.Check(t, func(t *rapid.T) {
		cuts := rapid.SliceOfN(somePeriod, 0, 5).Draw(t, "cuts")
		a := (&BlindSpots{Unobserved: cuts}).Remove(period(100, 900), 30*ms)
		b := (&BlindSpots{Unobserved: rapid.Permutation(cuts).Draw(t, "order")}).Remove(period(100, 900), 30*ms)
		if !slices.Equal(a, b) {
			t.Fatalf("%v in one order, %v in another", a, b)
		}
		for _, cut := range cuts {
			if Overlap(a, cut) != 0 {
				t.Fatalf("%v overlaps %v", a, cut)
			}
		}
	})
}

func TestExceeds(t *testing.T) {
	full := []Outage{period(1000, 2000), period(5000, 6000)}
	for o, want := range map[Outage]bool{period(980, 2040): false, period(980, 2041): true, period(3000, 3050): true, period(1000, 6000): true} {
		if got := o.Exceeds(full, 60*ms); got != want {
			t.Errorf("%v exceeds the full outages: %v, want %v", o, got, want)
		}
	}
}

func TestSchedule(t *testing.T) {
	for s, want := range map[Schedule][3]Cadence{
		{Period: 30 * ms, Nodes: 3}:            {{30 * ms, 10 * ms}, {30 * ms, 30 * ms}, {60 * ms, 40 * ms}},
		{Period: 30 * ms, Nodes: 3, Shards: 3}: {{90 * ms, 30 * ms}, {90 * ms, 90 * ms}, {180 * ms, 130 * ms}},
	} {
		if got := [3]Cadence{s.Cluster(), s.Node(), s.Kind()}; got != want {
			t.Errorf("%+v: %v, want %v", s, got, want)
		}
	}
}
