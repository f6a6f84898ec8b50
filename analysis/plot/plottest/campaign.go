package plottest

import (
	"math"
	"math/rand/v2"

	"nines/analysis"
	"nines/analysis/internal/downtime"
	"nines/analysis/internal/speed"
	"nines/results"
)

// Campaign returns a run that kills the leader and a follower many times: 40 times each for etcdraft in
// real and in virtual time, 12 times for hashiraft, and 3 times for single. hashiraft does not recover
// from its last leader kill. Killing a follower causes no full outage.
func Campaign() []analysis.Summary {
	virtual := campaignTrial("etcdraft,time=virtual", 40, 1.15, 3)
	virtual.Facts.Virtual, virtual.Facts.Adapter = true, "etcdraft"
	virtual.Facts.Variant = []results.Variable{{Name: "time", Value: "virtual"}}
	broken := campaignTrial("hashiraft", 12, 2.1, 2)
	last := &broken.Episodes[len(broken.Episodes)-2]
	last.Out.Censored, last.Censored, last.Detect = true, true, analysis.MS(math.NaN())
	last.InjectReach.Total.Censored = true
	return []analysis.Summary{campaignTrial("etcdraft", 40, 1.2, 1), virtual, broken, campaignTrial("single", 3, 3, 4)}
}

func campaignTrial(name string, n int, gap float64, seed uint64) analysis.Summary {
	rng := rand.New(rand.NewPCG(seed, 12))
	var stalls []Stall
	for i := range n {
		at := 5 + 20*float64(i)
		stalls = append(stalls,
			Stall{Fault: "kill(leader)", Nodes: []string{"n1"}, From: at, To: at + 3, Gap: gap * (0.85 + 0.4*rng.Float64())},
			Stall{Fault: "kill(follower)", Nodes: []string{"n2"}, From: at + 10, To: at + 13})
	}
	s := Trial(Service{Name: name, Median: 1.1, Spread: 0.4, Stalls: stalls}, Config{Seconds: 5 + 20*float64(n), Rate: 50, Seed: seed})
	for i := range s.Episodes {
		s.Episodes[i].Step = i % 2
	}
	s.Latency = append(s.Latency, speed.Latency{Phase: "before", Response: analysis.Quantiles{N: 500, P50: 1.1, P95: 2, P99: 2.7}})
	return s
}

// fillDowntime sets an episode's total downtime, which here is the sum of the outages after injection
// and after healing. It also sets the partial outage: the faulty node is down until healing.
func fillDowntime(e *analysis.Episode, st Stall) {
	nan := analysis.MS(math.NaN())
	e.For = analysis.MS(math.Round((st.To - st.From) * 1000))
	e.Lasting = downtime.Lasting{From: nan, To: nan, Share: math.NaN(), Noise: math.NaN()}
	if st.NA != "" {
		none := analysis.Stretches{Total: nan, Longest: nan}
		e.Out, e.OutSLO, e.OutReads, e.OutWrites = none, none, none, none
		e.InjectReach, e.HealReach = downtime.Reach{Total: none, Partial: none}, downtime.Reach{Total: none, Partial: none}
		return
	}
	if st.Gap == 0 { // no election was needed
		e.Detect = nan
	}
	for _, w := range []downtime.Window{e.Inject, e.Heal} {
		addStretch(&e.Out, w.Gap)
		addStretch(&e.OutSLO, w.SLO)
	}
	e.OutReads, e.OutWrites = e.Out, e.Out
	addStretch(&e.InjectReach.Total, e.Inject.Gap)
	addStretch(&e.HealReach.Total, e.Heal.Gap)
	if rest := e.HealFrom - e.Start + 150 - e.Inject.Gap.Length; rest > 0 && !st.NeverBack {
		addStretch(&e.InjectReach.Partial, analysis.Outage{Length: rest})
		e.InjectReach.Nodes = 1
	}
	if !st.NeverBack {
		e.Lasting = downtime.Lasting{From: e.End, To: e.End + 2000, Share: 1, Noise: 0.01}
	}
}

func addStretch(s *analysis.Stretches, o analysis.Outage) {
	if o.Length == 0 {
		return
	}
	s.Count++
	s.Total += o.Length
	s.Longest = max(s.Longest, o.Length)
	s.Censored = s.Censored || o.Censored
}
