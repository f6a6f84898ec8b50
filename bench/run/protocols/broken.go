package protocols

import (
	"fmt"

	"nines/adapters/protocol/calvin"
	"nines/adapters/protocol/epaxos"
	"nines/adapters/protocol/percolator"
	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/sim"
	"nines/adapters/system"
	"nines/bench/run/declared"
	"nines/bench/run/setup"
	"nines/chaos"
	"nines/results"
	"nines/results/measure/quorum"
)

// Broken returns the negative controls: systems with planted bugs that the checkers must detect. No
// default run includes them.
func Broken() []setup.System {
	var all []setup.System
	for _, c := range Controls() {
		row := declared.System(declareControl(&c, true))
		row.Settings = []setup.Setting{
			{Name: "planted", Default: "true", About: "On the sim host, false runs the correct implementation with the same fault schedule and seed"},
		}
		row.Prepare = func(s map[string]string) (setup.Prepared, error) { return prepareControl(&c, s) }
		all = append(all, row)
	}
	// Only nines explore exposes the bugs of these.
	for _, s := range []system.System{epaxos.BrokenSystem(), calvin.BrokenSystem(), percolator.BrokenSystem(), epaxos.StuckSystem()} {
		all = append(all, declared.System(s))
	}
	return all
}

func declareControl(c *Control, planted bool) system.System {
	s := system.System{
		Name: c.Name, About: fmt.Sprintf("%s: %s", c.Of, c.Planted), Open: c.Open(planted), EventLoop: true, Failpoints: c.Points,
		Leaderless: c.Guarantees.Leaderless, Sharded: c.Guarantees.Partitioned, Replicas: c.Replicas, Owner: c.Owner,
	}
	if c.Replicas > 0 {
		s.Nodes = raftshard.DefaultShards * c.Replicas
		s.Quorum.Source = quorum.RaftSource
	} else {
		s.Unsupported = chaos.CanTransfer | chaos.CanMember
	}
	return s
}

func prepareControl(c *Control, settings map[string]string) (setup.Prepared, error) {
	var planted bool
	if err := system.ParseSetting(settings, "planted", &planted, system.ParseBool); err != nil {
		return setup.Prepared{}, err
	}
	p, err := declared.System(declareControl(c, planted)).Prepare(nil)
	p.Guarantees = c.Guarantees
	if c.Replicas == 0 { // its bug may be in its quorums
		p.Tolerate = nil
	}
	p.Simulate = func() (results.Facts, sim.History, error) { return c.Run(planted) }
	return p, err
}
