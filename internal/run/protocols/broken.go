package protocols

import (
	"fmt"

	"nines/adapters/controls"
	"nines/adapters/replica/sim"
	"nines/chaos"
	"nines/internal/protocol/twopcraft"
	"nines/internal/run/setup"
	"nines/results"
)

// Broken returns the negative controls: systems with planted bugs that the checkers must detect. No
// default run includes them.
func Broken() []setup.System {
	var all []setup.System
	for _, c := range controls.All() {
		caps := staticClusterCaps
		switch {
		case c.Replicas > 0:
			caps = replicatedShardCaps
		case c.Guarantees.Partitioned:
			caps = shardedCaps
		case c.Guarantees.Leaderless:
			caps = leaderlessCaps
		}
		if len(c.Points) == 0 {
			caps &^= chaos.CanPoint
		}
		all = append(all, setup.System{
			Name:   c.Name,
			About:  fmt.Sprintf("%s: %s", c.Of, c.Planted),
			Nodes:  twopcraft.DefaultShards * c.Replicas,
			Caps:   caps,
			Points: c.Points,
			Settings: []setup.Setting{
				{Name: "planted", Default: "true", About: "On the sim host, false runs the correct implementation with the same fault schedule and seed"},
			},
			Prepare: func(s map[string]string) (setup.Prepared, error) { return prepareBroken(&c, s) },
		})
	}
	return all
}

func prepareBroken(c *controls.Control, s map[string]string) (setup.Prepared, error) {
	var planted bool
	if err := setup.ParseSetting(s, "planted", &planted, parseBool); err != nil {
		return setup.Prepared{}, err
	}
	p := stepMachines(c.Open(planted), c.Points, c.Guarantees)
	p.Owner = c.Owner
	if c.Replicas > 0 {
		p = replicatedShards(c.Open(planted), c.Replicas, c.Guarantees)
	}
	p.Simulate = func() (results.Facts, sim.History, error) { return c.Run(planted) }
	return p, nil
}
