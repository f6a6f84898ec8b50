package null

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"nines/testbed/support/golden"
)

func TestDists(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for text, want := range map[string]struct {
		mean, sd time.Duration
		print    string
	}{
		"0":                   {0, 0, "0s"},
		"5ms":                 {5 * ms, 0, "5ms"},
		"constant( 5ms )":     {5 * ms, 0, "5ms"},
		"uniform(1ms, 3ms)":   {2 * ms, 577350, "uniform(1ms, 3ms)"}, // the standard deviation of a uniform distribution is (b-a)/√12
		"uniform(1ms,1ms)":    {1 * ms, 0, "uniform(1ms, 1ms)"},
		" exponential(2ms)":   {2 * ms, 2 * ms, "exponential(2ms)"},
		"exponential(1500us)": {1500000, 1500000, "exponential(1.5ms)"},
	} {
		d, err := ParseDist(text)
		if err != nil {
			t.Error(err)
			continue
		}
		if d.String() != want.print {
			t.Errorf("%q prints as %q, want %q", text, d, want.print)
		}
		const n = 100_000
		var sum, squares float64
		for range n {
			x := float64(d.draw(rng))
			sum, squares = sum+x, squares+x*x
		}
		mean := sum / n
		sd := math.Sqrt(max(0, squares/n-mean*mean))
		if math.Abs(mean-float64(want.mean)) > 4*float64(want.sd)/math.Sqrt(n)+1 || math.Abs(sd-float64(want.sd)) > 0.03*float64(want.sd)+1 {
			t.Errorf("%q: mean %v, deviation %v", text, time.Duration(mean), time.Duration(sd))
		}
	}
}

func TestBadDists(t *testing.T) {
	messages := golden.Open(t)
	for _, text := range []string{
		"",
		"fast",
		"-1ms",
		"uniform(3ms, 1ms)",
		"uniform(1ms)",
		"exponential(1ms",
		"exponental(1ms)",
		"normal(1ms, 2ms)",
		"25h",
		"uniform(0, 2562047h47m16.854775807s)",
	} {
		_, err := ParseDist(text)
		messages.Error(t, text, err)
	}
}

func FuzzParseDist(f *testing.F) {
	for _, seed := range []string{"0", "5ms", "uniform(1ms, 3ms)", "exponential(2ms)", "constant(1h)", "uniform(,)", "x(", "-5s"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d, err := ParseDist(text)
		if err != nil {
			return
		}
		if again, err := ParseDist(d.String()); err != nil || again != d {
			t.Fatalf("%q prints as %q, which is %v, %v", text, d, again, err)
		}
		if x := d.draw(rand.New(rand.NewPCG(1, 1))); x < 0 {
			t.Fatalf("%v drew %v", d, x)
		}
	})
}
