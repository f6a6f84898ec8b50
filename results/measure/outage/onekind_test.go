package outage

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"nines/internal/testenv"
)

// outagesUnderFault returns the full outages of 30 s of probes, which are sent and answered with jitter. change gets
// those that were due during a fault, with their node and their kind, which is 0 or 1.
func outagesUnderFault(random *rand.Rand, s Schedule, fault Outage, change func(p *Probe, node, kind int)) []Gap {
	const end = 30 * time.Second
	upTo := func(limit time.Duration) time.Duration { return time.Duration(random.Int64N(int64(limit))) }
	rule := RuleOfRun(s.Cluster())
	rule.Faults = []Outage{fault}
	rule.MinSilence = ShortSilence
	var probes []Probe
	for i := range int(end / rule.Step) {
		due := time.Duration(i) * rule.Step
		sent := due + upTo(2*ms)
		p := Probe{Sent: sent, Done: sent + ms + upTo(10*ms), Outcome: Succeeded}
		if fault.From <= due && due < fault.To {
			change(&p, i%s.Nodes, i/s.Nodes%2)
		}
		probes = append(probes, p)
	}
	gaps := NewMeter(rule, new(BlindSpots)).Replay(slices.Values(probes), end)
	return slices.DeleteFunc(gaps, func(g Gap) bool { return g.Verdict != Down })
}

// An isolated primary serves stale reads, while its writes and all requests to the other nodes hang.
func TestOneNodeThatServesOneKindIsNoFullOutage(t *testing.T) {
	for seed := range testenv.Seeds[uint64](20, 300) {
		random := rand.New(rand.NewPCG(seed, 0))
		s := Schedule{Period: time.Duration(50+random.IntN(450)) * ms, Nodes: 1 + random.IntN(7)}
		servingNode, servedKind := random.IntN(s.Nodes), random.IntN(2)
		gaps := outagesUnderFault(random, s, Outage{From: 10 * time.Second, To: 25 * time.Second}, func(p *Probe, node, kind int) {
			if node != servingNode || kind != servedKind {
				p.Done = p.Sent + 10*time.Second
				p.Outcome = Failed
			}
		})
		if len(gaps) > 0 {
			t.Errorf("seed %d: %+v gives %d outages, such as %+v", seed, s, len(gaps), gaps[0])
		}
	}
}

func TestFreezeOfOverTwoPeriodsIsAnOutage(t *testing.T) {
	for seed := range testenv.Seeds[uint64](20, 300) {
		random := rand.New(rand.NewPCG(seed, 0))
		s := Schedule{Period: time.Duration(100+random.IntN(400)) * ms, Nodes: 3 + random.IntN(5)}
		freeze := Outage{From: 10 * time.Second, To: 10*time.Second + 9*s.Period/4}
		gaps := outagesUnderFault(random, s, freeze, func(p *Probe, _, _ int) {
			p.Done = freeze.To + 3*ms + (p.Sent-freeze.From)/1000 // the responses are in the order of the requests
		})
		if len(gaps) != 1 {
			t.Errorf("seed %d: %+v gives %+v", seed, s, gaps)
		}
	}
}
