package calvin

import (
	"errors"
	"fmt"
	"time"

	"nines/adapters/protocol/raft"
	"nines/adapters/protocol/raftshard"
	"nines/adapters/replica/step"
	"nines/adapters/system"
	"nines/internal/quantity"
)

// pointDecided is reached by a leader that has committed a transaction to its log, and has told nobody yet. Its
// outcome then follows from the order. There are no votes.
const pointDecided = "decided"

const (
	tick     = 10 * time.Microsecond // epochs need finer timers than Raft does
	minEpoch = 10 * tick
	maxEpoch = time.Second
)

type config struct {
	raftshard.Config
	epoch     time.Duration
	overtakes bool // the bug of BrokenSystem
}

// System declares the system calvin.
func System() system.System {
	const about = "Calvin's deterministic transactions. Raft groups order the transactions in epochs, and the shards execute them in that order " +
		"without a commit protocol. The shards are as in 2pc-raft"
	return declare("calvin", about, config{})
}

// BrokenSystem declares the negative control broken-order.
func BrokenSystem() system.System {
	const about = "calvin: a shard executes out of order. A transaction that needs nothing from other shards overtakes earlier ones that wait for them"
	return declare("broken-order", about, config{overtakes: true})
}

func declare(name, about string, cfg config) system.System {
	return raftshard.Declare(system.System{
		Name:       name,
		About:      about,
		Qualifiers: []string{"keys known first"}, // no workload has a transaction whose keys depend on a read
		Guarantees: system.Guarantees{Acknowledged: "a majority of the shard that sequenced it has it on disk"},
		Failpoints: []string{pointDecided, raft.PointElected},
		Configure:  cfg.configure,
		Settings: []system.Setting{
			{Name: "epoch", Default: "10ms", About: "Time for which a sequencer collects requests before it replicates them as one batch"},
		},
	})
}

func (c config) configure(s *system.System, values map[string]string) error {
	if err := errors.Join(system.ParseSetting(values, "epoch", &c.epoch, parseEpoch), c.Parse(values)); err != nil {
		return err
	}
	c.Tick = tick
	return c.Configure(s, c.newMachine)
}

func parseEpoch(text string) (time.Duration, error) {
	epoch, err := quantity.Duration(text)
	if err == nil && (epoch < minEpoch || epoch > maxEpoch) {
		err = fmt.Errorf("%v: want %v to %v", epoch, minEpoch, maxEpoch)
	}
	return epoch, err
}

func (c config) newMachine(env step.Config) (step.Machine, error) { return newNode(c, env) }
