package results

import (
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"nines/testbed/support/property"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]Slice{"1/1": {1, 1}, "2/6": {2, 6}, "10000/10000": {MaxSlices, MaxSlices}} {
		if got, err := ParseSlice(text); got != want || err != nil {
			t.Errorf("%s gives %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "2", "2/", "/6", "0/6", "7/6", "1/0", "-1/6", "+1/6", "1/2/3", "1 /2", "1/10001", "1/99999999999999999999", "1.5/3"} {
		if got, err := ParseSlice(text); err == nil {
			t.Errorf("%q gives %v", text, got)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add("2/6")
	f.Add("007/7")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := ParseSlice(text)
		if err != nil {
			return
		}
		if again, err := ParseSlice(s.String()); again != s || err != nil || s.Index < 1 || s.Index > s.Count {
			t.Errorf("%q gives %v, and then %v, %v", text, s, again, err)
		}
	})
}

func TestCommandSelectsAnotherSlice(t *testing.T) {
	command := []string{"nines", "run", "--slice", "1/3", "--seed", "2"}
	if got := (Slice{2, 3}).Command(command); !slices.Equal(got, []string{"nines", "run", "--seed", "2", "--slice", "2/3"}) {
		t.Errorf("slice 2/3: %q", got)
	}
	if got := (Slice{}).Command(command); !slices.Equal(got, []string{"nines", "run", "--seed", "2"}) {
		t.Errorf("the whole: %q", got)
	}
}

func TestAssignTakesTheLongestFirst(t *testing.T) {
	if got := AssignSlices([]time.Duration{1, 1, 1, 3}, 2); !slices.Equal(got, []int{2, 2, 2, 1}) {
		t.Errorf("the slices are %v", got)
	}
}

func TestAssignIsBalanced(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		weight := rapid.Map(rapid.IntRange(0, 100), func(s int) time.Duration { return time.Duration(s) * time.Second })
		weights := rapid.SliceOfN(weight, 1, 40).Draw(t, "weights")
		count := rapid.IntRange(1, 50).Draw(t, "count")
		loads := make([]time.Duration, count)
		used := map[int]bool{}
		for group, index := range AssignSlices(weights, count) {
			loads[index-1] += weights[group]
			used[index] = true
		}
		if slices.Max(loads)-slices.Min(loads) > slices.Max(weights) || len(used) != min(count, len(weights)) {
			t.Fatalf("the loads are %v, in %d slices", loads, len(used))
		}
	})
}
