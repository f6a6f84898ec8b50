package outage

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// A watch knows only the past, so the partial outage here is one that sets in gradually.
func TestWatchCountsNoFailuresByChance(t *testing.T) {
	const end = 200 * time.Second
	full := Outage{From: 150 * time.Second, To: 155 * time.Second}
	for _, period := range []time.Duration{30 * ms, 100 * ms} {
		for _, wait := range []time.Duration{ms, 2 * time.Second} {
			random := rand.New(rand.NewPCG(1, uint64(period)))
			rule := RuleOfWatch(Schedule{Period: period, Nodes: 3}.Cluster(), ShortSilence)
			var probes []Probe
			for i := range int(end / rule.Step) {
				sent := time.Duration(i) * rule.Step
				p := Probe{Sent: sent, Done: sent + ms, Outcome: Succeeded, Series: SeriesOf(i%3, 0, false)}
				share := min(0.45, (sent-140*time.Second).Seconds()/5)
				if share > 0 && (i%3 == 0 || random.Float64() < share) || full.From <= sent && sent < full.To {
					p.Done, p.Outcome = sent+wait, Failed
				}
				probes = append(probes, p)
			}
			gaps := NewMeter(rule, new(BlindSpots)).Replay(slices.Values(probes), end)
			gaps = slices.DeleteFunc(gaps, func(g Gap) bool { return g.Verdict != Down })
			if len(gaps) != 1 || (gaps[0].Length()-full.Length()).Abs() > 5*period {
				t.Errorf("period %v, failures after %v: %+v", period, wait, gaps)
			}
		}
	}
}

func TestLogCountsNoFailuresByChance(t *testing.T) {
	for _, spacing := range []time.Duration{10 * ms, 50 * ms, 200 * ms} {
		random := rand.New(rand.NewPCG(1, uint64(spacing)))
		var requests []Probe
		for i := range 6000 {
			p := Probe{Sent: time.Duration(i) * spacing, Done: time.Duration(i)*spacing + ms, Outcome: Succeeded}
			if 1000 <= i && i < 3000 && random.IntN(2) == 0 || 2000 <= i && i < 2050 {
				p.Outcome = Failed
			}
			requests = append(requests, p)
		}
		o, _ := Traffic{Requests: slices.Values(requests), Deadline: ShortSilence}.Observe()
		gaps := slices.DeleteFunc(o.Gaps, func(g Gap) bool { return g.Verdict != Down })
		if len(gaps) != 1 || (gaps[0].Length()-50*spacing).Abs() > 10*spacing {
			t.Errorf("spacing %v: %+v", spacing, gaps)
		}
	}
}
