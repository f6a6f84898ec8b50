package outage

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// hangingProbes returns the probes of a service that holds them during a hang, up to a timeout of 10 s. Only bursts of
// them get that far. The others have the outcome excess: they find no free connection, or a proxy refuses them.
func hangingProbes(random *rand.Rand, hang Outage, end time.Duration, excess Outcome) (probes []Probe) {
	const latency, timeout = 2 * ms, 10 * time.Second
	held := true
	for at := time.Duration(0); at < end; at += 10 * ms {
		p := Probe{Sent: at, Done: at + latency, Outcome: Succeeded}
		if at > hang.From && (held && random.IntN(30) == 0 || !held && random.IntN(300) == 0) {
			held = !held
		}
		switch {
		case at < hang.From || at >= hang.To:
		case !held && (at-hang.From)%(timeout/2) >= 10*ms: // some probe is always waiting
			p.Outcome = excess
		case at+timeout < hang.To:
			p = Probe{Sent: at, Done: at + timeout, Outcome: Failed}
		default:
			p.Done = hang.To + latency
		}
		probes = append(probes, p)
	}
	return probes
}

func TestHangOfAnyStartAndLength(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		upTo := func(limits ...time.Duration) time.Duration {
			return time.Duration(random.Int64N(int64(limits[random.IntN(len(limits))])))
		}
		hang := Outage{From: 1 + upTo(100*ms, time.Second, 8*time.Second)}
		hang.To = hang.From + 200*ms + upTo(time.Second, 10*time.Second, time.Minute)
		end := hang.To + 20*ms + upTo(200*ms, 15*time.Second, 15*time.Second)
		probes := hangingProbes(random, hang, end, []Outcome{Unsent, Failed}[seed%2])
		m := NewMeter(RuleOfWatch(Cadence{Period: 10 * ms, Step: 10 * ms}, 100*ms), new(BlindSpots))
		gaps := m.Replay(slices.Values(probes), end)
		gaps = slices.DeleteFunc(gaps, func(g Gap) bool { // reports leave out the ordinary pauses within an outage
			return g.Verdict == Ordinary && g.From >= hang.From && g.To <= hang.To+20*ms
		})
		if len(gaps) != 1 || gaps[0].Verdict != Down || gaps[0].Lower > hang.Length() || gaps[0].Upper < hang.Length() || gaps[0].ErrorBound() > 30*ms {
			t.Errorf("seed %d: %v of %v gives %v", seed, hang, end, gaps)
		}
	}
}
