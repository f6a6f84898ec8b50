package property

import (
	"flag"
	"os"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"nines/internal/testenv"
)

func TestSeed(t *testing.T) {
	for _, c := range []struct {
		name, first, variable string
		args                  []string
		want                  uint64
	}{
		{name: "default", want: 1},
		{name: "first seed", first: "70", want: 71},
		{name: "flag", first: "70", args: []string{"-rapid.seed=5"}, want: 5},
		{name: "random by flag", args: []string{"-rapid.seed=0"}, want: 0},
		{name: "random by variable", variable: "0", want: 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv(testenv.FirstSeedVariable, c.first)
			t.Setenv("RAPID_SEED", c.variable)
			if c.variable == "" {
				if err := os.Unsetenv("RAPID_SEED"); err != nil {
					t.Fatal(err)
				}
			}
			flags := flag.NewFlagSet("test", flag.ContinueOnError)
			seed := flags.Uint64("rapid.seed", 0, "")
			if err := flags.Parse(c.args); err != nil {
				t.Fatal(err)
			}
			if setSeed(flags); *seed != c.want {
				t.Errorf("seed %d, want %d", *seed, c.want)
			}
		})
	}
}

func TestParallelChecksDrawTheSameCases(t *testing.T) {
	var drawn [2][]uint64
	t.Cleanup(func() {
		seed := flag.Lookup("rapid.seed")
		random := seed.Value.String() == "0" && (os.Getenv("RAPID_SEED") == "0" || slices.Contains(os.Args, "-rapid.seed=0"))
		if len(drawn[0]) == 0 || !random && !slices.Equal(drawn[0], drawn[1]) {
			t.Errorf("seed %s: drew %v, and then %v", seed.Value, drawn[0], drawn[1])
		}
	})
	for i := range drawn {
		t.Run("check", func(t *testing.T) {
			t.Parallel()
			Check(t, func(t *rapid.T) { drawn[i] = append(drawn[i], rapid.Uint64().Draw(t, "n")) })
		})
	}
}
