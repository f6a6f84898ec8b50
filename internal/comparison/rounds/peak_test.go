package rounds

import (
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"nines/analysis"
	"nines/results"
)

// A curve is the true throughput of a system for each number of sessions.
type curve map[int]float64

func (c curve) peak() float64 { return max(c[512], c[4096]) }

// searchOf compares the systems a, b and so on in rounds with the given sessions. Each trial varies by up to 2%.
func searchOf(random *rand.Rand, sessions int, curves ...curve) *Comparison {
	var trials []analysis.Summary
	for i, c := range curves {
		measure := func(variable string, sessions, round int) {
			v := results.Variable{Name: variable, Value: strconv.Itoa(sessions)}
			t := trial(round, c[sessions]*(0.98+0.04*random.Float64()))
			t.Facts.System = string(rune('a'+i)) + "," + v.Name + "=" + v.Value
			t.Facts.Variant = []results.Variable{v}
			trials = append(trials, *t)
		}
		measure(SessionsVariable, 512, 1)
		measure(SessionsVariable, 4096, 1)
		for round := 1; round <= Usual; round++ {
			measure(Variable, sessions, round)
		}
	}
	return OfSearch(trials)
}

func TestSessionsDoNotDecideTheOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	anyCurve := func() curve {
		return curve{512: 1000 * math.Exp(random.Float64()), 4096: 1000 * math.Exp(random.Float64())}
	}
	for range 300 {
		a, b := anyCurve(), anyCurve()
		for _, sessions := range []int{512, 4096} {
			got := searchOf(random, sessions, a, b).Systems[1].Result
			peaks := b.peak() / a.peak()
			if got == Slower && peaks > 1.03 || got == Faster && peaks < 0.97 {
				t.Errorf("with %d sessions, %v is %s than %v", sessions, b, got, a)
			}
			clearlySlower := b.peak() < 0.9*a[sessions]
			clearlyFaster := a.peak() < 0.9*b[sessions]
			if clearlySlower && got != Slower || clearlyFaster && got != Faster {
				t.Errorf("with %d sessions, the result of %v against %v is %s", sessions, b, a, got)
			}
		}
	}
}

func TestTieAtPeak(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	c := searchOf(random, 512, curve{512: 58, 4096: 40}, curve{512: 45, 4096: 69}, curve{512: 90, 4096: 80})
	a, b := c.Systems[0], c.Systems[1]
	if !slices.Equal(b.TiesAtPeak, []string{"a"}) || !slices.Equal(b.TiesWith, []string{"a"}) || !slices.Equal(b.SlowerThan, []string{"c"}) {
		t.Errorf("the system below its peak is %+v", b)
	}
	if a.TiesAtPeak != nil || !slices.Equal(a.TiesWith, []string{"b"}) {
		t.Errorf("the system at its peak is %+v", a)
	}
	if math.Abs(b.Ratio.Value-45.0/58) > 0.02 {
		t.Errorf("the ratio is %v, want that of the rounds", b.Ratio.Value)
	}
}
