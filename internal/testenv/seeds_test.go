package testenv_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"nines/internal/testenv"
)

func TestSeedRange(t *testing.T) {
	for _, c := range []struct {
		first, seeds string
		want         []uint64
	}{
		{"", "", []uint64{0, 1}},
		{"", "many", []uint64{0, 1, 2}},
		{"0", "", []uint64{0, 1}},
		{"70", "many", []uint64{70, 71, 72}},
		{"1000000000", "", []uint64{1_000_000_000, 1_000_000_001}},
	} {
		t.Setenv(testenv.FirstSeedVariable, c.first)
		t.Setenv(testenv.SeedsVariable, c.seeds)
		if testing.Short() {
			c.want = c.want[:2]
		}
		if got := slices.Collect(testenv.SeedRange(2, 3)); !slices.Equal(got, c.want) {
			t.Errorf("first seed %q, seeds %q: got %v, want %v", c.first, c.seeds, got, c.want)
		}
	}
}

func TestSeedRangeStopsEarly(t *testing.T) {
	for seed := range testenv.SeedRange(2, 3) {
		if seed != testenv.FirstSeed() {
			t.Errorf("began with seed %d, want %d", seed, testenv.FirstSeed())
		}
		break
	}
}

func TestMalformedFirstSeed(t *testing.T) {
	for _, text := range []string{"random", "-1", "1.5", " 7", "1000000001"} {
		t.Run(text, func(t *testing.T) {
			t.Setenv(testenv.FirstSeedVariable, text)
			defer func() {
				if got, want := fmt.Sprint(recover()), "NINES_FIRST_SEED="+text+": want an integer"; !strings.HasPrefix(got, want) {
					t.Errorf("panic %q, want %q", got, want)
				}
			}()
			testenv.FirstSeed()
		})
	}
}
