package outage

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// burst returns 300 requests that are sent in the first second, and answered in the given order, one every 20 ms. The
// service freezes for 40 s before the given number of last responses.
func burst(order []int, frozen int, fail bool) (all []Probe) {
	for turn, i := range order {
		done := time.Second + time.Duration(turn)*20*ms
		late := turn >= len(order)-frozen
		if late {
			done += 40 * time.Second
		}
		all = append(all, request(time.Duration(i)*3*ms, done, late && fail))
	}
	return all
}

func TestFreezeAfterTheLastRequest(t *testing.T) {
	shuffled := rand.New(rand.NewPCG(1, 1)).Perm(300)
	inOrder := slices.Sorted(slices.Values(shuffled))
	afterSlowOnes := burst(inOrder, 200, false)
	for i := range 300 { // they are precedents
		sent := time.Duration(i)*3*ms - 100*time.Second
		afterSlowOnes = append(afterSlowOnes, request(sent, sent+99*time.Second, false))
	}
	for name, c := range map[string]struct {
		requests []Probe
		censored bool
	}{
		"in order":        {burst(inOrder, 200, false), false},
		"in any order":    {burst(shuffled, 200, false), false},
		"a few waiting":   {burst(inOrder, 5, false), false},
		"until timeouts":  {burst(shuffled, 20, true), true},
		"after slow ones": {afterSlowOnes, false},
	} {
		got := slices.DeleteFunc(observe(t, c.requests).Outages, func(o Outage) bool { return o.From < time.Second })
		if len(got) != 1 || (got[0].Length()-40*time.Second).Abs() > 500*ms || got[0].Censored != c.censored {
			t.Errorf("%s: outages %v", name, got)
		}
	}
}

// The seeds are fixed, because the last requests of a healthy service can all be slow by chance.
func TestStragglersAreNoOutage(t *testing.T) {
	rarely := func(r *rand.Rand, share float64, slow time.Duration) time.Duration {
		if r.Float64() < share {
			return slow
		}
		return 5 * ms
	}
	for name, latency := range map[string]func(*rand.Rand, time.Duration) time.Duration{
		"uniform": func(r *rand.Rand, _ time.Duration) time.Duration { return time.Duration(r.Int64N(2e9)) },
		"long tail": func(r *rand.Rand, _ time.Duration) time.Duration {
			return time.Duration(2e7 * math.Exp(1.5*r.NormFloat64()))
		},
		"a slow endpoint": func(r *rand.Rand, _ time.Duration) time.Duration { return rarely(r, 0.01, 5*time.Second) },
		"lost requests":   func(r *rand.Rand, _ time.Duration) time.Duration { return rarely(r, 0.001, time.Minute) },
		"a growing queue": func(_ *rand.Rand, sent time.Duration) time.Duration { return sent },
		"held before the end": func(_ *rand.Rand, sent time.Duration) time.Duration {
			if sent.Truncate(100*ms) == 25*time.Second {
				return 20 * time.Second
			}
			return 5 * ms
		},
	} {
		const length, runs = 30 * time.Second, 100
		withOutage := 0
		for seed := range uint64(runs) {
			r := rand.New(rand.NewPCG(seed, 2))
			var all []Probe
			for sent := time.Duration(0); sent < length; sent += 10 * ms {
				took := latency(r, sent)
				all = append(all, request(sent, sent+took, took == time.Minute))
			}
			if slices.ContainsFunc(observe(t, all).Outages, func(o Outage) bool { return o.From >= length }) {
				withOutage++
			}
		}
		if withOutage > 0 {
			t.Errorf("%s: %d of %d runs have an outage after the last request", name, withOutage, runs)
		}
	}
}
