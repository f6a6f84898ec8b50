package setup

import (
	"time"

	"nines/adapters/link"
	"nines/bench/scenario"
	"nines/results"
	"nines/workloads/balance"
)

// expected returns the theoretical cost of one transaction. The formulas assume identical transactions
// that are coordinated by a participant, and no other traffic. It returns nil for any other scenario.
func (x *Spec) expected() *results.Expected {
	s := x.Scenario
	accounts, _ := x.Workload.Bank()
	alike := accounts > 0 && s.Workload.Reads == 0 && s.Load.Policy == balance.ToOwner && s.Workload.Span <= len(x.Nodes)
	if x.Ready.Expect == nil || !alike || s.Probes.Rate > 0 || len(s.Faults) > 0 {
		return nil
	}
	e := x.Ready.Expect(s.Workload.Span)
	e.Participants, e.Hop = s.Workload.Span, x.hop()
	return &e
}

// hop returns the one-way delay between nodes, or 0 if the links differ.
func (x *Spec) hop() (one time.Duration) {
	profile, err := profileOf(&x.Scenario.Links)
	if err != nil {
		return 0
	}
	delays, err := profile.Delays(len(x.Nodes))
	if err != nil {
		return 0
	}
	for i, row := range delays {
		for j, d := range row {
			switch {
			case i == j:
			case one == 0:
				one = d
			case one != d:
				return 0
			}
		}
	}
	return one
}

func profileOf(l *scenario.Links) (link.Profile, error) {
	if l.Profile != "" {
		return link.ParseProfile(l.Profile)
	}
	return link.Table(l.RTT)
}

// RoundTrip returns the longest round-trip time between two nodes of a healthy cluster of this size.
func RoundTrip(s *scenario.Scenario, nodes int) time.Duration {
	p, err := profileOf(&s.Links)
	if err != nil { // invalid links are reported when the trial is set up
		return 0
	}
	return p.RoundTrip(nodes)
}
