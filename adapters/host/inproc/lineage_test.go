package inproc

import "testing"

func TestFirstDifference(t *testing.T) {
	var leader, restarted, skipping lineage
	for _, s := range []step{{2, 0, 20}, {3, 20, 30}, {5, 30, 50}, {6, 50, 60}} {
		leader.Record(s.index, s.before, s.after)
	}
	restarted.Record(5, 30, 51) // from a snapshot, with a corrupt log
	restarted.Record(6, 51, 61)
	skipping.Record(6, 20, 62)
	skipping.Record(7, 7, 7)
	logs := []*lineage{&leader, &restarted, &skipping}
	for _, c := range []struct {
		name       string
		a, b, want uint64
	}{
		{"another command", 60, 61, 5},
		{"missing commands", 60, 62, 3},
		{"a missing last command", 60, 50, 6},
		{"no command", 60, 0, 2},
		{"an unknown digest", 60, 99, 0},
		{"a cycle", 60, 7, 0},
		{"no difference", 60, 60, 0},
	} {
		if got, reversed := firstDifference(logs, c.a, c.b), firstDifference(logs, c.b, c.a); got != c.want || reversed != c.want {
			t.Errorf("%s: %d and %d, want %d", c.name, got, reversed, c.want)
		}
	}
}

func TestForgottenDifferenceIsUnknown(t *testing.T) {
	for _, c := range []struct{ last, want uint64 }{{lineageCapacity, 1}, {lineageCapacity + 1, 0}} {
		var even, odd lineage
		even.Record(1, 0, 2)
		odd.Record(1, 0, 3)
		for i := uint64(2); i <= c.last; i++ {
			even.Record(i, 2*i-2, 2*i)
			odd.Record(i, 2*i-1, 2*i+1)
		}
		if got := firstDifference([]*lineage{&even, &odd}, 2*c.last, 2*c.last+1); got != c.want {
			t.Errorf("after %d commands: %d, want %d", c.last, got, c.want)
		}
	}
}
